// A log of commands with the digests that a release got for it. Recorded files depend on this form, so it must not change.
import { crc32 } from 'node:zlib'
import type * as Protocol from '@tranca/protocol'
import type { Ledger, Result } from '../../src/index.ts'

/** The code of a release, or today's. */
export interface Build {
  readonly Ledger: typeof Ledger
  readonly protocol: typeof Protocol
}

/** `bytes` is a request or a duty as the wire has it, in hex. `passedMs` is the time since the entry before. */
export type Entry = readonly [passedMs: number, session: number, bytes: string]

export interface Log {
  readonly seed: number
  readonly entries: readonly Entry[]
  /** One byte for each entry, in hex. It covers all earlier entries too, and shows where a replay begins to differ. */
  readonly trace: string
  /** Of all answers, events and changed rows. */
  readonly digest: number
}

const START_WALL_MS = Date.UTC(2026, 11, 20, 15)

/** Applies entries to a new ledger, and sums up all that they cause. */
export class Replay {
  ledger: Ledger
  digest = 0
  trace = ''
  /** What the last entry was, and what it caused. */
  last = ''
  /** The code that decodes the entries, and that runs after a restart. */
  build: Build
  #sent: unknown[] = []
  readonly #sink = {
    answer: (...answer: unknown[]) => void this.#sent.push(answer),
    event: (event: unknown) => void this.#sent.push(event),
  }
  #index = 0
  #term = 0
  #timeMs = 0

  constructor(build: Build) {
    this.build = build
    this.ledger = new build.Ledger({ sink: this.#sink })
  }

  apply([passedMs, session, bytes]: Entry): Result | undefined {
    const { ledger } = this
    const decoded = this.build.protocol.decodeOperation(Buffer.from(bytes, 'hex'))
    if (decoded.kind !== 'duty' && decoded.kind !== 'command') throw new Error(`${bytes} is no command`)
    if (decoded.operation.op === 'leader.start') this.#term += 1
    this.#index += 1
    this.#timeMs += passedMs
    this.#sent = []
    const [index, timeMs] = [this.#index, this.#timeMs]
    ledger.begin({ index, term: this.#term, timeMs, wallMs: START_WALL_MS + timeMs })
    const result =
      decoded.kind === 'duty'
        ? ledger.applyDuty(decoded.operation)
        : ledger.apply({ ...decoded, session, generation: 1, id: index, acks: [index - 1] })
    const rows = [...ledger.takeChanges()].sort((a, b) => (a.key < b.key ? -1 : 1))
    // The words of a refusal may change, unless a row has them.
    const answers = JSON.stringify([result, this.#sent], (key, value) =>
      key === 'expected' ? undefined : value,
    )
    const caused = `${answers}\n${JSON.stringify(rows.map(({ key, value }) => [key, value]))}`
    this.digest = crc32(caused, this.digest)
    this.trace += (this.digest & 0xff).toString(16).padStart(2, '0')
    this.last = `${JSON.stringify(decoded.operation)}\n${caused}`
    return result
  }

  /** Applies a duty that is no part of a recorded log. */
  applyBytes(bytes: string): void {
    this.apply([0, 0, bytes])
  }

  /** The member starts again from its rows. */
  restart(): void {
    const rows = JSON.parse(JSON.stringify([...this.ledger.rows()]))
    this.ledger = this.build.Ledger.restore(rows, { sink: this.#sink })
  }
}
