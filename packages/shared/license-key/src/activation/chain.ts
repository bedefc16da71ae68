import { createHash } from 'node:crypto'
import { digitsOf } from './crockford.ts'
import { BRANCHES_MAX } from './limits.ts'
import type { ActivateRequest, RefreshRequest } from './requests.ts'

/** The last request of one run of a cluster that the service has granted. */
export interface Branch {
  readonly counter: number
  readonly nonceHash: string
  /** For people, who must tell two clusters apart: the cluster's name and its members. */
  readonly cluster: string
  readonly at: string
  /** The last request of this cluster that was refused as a duplicate. */
  readonly attemptAt?: string
  /** What the cluster showed at that attempt. It is not that of `nonceHash` if the last answer was lost. */
  readonly mark?: string
}

/**
 * What the service remembers of the refreshes of one installation. Each refresh names the one before it. A restored cluster
 * continues from an older one, and so does a copy. They differ only in what happens to the cluster that was left behind: after
 * a restore it is silent. If it refreshes as well, there are two.
 */
export interface Chain {
  readonly head: Branch
  readonly left: readonly Branch[]
  /** Two clusters were found. Neither gets a new key until people have chosen: `settleChain`. */
  readonly isDisputed: boolean
}

/**
 * - `next`: the usual case;
 * - `repeated`: the answer was lost; give the same one, or a newer key;
 * - `restored`: the cluster went back to an older state; grant it, and show it to the administrator;
 * - `behind`: the service itself went back; grant it;
 * - `duplicate`: two clusters live on; grant neither until people have chosen.
 */
export type ChainVerdict = 'next' | 'repeated' | 'restored' | 'behind' | 'duplicate'

export interface Followed {
  readonly verdict: ChainVerdict
  /** Store it together with the answer, in one transaction. */
  readonly chain: Chain
  /** For `duplicate`: the other cluster. */
  readonly other?: Branch
}

export function nonceHashOf(nonce: string): string {
  return createHash('sha256').update(nonce).digest('hex')
}

const MARK_LENGTH = 6

/**
 * Six characters that tell a cluster from its copy, which has the same name, addresses and identity. They come from the last
 * answered request, so each refresh changes them.
 */
export function markOf(nonceHash: string): string {
  return digitsOf(Buffer.from(nonceHash, 'hex').subarray(0, MARK_LENGTH))
}

/** The mark that the cluster of this branch shows. */
export function markOfBranch({ mark, nonceHash }: Branch): string {
  return mark ?? markOf(nonceHash)
}

/** The chain after a granted activation. */
export function beginChain(request: ActivateRequest, at: string): Chain {
  const { nonce } = request
  return {
    head: { counter: 0, nonceHash: nonceHashOf(nonce), cluster: namesOf(request), at },
    left: [],
    isDisputed: false,
  }
}

/** Judges a refresh that has the right signature. The result is stored also for a duplicate, which is refused. */
export function followChain(chain: Chain, request: RefreshRequest, at: string): Followed {
  const { head, left } = chain
  const { counter, lastNonceHash } = request
  const nonceHash = nonceHashOf(request.nonce)
  const next: Branch = { counter, nonceHash, cluster: namesOf(request), at }
  const continues = (branch: Branch): boolean =>
    branch.nonceHash === nonceHash || branch.nonceHash === lastNonceHash
  if (chain.isDisputed || left.some(continues) || (!continues(head) && left.length >= BRANCHES_MAX)) {
    const other = continues(head) ? (left.at(-1) ?? head) : head
    const asking = [head, ...left].find(continues)
    const noted = (branch: Branch): Branch =>
      branch === asking ? { ...branch, attemptAt: at, mark: markOf(lastNonceHash) } : branch
    return {
      verdict: 'duplicate',
      chain: { head: noted(head), left: left.map(noted), isDisputed: true },
      other,
    }
  }
  if (nonceHash === head.nonceHash) return { verdict: 'repeated', chain }
  const followed = { head: next, left, isDisputed: false }
  if (lastNonceHash === head.nonceHash) return { verdict: 'next', chain: followed }
  if (counter > head.counter) return { verdict: 'behind', chain: followed }
  return { verdict: 'restored', chain: { ...followed, left: [...left, head] } }
}

/** An administrator has chosen which of the clusters stays, by its `nonceHash`. The others are refused from now on. */
export function settleChain({ head, left }: Chain, stays: string): Chain {
  const all = [head, ...left]
  const chosen = all.find(({ nonceHash }) => nonceHash === stays) ?? head
  return { head: chosen, left: all.filter((branch) => branch !== chosen), isDisputed: false }
}

function namesOf({ cluster, members }: ActivateRequest | RefreshRequest): string {
  return members.length === 0 ? cluster : `${cluster} (${members.map(({ host }) => host).join(', ')})`
}
