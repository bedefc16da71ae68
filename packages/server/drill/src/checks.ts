import type { ResultOf } from '@tranca/client'
import { limits } from './limits.ts'
import { NumberSet } from './number-set.ts'
import type { Finding } from './report.ts'
import { numberText, type TaskRequest } from './tasks.ts'

/**
 * A client session of the failover drill. `remainingMs` is the time for which the session is still certain not to have
 * expired. While it is above 0, the cluster must keep the session's locks and licenses.
 */
export interface Holder {
  readonly remainingMs: number
}

/** The cluster's answer to one request. */
export type Answer = { readonly result: unknown } | { readonly refusal: string }

interface Holding {
  readonly holder: Holder
  readonly thing: 'lock' | 'license'
  readonly name: string
  readonly id: number
}

/** The refusals with which the cluster says that it does not know a lock, reservation or grant. */
const FORGOTTEN: ReadonlySet<string> = new Set(['notHeld', 'notHolder', 'notReserved', 'unknownGrant'])

/**
 * Checks each of the cluster's answers for numbers, locks and licenses that were lost or given out twice. Memory use
 * does not grow with the length of the run. A request without an answer proves nothing, and is never counted.
 */
export class Checks {
  lost = 0
  twice = 0
  readonly findings: Finding[] = []
  readonly #now: () => number
  readonly #sequences = new Map<string, Numbers>()
  /** The locks and licenses that were granted, and whose release was not sent yet. */
  readonly #held = new Map<string, Holding>()
  readonly #tokens = new RecentIds()
  readonly #grants = new RecentIds()

  constructor(now: () => number) {
    this.#now = now
  }

  /**
   * Registers a request that the session `holder` is about to send. Returns a function that checks the request's answer
   * for lost or duplicate numbers, locks and licenses.
   */
  sent(holder: Holder, request: TaskRequest): (answer: Answer) => void {
    switch (request.op) {
      case 'lock.acquire': {
        const { name } = request.locks[0]!
        const floor = this.#tokens.highest
        return whenDone<'lock.acquire'>(({ token }) => {
          if (!this.#tokens.add(token)) this.#found('twice', 'token', name, token)
          else if (token < floor) this.#found('lost', 'token', name, floor)
          if ((this.#held.get(`lock ${name}`)?.holder.remainingMs ?? 0) > 0)
            this.#found('twice', 'lock', name, token)
          this.#held.set(`lock ${name}`, { holder, thing: 'lock', name, id: token })
        })
      }
      case 'lock.release':
        return this.#released('lock', `lock ${request.names[0]}`, request.names[0]!, request.token!)
      case 'license.checkout':
        return whenDone<'license.checkout'>(({ grant, product }) => {
          if (!this.#grants.add(grant)) this.#found('twice', 'license', String(product), grant)
          this.#held.set(`grant ${grant}`, { holder, thing: 'license', name: String(product), id: grant })
        })
      case 'license.checkin': {
        const key = `grant ${request.grant}`
        return this.#released('license', key, this.#held.get(key)?.name ?? '', request.grant)
      }
      case 'sequence.next': {
        const { given, lost } = this.#numbersOf(request.name)
        const floor = given.highest
        return whenDone<'sequence.next'>(({ first }) => {
          const number = Number(first)
          // `floor` is the highest number that had been received when this request was sent. A new number that is not
          // above it shows that the sequence's counter has gone back.
          if (number <= floor && !lost.has(number)) this.counterIsAt(request.name, number - 1, floor)
          if (!given.add(number)) this.#foundNumber('twice', request.name, number)
        })
      }
      case 'sequence.reserve':
        return whenDone<'sequence.reserve'>(({ value }) => {
          if (!this.#numbersOf(request.name).given.has(Number(value))) return
          this.#foundNumber('lost', request.name, Number(value))
          this.#foundNumber('twice', request.name, Number(value))
        })
      case 'sequence.confirm':
        return (answer) => {
          const number = Number(request.value)
          if ('refusal' in answer) {
            if (FORGOTTEN.has(answer.refusal)) this.#foundNumber('lost', request.name, number)
          } else if (!this.#numbersOf(request.name).given.add(number))
            this.#foundNumber('twice', request.name, number)
        }
    }
  }

  /**
   * Checks the cluster's claim that `last` is the last number issued by the sequence `name`. Any larger number that the
   * drill has already received, up to `highest`, counts as lost, because the cluster has forgotten it.
   */
  counterIsAt(name: string, last: number, highest = Number.POSITIVE_INFINITY): void {
    for (const number of this.#numbersOf(name).given.above(last)) {
      if (number > highest) return
      this.#foundNumber('lost', name, number)
    }
  }

  /**
   * Checks a number that the cluster lists as reserved but unconfirmed in the gapless sequence `name`. If the drill has
   * already confirmed that number, the cluster has forgotten the confirmation, and the number counts as lost.
   */
  isReserved(name: string, number: number): void {
    if (this.#numbersOf(name).given.has(number)) this.#foundNumber('lost', name, number)
  }

  /**
   * Forgets the locks and licenses of an ended session. They count as lost if `isEarly` is true, which means that the
   * cluster ended the session before its time to live had passed.
   */
  sessionEnded(holder: Holder, isEarly: boolean): void {
    for (const [key, holding] of this.#held) {
      if (holding.holder !== holder) continue
      this.#held.delete(key)
      if (isEarly) this.#found('lost', holding.thing, holding.name, holding.id)
    }
  }

  #released(thing: Holding['thing'], key: string, name: string, id: number): (answer: Answer) => void {
    if (this.#held.get(key)?.id === id) this.#held.delete(key)
    return (answer) => {
      if ('refusal' in answer && FORGOTTEN.has(answer.refusal)) this.#found('lost', thing, name, id)
    }
  }

  #numbersOf(name: string): Numbers {
    return this.#sequences.getOrInsertComputed(name, () => new Numbers())
  }

  #foundNumber(kind: Finding['kind'], name: string, number: number): void {
    if (this.#numbersOf(name)[kind].add(number)) this.#found(kind, 'number', name, numberText(number))
  }

  #found(kind: Finding['kind'], thing: Finding['thing'], name: string, value: string | number): void {
    if (++this[kind] > limits.findingsMax / 2) return
    this.findings.push({ atMs: Math.round(this.#now()), kind, thing, name, value: String(value) })
  }
}

function whenDone<N extends TaskRequest['op']>(check: (result: ResultOf<N>) => void) {
  return (answer: Answer): void => {
    if ('result' in answer) check(answer.result as ResultOf<N>)
  }
}

/**
 * The numbers that one sequence has issued, lost or issued twice. They are kept in sets, so that none is counted twice.
 */
class Numbers {
  /**
   * The numbers that the cluster has given out for good. For a sequence that may have gaps, these are all issued
   * numbers. For a gapless sequence, they are only the confirmed ones.
   */
  readonly given = new NumberSet()
  readonly lost = new NumberSet()
  readonly twice = new NumberSet()
}

/** A set of bounded size that remembers the most recent fencing tokens or license grant ids, to detect duplicates. */
class RecentIds {
  highest = 0
  #newer = new Set<number>()
  #older = new Set<number>()

  /** Remembers an id. Returns false if the id is already among the remembered ones. */
  add(id: number): boolean {
    if (this.#newer.has(id) || this.#older.has(id)) return false
    if (this.#newer.size >= limits.tokensMax) [this.#older, this.#newer] = [this.#newer, new Set()]
    this.#newer.add(id)
    this.highest = Math.max(this.highest, id)
    return true
  }
}
