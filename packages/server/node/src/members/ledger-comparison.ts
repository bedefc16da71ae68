import type { Sentence } from '@tranca/tool/sentences'
import { NodeError } from '../errors.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { Digests, type DigestVerdict, decodeDigest, encodeDigest } from '../replica/digests.ts'
import { say } from '../texts/reports.ts'

/**
 * Compares the ledgers of all members, which must be equal at each log index. Each member sends the digests of its
 * checkpoints to the others. A node whose digest differs from the majority's stops. A difference without a majority is
 * reported as a health problem.
 */
export class LedgerComparison implements Part {
  readonly #context: NodeContext
  readonly #tell: (member: number, digest: Uint8Array) => void
  /**
   * Returns true for a member whose log has forked from this node's log. Its ledger is expected to differ, so its
   * digests are ignored.
   */
  readonly #isForeign: (member: number) => boolean
  readonly messages = new Map([[FrameKind.digest, (from: number, bytes: Buffer) => this.#heard(from, bytes)]])
  readonly #digests = new Digests()
  /**
   * The last comparison in which two members' ledger digests differed and neither digest had a majority. Undefined if
   * no such difference is open.
   */
  #difference: Extract<DigestVerdict, { kind: 'disagree' }> | undefined

  constructor(
    context: NodeContext,
    ports: {
      tell: (member: number, digest: Uint8Array) => void
      isForeign: (member: number) => boolean
    },
  ) {
    this.#context = context
    this.#tell = ports.tell
    this.#isForeign = ports.isForeign
    const { index, digest } = context.storage.meta
    if (index > 0) this.#digests.own(index, digest)
  }

  /** Sends the digest of this node's checkpoint at `index` to the other members, and compares it with their digests. */
  own(index: number, digest: string): void {
    const { config, members } = this.#context
    const words = encodeDigest(index, digest)
    for (const { id } of members.all()) if (id !== config.id) this.#tell(id, words)
    this.#judge(this.#digests.own(index, digest))
  }

  /**
   * Compares a checkpoint digest that another member has sent with the other digests for that index.
   *
   * @throws RangeError if the bytes are not a valid digest
   */
  #heard(from: number, bytes: Buffer): void {
    const [index, digest] = decodeDigest(bytes)
    // Ignore digests from non-members and from members with a forked log. They must not influence the decision about
    // whose ledger is wrong.
    if (!this.#context.members.find(from) || this.#isForeign(from)) return
    this.#judge(this.#digests.other(from, index, digest))
  }

  memberRemoved(id: number): void {
    if (this.#difference?.with === id) this.#difference = undefined
  }

  complaints(): Sentence[] {
    if (this.#difference === undefined) return []
    const { index, with: member } = this.#difference
    return [say('ledgersDiffer', { index, member })]
  }

  status(): object {
    const hash = this.#digests.latest()
    return hash ? { hash } : {}
  }

  #judge(verdict: DigestVerdict): void {
    if (verdict.kind === 'agree') {
      const before = this.#difference
      // Clear the reported difference if the member that differed agrees at a later index, which means that it was
      // repaired.
      if (before && verdict.index > before.index && verdict.with.includes(before.with))
        this.#difference = undefined
      return
    }
    if (verdict.kind === 'disagree') {
      this.#context.logger.error(verdict, 'ledgers differ between members')
      this.#difference = verdict
      return
    }
    const { index, digest, theirs } = verdict
    this.#context.fail(
      new NodeError(
        'LEDGERS_DIFFER',
        `at index ${index} this node's ledger has digest ${digest}, the majority has ${theirs}: repair this node`,
      ),
    )
  }
}
