import { type Kind, kinds, type Sizes } from '@tranca/ledger/internal'

/**
 * A part of the ledger's data whose memory use is tracked: one kind of data (such as locks) in one namespace, or in all
 * namespaces if `namespace` is undefined.
 */
export interface Subject {
  readonly namespace?: string | undefined
  readonly kind: Kind
}

/**
 * The number of steps of memory growth that count as recent. One step is 2% of the memory budget, so recent growth is
 * the last fifth of the budget.
 */
const RECENT_STEPS = 10

/**
 * Tracks which namespaces and kinds of data have recently grown in memory. "Recently" is measured in bytes of growth
 * and not in time, so a leak over months is detected as well as a burst. Every member tracks the growth, so a new
 * leader already has the samples that it took as a follower.
 */
export class Growth {
  now: Sizes
  #before: Sizes
  /**
   * Samples of the ledger's memory use, oldest first. A sample is added each time that the data has grown by another
   * step (2% of the memory budget).
   */
  #samples: Sizes[]

  constructor(sizes: Sizes) {
    this.now = sizes
    this.#before = sizes
    this.#samples = [sizes]
  }

  note(sizes: Sizes, stepBytes: number): void {
    this.#before = this.now
    this.now = sizes
    const marks = this.#samples.filter(({ dataBytes }) => dataBytes <= sizes.dataBytes)
    if (marks.length === 0 || sizes.dataBytes - marks.at(-1)!.dataBytes >= stepBytes) marks.push(sizes)
    while (marks.length > 2 && sizes.dataBytes - marks[0]!.dataBytes > RECENT_STEPS * stepBytes) marks.shift()
    this.#samples = marks
  }

  bytesOf(subject: Subject): number {
    return bytesIn(this.now, subject)
  }

  /** Returns the bytes by which one kind of data has grown since the oldest sample of memory use that is still kept. */
  recent(subject: Subject): number {
    return this.bytesOf(subject) - bytesIn(this.#samples[0]!, subject)
  }

  /**
   * Returns the bytes by which one kind of data has grown in the last complete step of memory growth (2% of the memory
   * budget) and after it.
   */
  latest(subject: Subject): number {
    return this.bytesOf(subject) - bytesIn(this.#stepBegin, subject)
  }

  /** Returns true if one kind of data uses more memory than at the previous measurement. */
  isRising(subject: Subject): boolean {
    return this.bytesOf(subject) > bytesIn(this.#before, subject)
  }

  get newNamespaces(): number {
    return this.now.namespaceCount - this.#stepBegin.namespaceCount
  }

  /**
   * Returns the namespaces and kinds of data that have lately grown by at least a fifth of `stepBytes`. The largest
   * growth comes first.
   */
  growing(stepBytes: number): { readonly namespace: string; readonly kind: Kind }[] {
    return [...this.now.byNamespace.keys()]
      .flatMap((namespace) => kinds.map((kind) => ({ namespace, kind })))
      .filter((one) => this.latest(one) >= stepBytes / 5)
      .sort((a, b) => this.latest(b) - this.latest(a))
  }

  get #stepBegin(): Sizes {
    return this.#samples.at(-2) ?? this.#samples[0]!
  }
}

function bytesIn({ ofAll, byNamespace }: Sizes, { namespace, kind }: Subject): number {
  return (namespace === undefined ? ofAll : byNamespace.get(namespace))?.[kind] ?? 0
}
