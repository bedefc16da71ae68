// Applies a log as a member does. Recorded files depend on the forms of `Entry`, `Log` and `Outcome.text`, so they must not change.
import { crc32 } from 'node:zlib'
import type { CommandRequest, DutyRequest } from '@tranca/protocol'
import type { ClientCommand, Ledger, LedgerOptions, Limits, Result, RowEntry } from '../../src/index.ts'
import type { Build } from '../logs/replay.ts'

/** `bytes` is a request or a duty as the wire has it, in hex. With '', the entry only brings the time. */
export type Entry = readonly [passedMs: number, session: number, generation: number, bytes: string]

export interface Log {
  readonly limits: Partial<Limits>
  readonly entries: readonly Entry[]
  /** One byte for each entry, in hex. It covers all earlier entries too, and shows where a replay begins to differ. */
  readonly trace: string
  /** Of all outcomes. */
  readonly digest: number
}

/** All that one entry has caused. */
export interface Outcome {
  /** Of a `session.call`, it is the command inside. */
  readonly operation: CommandRequest | DutyRequest | undefined
  readonly isCall: boolean
  /** Undefined: the request waits, or the entry has none. */
  readonly result: Result | undefined
  readonly answers: readonly (readonly [session: number, id: number, result: Result])[]
  readonly events: readonly { readonly kind: string }[]
  /** The rows whose stored JSON has changed, by key. A deleted row has none. */
  readonly changes: readonly (readonly [key: string, json: string | undefined])[]
  /** The same for comparisons: one line for the answers and events, and one for each row. */
  readonly text: string
}

const START_WALL_MS = Date.UTC(2026, 10, 25, 15)

/** The names of the operations that have succeeded in an entry. */
export function successesIn({ operation, isCall, result }: Outcome): string[] {
  return result?.ok ? [operation!.op, ...(isCall ? ['session.call'] : [])] : []
}

/** A ledger that writes a checkpoint after each entry. */
export class Member {
  ledger: Ledger
  /** The JSON of each row in the checkpoint. */
  readonly stored = new Map<string, string>()
  digest = 0
  trace = ''
  /** The code that decodes the entries, and that runs after a restart. */
  build: Build
  readonly #options: LedgerOptions
  #answers: [number, number, Result][] = []
  #events: { kind: string }[] = []
  #index = 0
  #term = 0
  #timeMs = 0
  #startWallMs = START_WALL_MS

  /** @param rows the checkpoint from which the member starts */
  constructor(build: Build, limits: Partial<Limits>, rows: readonly RowEntry[] = []) {
    this.build = build
    this.#options = {
      limits,
      sink: {
        answer: (session, id, result) => void this.#answers.push([session, id, result]),
        event: (event) => void this.#events.push(event),
      },
    }
    this.ledger = new build.Ledger(this.#options)
    if (rows.length === 0) return
    for (const { key, value } of rows) this.stored.set(key, JSON.stringify(value))
    this.restart()
    const { index, term, timeMs, wallMs } = this.ledger
    this.#index = index
    this.#term = term
    this.#timeMs = timeMs
    if (wallMs > 0) this.#startWallMs = wallMs - timeMs
  }

  /** The wall clock time of the last entry. */
  get wallMs(): number {
    return this.#startWallMs + this.#timeMs
  }

  apply([passedMs, session, generation, bytes]: Entry): Outcome {
    const { ledger } = this
    const decoded = bytes === '' ? undefined : this.build.protocol.decodeOperation(Buffer.from(bytes, 'hex'))
    if (decoded !== undefined && decoded.kind !== 'duty' && decoded.kind !== 'command')
      throw new Error(`${bytes} is no command`)
    if (decoded?.operation.op === 'leader.start') this.#term += 1
    this.#index += 1
    this.#timeMs += passedMs
    this.#answers = []
    this.#events = []
    ledger.begin({ index: this.#index, term: this.#term, timeMs: this.#timeMs, wallMs: this.wallMs })
    const command =
      decoded?.kind === 'command' ? this.#unwrapped({ ...decoded, session, generation }) : undefined
    const result =
      decoded?.kind === 'duty' ? ledger.applyDuty(decoded.operation) : command && ledger.apply(command)
    const [answers, events, changes] = [this.#answers, this.#events, this.#checkpoint()]
    const sent = sentText([result, answers, events])
    const text = [sent, ...changes.map(([key, json = 'deleted']) => `${key} ${json}`)].join('\n')
    this.digest = crc32(text, this.digest)
    this.trace += (this.digest & 0xff).toString(16).padStart(2, '0')
    const [operation, isCall] = [(command ?? decoded)?.operation, command?.call !== undefined]
    return { operation, isCall, result, answers, events, changes, text }
  }

  /** Applies a duty that is no part of a recorded log. */
  applyBytes(bytes: string): void {
    this.apply([0, 0, 0, bytes])
  }

  /** Starts again from the checkpoint. `arrange` decides the order in which its rows are read. */
  restart(arrange: (rows: RowEntry[]) => RowEntry[] = (rows) => rows): void {
    const rows = Array.from(this.stored, ([key, json]) => ({ key, value: JSON.parse(json) }))
    this.ledger = this.build.Ledger.restore(arrange(rows), this.#options)
  }

  /** A member takes a `session.call` apart before its ledger sees it. */
  #unwrapped(command: ClientCommand): ClientCommand {
    if (command.operation.op !== 'session.call') return command
    const { request = [], leaseMs } = command.operation
    const inner = this.build.protocol.decodeOperation(command.operation.command)
    if (inner.kind !== 'command') throw new Error(`a call has a request of the kind ${inner.kind}`)
    const call = { request: Buffer.from(request).toString('hex'), leaseMs }
    return { ...command, body: inner.body, operation: inner.operation, call }
  }

  /** A mark on an unchanged row is harmless, so it is no change. */
  #checkpoint(): Outcome['changes'] {
    const changes: [string, string | undefined][] = []
    for (const { key, value } of this.ledger.takeChanges()) {
      const json = value === undefined ? undefined : JSON.stringify(value)
      if (json === this.stored.get(key)) continue
      if (json === undefined) this.stored.delete(key)
      else this.stored.set(key, json)
      changes.push([key, json])
    }
    return changes.sort(([a], [b]) => (a < b ? -1 : 1))
  }
}

/** The explanation of a refusal may change, unless a row has it. */
function sentText(sent: unknown): string {
  const text = JSON.stringify(sent)
  if (!text.includes('"expect')) return text
  return JSON.stringify(sent, (key, value) =>
    key === 'expected' || key === 'expectation' ? undefined : value,
  )
}
