import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { type Heap, OwnHeap, roomOf } from './heap.ts'

const SEND_MS = 1_000
/** A member that is down comes back with another overhead. */
const VALID_MS = 60_000
/** Below this share of the heap, an outdated measurement harms nobody. */
const MEASURE_SHARE = 0.6
const FIELDS = ['heapBytes', 'overheadBytes', 'lastingBytes'] as const

/** Measures this member's heap, and exchanges the result with all other members. */
export class HeapReports implements Part {
  readonly messages = new Map([[FrameKind.heap, (from: number, bytes: Buffer) => this.#hear(from, bytes)]])
  readonly own: OwnHeap | undefined
  readonly #context: NodeContext
  readonly #send: (member: number, body: Uint8Array) => void
  readonly #heard = new Map<number, Heap & { readonly atMs: number }>()
  readonly #startMs: number
  #sentMs = Number.NEGATIVE_INFINITY
  #isCollecting = false
  #unwatch: (() => void) | undefined

  constructor(context: NodeContext, send: (member: number, body: Uint8Array) => void) {
    const { clock, collector, heapBytes } = context.environment
    this.#context = context
    this.#send = send
    this.#startMs = clock.nowMs()
    this.own = heapBytes === undefined ? undefined : new OwnHeap(heapBytes, collector?.baseBytes ?? 0)
    this.own?.measured(0, this.#startMs)
  }

  start(): void {
    const { environment, ledger } = this.#context
    this.#unwatch = environment.collector?.watch((liveBytes) => {
      this.own?.measured(liveBytes - ledger().dataBytes, environment.clock.nowMs())
      this.#sentMs = Number.NEGATIVE_INFINITY
    })
  }

  stop(): void {
    this.#unwatch?.()
  }

  tick(): void {
    const { config, environment, members } = this.#context
    const nowMs = environment.clock.nowMs()
    if (this.own === undefined || nowMs - this.#sentMs < SEND_MS) return
    this.#sentMs = nowMs
    const body = Buffer.alloc(8 * FIELDS.length)
    for (const [at, field] of FIELDS.entries()) body.writeDoubleBE(this.own[field], 8 * at)
    for (const { id } of members.all()) if (id !== config.id) this.#send(id, body)
    if (this.own.isStale(nowMs)) this.#maybeCollect(this.own)
  }

  memberRemoved(id: number): void {
    this.#heard.delete(id)
  }

  /** Every member has reported, or has had the time for it. */
  get isComplete(): boolean {
    const { config, environment, members } = this.#context
    return (
      environment.clock.nowMs() - this.#startMs >= VALID_MS ||
      members.all().every(({ id }) => id === config.id || this.#heard.has(id))
    )
  }

  /** The heap with the least room. Without a name, it is the smallest one, whose member may be down. */
  fullest(): { readonly heap: Heap; readonly name?: string } | undefined {
    const { config, environment, ledger, members } = this.#context
    const { heapBytes } = ledger()
    if (heapBytes === undefined) return undefined
    const sinceMs = environment.clock.nowMs() - VALID_MS
    const reported = members.all().flatMap(({ id, name }) => {
      const heard = this.#heard.get(id)
      const heap = id === config.id ? this.own : heard && heard.atMs > sinceMs ? heard : undefined
      return heap === undefined ? [] : [{ heap, name }]
    })
    const baseBytes = environment.collector?.baseBytes ?? 0
    const isMissing = reported.every(({ heap }) => heap.heapBytes > heapBytes)
    const assumed = isMissing
      ? [{ heap: { heapBytes, overheadBytes: baseBytes, lastingBytes: baseBytes } }]
      : []
    return [...reported, ...assumed].sort(
      (a, b) => roomOf(a.heap).budgetBytes - roomOf(b.heap).budgetBytes,
    )[0]
  }

  /** An idle process collects no garbage, so a warning or a limit would outlast its cause. */
  #maybeCollect({ heapBytes, overheadBytes }: Heap): void {
    const { environment, ledger, logger } = this.#context
    if (this.#isCollecting || overheadBytes + 2 * ledger().dataBytes < MEASURE_SHARE * heapBytes) return
    this.#isCollecting = true
    environment.collector?.collect().then(
      () => {
        this.#isCollecting = false
      },
      (error: unknown) =>
        logger.warn({ err: error }, 'the heap is measured only when Node collects garbage by itself'),
    )
  }

  /** @throws RangeError if the message is too short, or has no sizes */
  #hear(from: number, bytes: Buffer): void {
    const sizes = FIELDS.map((_, at) => bytes.readDoubleBE(8 * at))
    const [heapBytes = 0, overheadBytes = 0, lastingBytes = 0] = sizes
    if (heapBytes === 0 || !sizes.every((size) => Number.isSafeInteger(size) && size >= 0))
      throw new RangeError(`a heap of ${sizes.join(', ')} bytes, expected whole numbers`)
    this.#heard.set(from, {
      heapBytes,
      overheadBytes,
      lastingBytes,
      atMs: this.#context.environment.clock.nowMs(),
    })
  }
}
