import type { Mode } from './program.ts'

type Asked = Pick<Work, 'id' | 'names' | 'mode' | 'around' | 'proofs' | 'asked'>

/** One call of `withLock` in a running program. Its moments are numbers that count the events of the program. */
export class Work {
  readonly id: number
  readonly names: readonly string[]
  readonly mode: Mode
  /** The open blocks of the context in which the call has begun. */
  readonly around: readonly Work[]
  /** The open blocks that the call has proof for, and their lenders. */
  readonly proofs: readonly Work[]
  readonly asked: number
  answered = Number.POSITIVE_INFINITY
  /** The moment at which its block is known to have ended. */
  left = Number.POSITIVE_INFINITY
  /** For each name, the moment at which the call was first seen in the cluster's queue. */
  readonly queued = new Map<string, number>()
  isGranted = false
  isCanceled = false
  /** Its lock has said that it is not held. */
  isLost = false

  constructor({ id, names, mode, around, proofs, asked }: Asked) {
    this.id = id
    this.names = names
    this.mode = mode
    this.around = around
    this.proofs = proofs
    this.asked = asked
  }

  get name(): string {
    return `h${this.id}`
  }

  /** Returns the work that has this name from the cluster: this one, or the one from which it is borrowed. */
  holderOf(name: string): Work {
    return this.proofs.find(({ names }) => names.includes(name))?.holderOf(name) ?? this
  }

  /** Whether the call may have waited in the cluster after this moment. A canceled call leaves its queues some time later. */
  mayWaitAfter(moment: number): boolean {
    return this.answered > moment || (this.isCanceled && !this.isGranted)
  }

  /** Returns the names that both want, unless both are shared. */
  conflicts(other: Work): string[] {
    if (other === this || (this.mode === 'shared' && other.mode === 'shared')) return []
    return this.names.filter((name) => other.names.includes(name))
  }
}

/** Returns these blocks, and those from which they have borrowed. A lender keeps all its names until its last borrower ends. */
export function withLenders(blocks: readonly Work[]): Work[] {
  return [...new Set(blocks.flatMap((block) => [block, ...block.names.map((name) => block.holderOf(name))]))]
}
