import type { ClientCommand, Result } from '@tranca/ledger'
import type { Cause, DutyRequest } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'

/** Refusals that say nothing about the request itself: it was not looked at. */
const unheard: ReadonlySet<string> = new Set<Cause>([
  'sessionUnknown',
  'staleGeneration',
  'staleRequest',
  'tooManyOutstanding',
])

const ends: ReadonlySet<string> = new Set(['session.closed', 'session.ended', 'session.expired'])

interface Request {
  /** The hash of what was asked. */
  readonly body: number
  /** The answer, once there is one. */
  result: string | undefined
  /** The client has said that it needs the answer no more. */
  dropped: boolean
}

/**
 * A request is answered once. If a client sends it again with the same id, it gets the first answer (O4). If
 * the client sends another request with this id, it is refused (O43).
 */
export class Once implements Checker {
  readonly name = 'once'
  readonly #complain: Complain
  readonly #sessions = new Map<number, Map<number, Request>>()
  /** Of sessions without a connection: the ledger counts their requests, and callers know them by keys. */
  readonly #keyed = new Map<number, { count: number; readonly ids: Map<string, number> }>()

  constructor(complain: Complain) {
    this.#complain = complain
  }

  happened(_who: Who, { index, log }: Step): void {
    for (const one of log) {
      if (one.kind === 'executed') this.#executed(index, one.command, one.result)
      else if (one.kind === 'answered') this.#answered(index, one.session, one.id, one.result)
      else if (ends.has(one.event.kind)) this.#forget(one.event.session)
    }
  }

  #forget(session: number): void {
    this.#sessions.delete(session)
    this.#keyed.delete(session)
  }

  /** The ledger's number of the request with this key; undefined: it has none, and may be done twice. */
  #idOf(session: number, request: string): number | undefined {
    const keyed = this.#keyed.getOrInsert(session, { count: 0, ids: new Map<string, number>() })
    const known = keyed.ids.get(request)
    if (known !== undefined) return known
    keyed.count += 1
    if (request === '') return undefined
    keyed.ids.set(request, keyed.count)
    return keyed.count
  }

  #executed(index: number, command: ClientCommand | DutyRequest, result: Result | undefined): void {
    if ('op' in command) return
    const { session, acks, body, operation, call } = command
    if (session === 0) {
      if (operation.op === 'session.resume' && result?.ok)
        this.#drop(operation.session, (one) => !operation.outstanding.includes(one))
      return
    }
    const cause = result?.ok === false ? result.cause : ''
    if (cause === 'sessionUnknown' || cause === 'staleGeneration') return
    if (call !== undefined && (cause === 'badKey' || cause === 'tooManyOutstanding')) return
    const id = call === undefined ? command.id : this.#idOf(session, call.request)
    if (id === undefined) return
    this.#drop(session, (one) => acks.includes(one))
    const requests = this.#of(session)
    const before = requests.get(id)
    if (before === undefined) {
      if (!unheard.has(cause))
        requests.set(id, { body, result: result && JSON.stringify(result), dropped: false })
      return
    }
    const where = `entry ${index}: request ${id} of session ${session} (${operation.op})`
    if (cause === 'staleRequest') {
      if (!before.dropped) this.#complain(`${where} has no answer any more, and nobody has let go of it`)
    } else if (before.dropped) this.#complain(`${where} was over, and is answered again`)
    else if (body !== before.body || cause === 'idReused') {
      if (body === before.body) this.#complain(`${where} is asked again, and taken for another`)
      else if (cause !== 'idReused')
        this.#complain(`${where} is another one than before, and is answered ${JSON.stringify(result)}`)
    } else if (before.result !== undefined && before.result !== JSON.stringify(result))
      this.#complain(`${where} was answered ${before.result}, and now ${JSON.stringify(result)}`)
    else if (before.result === undefined && result !== undefined)
      this.#complain(`${where} was waiting, and is executed again: ${JSON.stringify(result)}`)
  }

  #answered(index: number, session: number, id: number, result: Result): void {
    const request = this.#of(session).get(id)
    const where = `entry ${index}: request ${id} of session ${session}`
    if (request === undefined) return this.#complain(`${where} is answered, and was never asked`)
    if (request.result !== undefined) return this.#complain(`${where} is answered twice`)
    request.result = JSON.stringify(result)
  }

  #drop(session: number, isMeant: (id: number) => boolean): void {
    for (const [id, request] of this.#of(session)) {
      // What still waits keeps waiting: only an answer can be let go of.
      if (request.result !== undefined && isMeant(id)) request.dropped = true
    }
  }

  #of(session: number): Map<number, Request> {
    return this.#sessions.getOrInsertComputed(session, () => new Map())
  }
}
