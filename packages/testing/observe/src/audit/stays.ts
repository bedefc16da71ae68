import { type Call, type Client, doneAs, nameOf } from '../record/history.ts'
import type { Scope } from '../record/operation.ts'
import type { Findings } from './finding.ts'
import { sequenceKey } from './state.ts'

/**
 * A period in which a gapless number certainly belonged to one user: from the answer that gave it (`by`) to the call
 * that may have ended it. A confirmed number belongs to its user permanently.
 */
export interface Stay {
  readonly value: string
  readonly by: Call
  toMs: number
  confirmed: Call | undefined
  /** A confirmation was sent, and it has no answer. */
  maybeConfirmed: boolean
}

/** One gapless sequence as clients saw it. */
export interface Book {
  readonly stays: Map<string, Stay[]>
  /** Ends of declared gaps, with the call that declared them. */
  readonly declared: Map<string, Call>
  /** The largest values in use according to callers. They matter only if there was no counter yet. */
  readonly seeds: Set<string>
  /** `sequence.next` calls without an answer: each of them may have used a number that nobody saw. */
  unseen: number
}

export function newBook(): Book {
  return { stays: new Map(), declared: new Map(), seeds: new Set(), unseen: 0 }
}

/** The numbers that each user has at this point of the calls. */
class Holders {
  readonly #clients = new Map<Client, Map<string, Map<string, Stay>>>()

  of(client: Client, owner: string): Map<string, Stay> {
    const owners = this.#clients.getOrInsert(client, new Map())
    return owners.getOrInsert(owner, new Map())
  }

  endAll(): void {
    for (const [client, owners] of this.#clients) {
      if (client.endedMs === undefined) continue
      for (const mine of owners.values()) {
        for (const stay of mine.values()) stay.toMs = Math.min(stay.toMs, client.endedMs)
      }
    }
  }
}

/**
 * Reads the calls in order and makes one record for each sequence and scope.
 *
 * @param isGapless whether the sequence with this key is gapless according to the cluster
 * @param twice gets the reservations that ended without a reason
 */
export function booksOf(
  calls: readonly Call[],
  isGapless: (key: string) => boolean,
  twice: Findings,
): Map<string, Book> {
  const books = new Map<string, Book>()
  const holders = new Holders()
  /** Numbers in doubt. They belong to nobody, so the end of a session does not change them. */
  const departed = new Map<string, Stay>()
  const bookOf = (key: string): Book => {
    return books.getOrInsertComputed(key, () => newBook())
  }
  const issue = (key: string, stay: Stay, seed: string | undefined): void => {
    const book = bookOf(key)
    if (seed !== undefined) book.seeds.add(seed)
    book.stays.getOrInsert(stay.value, []).push(stay)
  }

  for (const call of calls) {
    const { request, client, callMs } = call
    switch (request.op) {
      case 'sequence.reserve': {
        const done = doneAs(call, 'sequence.reserve')
        if (done === undefined) break
        const { value, period, expiresInMs } = done.result
        const key = keyWith(request.name, request.scope, period)
        // The TTL begins with the grant, and the grant cannot be earlier than the call.
        const toMs = expiresInMs === undefined ? Number.POSITIVE_INFINITY : callMs + expiresInMs
        const stay: Stay = { value, by: call, toMs, confirmed: undefined, maybeConfirmed: false }
        holders.of(client, request.owner).set(`${key}|${value}`, stay)
        issue(key, stay, request.seedIfAbsent)
        break
      }
      case 'sequence.next': {
        const done = doneAs(call, 'sequence.next')
        const key = keyWith(request.name, request.scope, done?.result.period ?? request.scope.period ?? '')
        if (!isGapless(key)) break
        if (done !== undefined) {
          const { first: value } = done.result
          const toMs = Number.POSITIVE_INFINITY
          issue(key, { value, by: call, toMs, confirmed: call, maybeConfirmed: false }, request.seedIfAbsent)
        } else if (call.outcome.status !== 'refused') bookOf(key).unseen += request.count ?? 1
        break
      }
      case 'sequence.depart': {
        const number = `${sequenceKey(request.name, request.scope)}|${request.value}`
        const mine = holders.of(client, request.owner)
        const stay = mine.get(number)
        const { status } = call.outcome
        if (stay === undefined || status === 'refused') break
        departed.set(number, stay)
        // Without an answer, it may still be a normal reservation.
        if (status !== 'ok') break
        stay.toMs = Number.POSITIVE_INFINITY
        mine.delete(number)
        break
      }
      case 'sequence.confirm':
      case 'sequence.rollback': {
        const key = sequenceKey(request.name, request.scope)
        const number = `${key}|${request.value}`
        const mine = holders.of(client, request.owner)
        const stay = mine.get(number) ?? departed.get(number)
        if (stay === undefined) break
        const { status } = call.outcome
        // The evidence was missing, or another process was faster.
        if (departed.has(number) && status === 'refused') break
        mine.delete(number)
        departed.delete(number)
        if (status === 'refused' && call.returnMs < stay.toMs) {
          twice.add(
            `number ${request.value} of ${key}: ${nameOf(call)} had it, yet ${request.op} was refused`,
          )
        }
        if (request.op === 'sequence.confirm' && status === 'ok') {
          stay.confirmed = call
          stay.toMs = Number.POSITIVE_INFINITY
        } else {
          stay.toMs = Math.min(stay.toMs, callMs)
          stay.maybeConfirmed = request.op === 'sequence.confirm' && status !== 'refused'
        }
        break
      }
      case 'sequence.gap': {
        if (doneAs(call, 'sequence.gap') === undefined) break
        const { declared } = bookOf(sequenceKey(request.name, request.scope))
        declared.set(request.from, call)
        declared.set(request.to, call)
        break
      }
      case 'owner.release': {
        const mine = holders.of(client, request.owner)
        for (const stay of mine.values()) stay.toMs = Math.min(stay.toMs, callMs)
        mine.clear()
        break
      }
      default:
        break
    }
  }
  holders.endAll()
  return books
}

/** A number belongs to one user at a time. After it was confirmed or declared a gap, nobody else gets it. */
export function auditStays(key: string, book: Book, twice: Findings): number {
  let count = 0
  for (const [value, stays] of book.stays) {
    count += stays.length
    stays.sort((a, b) => a.by.returnMs - b.by.returnMs)
    const declared = book.declared.get(value)
    let longest: Stay | undefined
    for (const stay of stays) {
      const sure = stay.toMs > stay.by.returnMs
      if (longest !== undefined) {
        const again = longest.confirmed !== undefined && stay.by.callMs > longest.confirmed.returnMs
        if (longest.confirmed !== undefined && (again || sure)) {
          twice.add(
            `number ${value} of ${key}: confirmed by ${nameOf(longest.by)}, and issued to ${nameOf(stay.by)} too`,
          )
        } else if (sure && longest.toMs > stay.by.returnMs) {
          twice.add(
            `number ${value} of ${key}: with ${nameOf(longest.by)} and ${nameOf(stay.by)} at the same time`,
          )
        }
      }
      if (declared !== undefined && stay.by.callMs > declared.returnMs) {
        twice.add(`number ${value} of ${key}: declared as a gap, then issued to ${nameOf(stay.by)}`)
      }
      if (sure && (longest === undefined || stay.toMs > longest.toMs)) longest = stay
    }
  }
  return count
}

function keyWith(name: string, scope: Scope, period: string): string {
  return sequenceKey(name, { company: scope.company, branch: scope.branch, period })
}
