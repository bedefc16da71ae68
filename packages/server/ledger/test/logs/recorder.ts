import type { CommandName, DutyRequest, FieldsOf, ResultOf } from '@tranca/protocol'
import { type Build, type Entry, Replay } from './replay.ts'

/** Sends commands to the ledger of a build, and keeps them. As a leader does, it leaves out those above the ledger's level. */
export class Recorder {
  readonly entries: Entry[] = []
  readonly replay: Replay
  readonly #protocol: Build['protocol']
  #passedMs = 0

  constructor(build: Build) {
    this.replay = new Replay(build)
    this.#protocol = build.protocol
  }

  pass(ms: number): void {
    this.#passedMs += ms
  }

  duty(duty: DutyRequest): void {
    const { Writer, encodeDuty, levelOf } = this.#protocol
    if (duty.op !== 'level.raised' && levelOf(duty) > this.replay.ledger.level) return
    const writer = new Writer()
    encodeDuty(writer, duty)
    this.#append(0, writer.take())
  }

  /** Undefined: the request was refused. */
  request<N extends CommandName>(session: number, op: N, fields: FieldsOf<N>): ResultOf<N> | undefined {
    const { Writer, encodeRequest, levelOf, limits } = this.#protocol
    if (levelOf(Object.assign({ op }, fields) as never) > this.replay.ledger.level) return undefined
    const writer = new Writer()
    encodeRequest(writer, op, 1, [], fields)
    const result = this.#append(session, writer.take().subarray(limits.frameHeaderSize))
    return result?.ok ? (result.value as ResultOf<N>) : undefined
  }

  #append(session: number, bytes: Buffer) {
    const entry = [this.#passedMs, session, bytes.toString('hex')] as const
    this.#passedMs = 0
    this.entries.push(entry)
    return this.replay.apply(entry)
  }
}
