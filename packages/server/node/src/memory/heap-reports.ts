import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { type Heap, OwnHeap, roomOf } from './heap.ts'

const SEND_MS = 1_000
/**
 * The age after which another member's report about its heap is ignored. A member that is down will have a different
 * memory overhead after its restart.
 */
const VALID_MS = 60_000
/**
 * A member forces a garbage collection to renew an outdated measurement of its memory only if its expected peak use is
 * at least this fraction of the heap. With less use, an outdated measurement does no harm.
 */
const MEASURE_SHARE = 0.6
const FIELDS = ['heapBytes', 'overheadBytes', 'lastingBytes'] as const

/** Measures this member's heap, and exchanges the measurements with all other members. */
export class HeapReports implements Part {
  readonly messages = new Map([
    [FrameKind.heap, (from: number, bytes: Buffer) => this.#receiveReport(from, bytes)],
  ])
  readonly own: OwnHeap | undefined
  readonly #context: NodeContext
  readonly #send: (member: number, body: Uint8Array) => void
  readonly #reports = new Map<number, Heap & { readonly atMs: number }>()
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
    this.#reports.delete(id)
  }

  /**
   * True when every other member has reported the use of its heap, or when this member has run long enough for all
   * reports to arrive.
   */
  get isComplete(): boolean {
    const { config, environment, members } = this.#context
    return (
      environment.clock.nowMs() - this.#startMs >= VALID_MS ||
      members.all().every(({ id }) => id === config.id || this.#reports.has(id))
    )
  }

  /**
   * Returns the heap that has the least space for ledger data among all members, and the name of its member. The member
   * with the smallest heap may be down and send no reports. Its heap is then estimated from the size that the ledger
   * stores, and has no name.
   */
  fullest(): { readonly heap: Heap; readonly name?: string } | undefined {
    const { config, environment, ledger, members } = this.#context
    const { heapBytes } = ledger()
    if (heapBytes === undefined) return undefined
    const sinceMs = environment.clock.nowMs() - VALID_MS
    const reported = members.all().flatMap(({ id, name }) => {
      const heard = this.#reports.get(id)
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

  /**
   * Forces a garbage collection to measure the heap again, if much of the heap is in use. An idle process collects no
   * garbage, so a memory warning or limit would otherwise outlast its cause.
   */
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

  /**
   * Stores another member's report about its heap.
   *
   * @throws RangeError if the message is too short, or its values are not valid sizes
   */
  #receiveReport(from: number, bytes: Buffer): void {
    const sizes = FIELDS.map((_, at) => bytes.readDoubleBE(8 * at))
    const [heapBytes = 0, overheadBytes = 0, lastingBytes = 0] = sizes
    if (heapBytes === 0 || !sizes.every((size) => Number.isSafeInteger(size) && size >= 0))
      throw new RangeError(`a heap of ${sizes.join(', ')} bytes, expected whole numbers`)
    this.#reports.set(from, {
      heapBytes,
      overheadBytes,
      lastingBytes,
      atMs: this.#context.environment.clock.nowMs(),
    })
  }
}
