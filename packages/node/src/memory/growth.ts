import { type Kind, kinds, type Sizes } from '@tranca/ledger/internal'

/** One kind in one namespace, or in all of them. */
export interface Subject {
  readonly namespace?: string | undefined
  readonly kind: Kind
}

/** So recent growth is the last fifth of the budget. */
const RECENT_STEPS = 10

/**
 * Remembers who has filled the memory lately. It counts in steps of memory and not in time, so it finds a leak of months as well as a
 * burst. Every member keeps one, so a new leader knows what the last one knew.
 */
export class Growth {
  now: Sizes
  #before: Sizes
  /** The sizes at which the data passed each step on its way up. */
  #marks: Sizes[]

  constructor(sizes: Sizes) {
    this.now = sizes
    this.#before = sizes
    this.#marks = [sizes]
  }

  note(sizes: Sizes, stepBytes: number): void {
    this.#before = this.now
    this.now = sizes
    const marks = this.#marks.filter(({ dataBytes }) => dataBytes <= sizes.dataBytes)
    if (marks.length === 0 || sizes.dataBytes - marks.at(-1)!.dataBytes >= stepBytes) marks.push(sizes)
    while (marks.length > 2 && sizes.dataBytes - marks[0]!.dataBytes > RECENT_STEPS * stepBytes) marks.shift()
    this.#marks = marks
  }

  bytesOf(subject: Subject): number {
    return bytesIn(this.now, subject)
  }

  /** Over all steps that are remembered. */
  recent(subject: Subject): number {
    return this.bytesOf(subject) - bytesIn(this.#marks[0]!, subject)
  }

  /** Over the last whole step, and since. */
  latest(subject: Subject): number {
    return this.bytesOf(subject) - bytesIn(this.#stepBegin, subject)
  }

  /** Since the last look. */
  isRising(subject: Subject): boolean {
    return this.bytesOf(subject) > bytesIn(this.#before, subject)
  }

  get newNamespaces(): number {
    return this.now.namespaceCount - this.#stepBegin.namespaceCount
  }

  /** Those with a good part of the latest growth, the fastest first. */
  growing(stepBytes: number): { readonly namespace: string; readonly kind: Kind }[] {
    return [...this.now.byNamespace.keys()]
      .flatMap((namespace) => kinds.map((kind) => ({ namespace, kind })))
      .filter((one) => this.latest(one) >= stepBytes / 5)
      .sort((a, b) => this.latest(b) - this.latest(a))
  }

  get #stepBegin(): Sizes {
    return this.#marks.at(-2) ?? this.#marks[0]!
  }
}

function bytesIn({ ofAll, byNamespace }: Sizes, { namespace, kind }: Subject): number {
  return (namespace === undefined ? ofAll : byNamespace.get(namespace))?.[kind] ?? 0
}
