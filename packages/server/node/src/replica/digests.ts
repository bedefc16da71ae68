import { limits } from '../limits.ts'

/** Encodes a digest (hash) of the ledger for other members: 6 bytes of log index, followed by the digest in ASCII. */
export function encodeDigest(index: number, digest: string): Buffer {
  const out = Buffer.alloc(6 + digest.length)
  out.writeUIntBE(index, 0, 6)
  out.write(digest, 6, 'latin1')
  return out
}

export function decodeDigest(bytes: Buffer): [index: number, digest: string] {
  if (bytes.length < 7 || bytes.length > 134) throw new RangeError(`digest of ${bytes.length} bytes`)
  return [bytes.readUIntBE(0, 6), bytes.toString('latin1', 6)]
}

/** The result of comparing the digest (hash) of this member's ledger with those of other members. */
export type DigestVerdict =
  /**
   * No ledger digest received so far for this log index differs from the local one. `with` lists the members whose
   * digests were compared.
   */
  | { readonly kind: 'agree'; readonly index: number; readonly with: readonly number[] }
  /**
   * The ledger digest of member `with` differs from the local one, but too few members differ to conclude that the
   * local ledger is wrong.
   */
  | { readonly kind: 'disagree'; readonly index: number; readonly with: number }
  /** The local ledger is wrong: more members agree on another digest (`theirs`) than on the local one. */
  | { readonly kind: 'wrong'; readonly index: number; readonly digest: string; readonly theirs: string }

/**
 * Stores and compares the ledger digests (hashes) that this member and the others computed at the same log index
 * (docs/internals/members.md, "What is on disk"). All members make checkpoints at the same indexes, so equal logs must
 * give equal digests.
 */
export class Digests {
  readonly #own = new Map<number, string>()
  readonly #others = new Map<number, Map<number, string>>()

  own(index: number, digest: string): DigestVerdict {
    this.#own.set(index, digest)
    trim(this.#own)
    return this.#compare(index)
  }

  other(member: number, index: number, digest: string): DigestVerdict {
    let known = this.#others.get(index)
    if (!known) {
      known = new Map()
      this.#others.set(index, known)
      trim(this.#others)
    }
    known.set(member, digest)
    return this.#compare(index)
  }

  /** Returns the newest digest of this member's own ledger, with its log index. */
  latest(): { index: number; digest: string } | undefined {
    const last = [...this.#own].at(-1)
    return last && { index: last[0], digest: last[1] }
  }

  #compare(index: number): DigestVerdict {
    const digest = this.#own.get(index)
    const others = this.#others.get(index)
    if (digest === undefined || others === undefined) return { kind: 'agree', index, with: [] }
    const votes = new Map<string, number>([[digest, 1]])
    let differing = 0
    for (const [member, theirs] of others) {
      votes.set(theirs, (votes.get(theirs) ?? 0) + 1)
      if (theirs !== digest) differing = member
    }
    if (differing === 0) return { kind: 'agree', index, with: [...others.keys()] }
    for (const [theirs, count] of votes) {
      if (theirs !== digest && count > votes.get(digest)!) return { kind: 'wrong', index, digest, theirs }
    }
    return { kind: 'disagree', index, with: differing }
  }
}

/** Deletes the oldest entries of the map until at most `digestsMax` remain. A `Map` keeps the order of insertion. */
function trim(map: Map<number, unknown>): void {
  while (map.size > limits.digestsMax) map.delete(map.keys().next().value as number)
}
