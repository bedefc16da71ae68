import type { Result } from '../../src/index.ts'
import type { Build } from '../logs/replay.ts'
import type { Entry, Member, Outcome } from './member.ts'
import type { Fields } from './requests.ts'

export interface Session {
  readonly id: number
  readonly key: Uint8Array
  readonly namespace: string
  /** Its commands travel in a `session.call`. */
  readonly isDetached: boolean
  generation: number
  lastId: number
  /** Requests whose answers have come, and are not acknowledged yet. */
  answered: number[]
}

/** How a command travels. */
export interface Delivery {
  readonly isAcknowledging: boolean
  readonly leaseMs: number
}

/** The clients and the leader of a log: they turn requests into entries, and keep what a client knows of its session. */
export class Clients {
  readonly entries: Entry[] = []
  readonly #protocol: Build['protocol']
  readonly #member: Member
  readonly #observe: (entry: Entry, outcome: Outcome) => void
  readonly #sessions = new Map<number, Session>()
  #passedMs = 0

  constructor({ protocol }: Build, member: Member, observe: (entry: Entry, outcome: Outcome) => void) {
    this.#protocol = protocol
    this.#member = member
    this.#observe = observe
    // The clients of the sessions in the member's first checkpoint go on too.
    for (const [rowKey, json] of member.stored) {
      if (!rowKey.startsWith('s/')) continue
      const id = Number(rowKey.slice(2))
      const { key, namespace, detached: isDetached = false, generation, lastId } = JSON.parse(json)
      const secret = Buffer.from(key, 'hex')
      this.#sessions.set(id, { id, key: secret, namespace, isDetached, generation, lastId, answered: [] })
    }
  }

  /** The sessions that the ledger still has. */
  get sessions(): Session[] {
    return Array.from(
      this.#member.ledger.sessions.liveSessions(),
      ({ session }) => this.#sessions.get(session)!,
    )
  }

  pass(ms: number): void {
    this.#passedMs += ms
  }

  /** An entry without a command. */
  tick(): void {
    this.#append(0, 0, '')
  }

  /** The last command comes again, as after a lost answer. */
  repeat(): void {
    const [, session, generation, bytes] = this.entries.at(-1)!
    if (session !== 0) this.#append(session, generation, bytes)
  }

  /** Returns the result, or 'unsent' if the protocol or the feature level does not allow the request. */
  duty(op: string, fields: Fields): Result | 'unsent' {
    const bytes = this.#encoded(op, 0, [], fields)
    return bytes === undefined ? 'unsent' : this.#append(0, 0, bytes.toString('hex'))!
  }

  /** A command that opens or resumes a session. */
  connect(op: string, fields: Fields): Result | 'unsent' {
    const bytes = this.#encoded(op, 1, [], fields)
    if (bytes === undefined) return 'unsent'
    const result = this.#append(0, 0, bytes.toString('hex'))!
    if (!result.ok) return result
    const { session: id, generation = 1 } = result.value as { session: number; generation?: number }
    const { key, namespace } = fields as { key: Uint8Array; namespace: string }
    const isDetached = op === 'session.begin'
    const known = this.#sessions.get(id)
    if (known) known.generation = generation
    else this.#sessions.set(id, { id, key, namespace, isDetached, generation, lastId: 0, answered: [] })
    return result
  }

  /** Undefined: the request waits. */
  command(session: Session, op: string, fields: Fields, how: Delivery): Result | undefined | 'unsent' {
    const id = session.lastId + 1
    const acks = how.isAcknowledging && !session.isDetached ? session.answered : []
    let bytes = this.#encoded(op, session.isDetached ? 1 : id, acks, fields)
    if (bytes !== undefined && session.isDetached) {
      const request = Buffer.alloc(16, id)
      const call = { session: session.id, key: session.key, request, command: bytes, leaseMs: how.leaseMs }
      bytes = this.#encoded('session.call', 1, [], call)
    }
    if (bytes === undefined) return 'unsent'
    session.lastId = id
    if (how.isAcknowledging) session.answered = []
    const result = this.#append(session.id, session.generation, bytes.toString('hex'))
    if (result !== undefined) session.answered.push(id)
    return result
  }

  #encoded(op: string, id: number, acks: readonly number[], fields: Fields): Buffer | undefined {
    const { Writer, ProtocolError, duties, decodeOperation, encodeDuty, encodeRequest, levelOf, limits } =
      this.#protocol
    const writer = new Writer()
    try {
      if (op in duties) encodeDuty(writer, { op, ...fields } as never)
      else encodeRequest(writer, op as never, id, acks, fields as never)
    } catch (error) {
      if (error instanceof ProtocolError) return undefined
      throw error
    }
    const bytes = Buffer.from(writer.take().subarray(op in duties ? 0 : limits.frameHeaderSize))
    const level = levelOf(decodeOperation(bytes).operation as never)
    return level <= this.#member.ledger.level ? bytes : undefined
  }

  #append(session: number, generation: number, bytes: string): Result | undefined {
    const entry = [this.#passedMs, session, generation, bytes] as const
    this.#passedMs = 0
    this.entries.push(entry)
    const outcome = this.#member.apply(entry)
    for (const [waiter, id] of outcome.answers) this.#sessions.get(waiter)?.answered.push(id)
    this.#observe(entry, outcome)
    return outcome.result
  }
}
