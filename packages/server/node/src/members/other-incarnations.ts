import { compareIncarnations } from '@tranca/ledger'
import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import type { Hello } from '../peers/greeting.ts'
import { say } from '../texts/reports.ts'

type Greeted = Pick<Hello, 'id' | 'name' | 'incarnation' | 'standing' | 'takesPart' | 'wall'>

/**
 * The largest difference between two members' wall clocks that is ignored, because it may only be the transit time of
 * the handshake.
 */
const SKEW_MS = 5_000

/**
 * Handles nodes from another incarnation of this cluster. Each restore from backup starts a new incarnation, so these
 * nodes are left over from before a restore, or come from a second restore. They are not members, whatever their ids
 * and certificates (rule O28 in docs/internals/invariants.md).
 *
 * A node that meets a later incarnation stops, even if it is serving. A node that meets an earlier one reports when
 * that one last served. If neither incarnation is later (both have the same number), a node that has no vote yet stops,
 * and a voter reports a health problem.
 *
 * The exception is a cluster that was founded twice, by a member that lost its disk and had no other members in its
 * configuration. The node without a vote may then be the one that has the real data, so no node stops.
 */
export class OtherIncarnations {
  readonly #own: () => Greeted
  readonly #mayVote: () => boolean
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #superseded: (error: NodeError, by?: string) => void
  readonly #served: (wallMs: number) => void
  readonly #met = new Map<number, { problem: Sentence; heardMs: number; saidMs: number }>()

  constructor(options: {
    own: () => Greeted
    /** Returns true if this node takes part in the cluster as a voter. */
    mayVote: () => boolean
    clock: Clock
    logger: Logger
    /**
     * Stops this node, because its data directory is older than a restore of the cluster. `by` is the id of the
     * incarnation that the restore started, and is given only if that incarnation is certainly later.
     */
    superseded: (error: NodeError, by?: string) => void
    /**
     * Called with the time, by this node's clock, at which members from before a restore (an earlier incarnation of the
     * cluster) last served.
     */
    served: (wallMs: number) => void
  }) {
    this.#own = options.own
    this.#mayVote = options.mayVote
    this.#clock = options.clock
    this.#logger = options.logger
    this.#superseded = options.superseded
    this.#served = options.served
  }

  /**
   * Returns an explanation if the sender of a handshake belongs to another incarnation of the cluster (each restore
   * from backup starts a new one), or undefined if it does not. Stops this node if the sender's incarnation replaces
   * this node's.
   */
  judge(other: Greeted): string | undefined {
    const own = this.#own()
    // A node with an empty data directory belongs to no incarnation of the cluster yet, so it conflicts with no other
    // node.
    if (isEmpty(own) || isEmpty(other)) return undefined
    const relation = compareIncarnations(own.incarnation, other.incarnation)
    if (relation === 'same') {
      this.#met.delete(other.id)
      return undefined
    }
    const lives = say('otherIncarnation', { name: other.name, other: named(other), own: named(own) })
    const isFoundedTwice = relation === 'other' && other.incarnation.startsWith('1-')
    const problem = isFoundedTwice ? say('foundedTwice', { lives }) : lives
    const words = String(problem)
    this.#recordProblem(other.id, problem)
    if (relation === 'newer') this.#superseded(supersededError(words), other.incarnation)
    else if (relation === 'older') this.#noteService(other)
    else if (!isFoundedTwice && other.standing === 'member' && !this.#mayVote()) {
      this.#superseded(supersededError(words))
    }
    return words
  }

  /**
   * The health problem to report if a node from another incarnation of the cluster (from before or after a restore) was
   * seen recently.
   */
  get complaint(): Sentence | undefined {
    const sinceMs = this.#clock.nowMs() - limits.strangerRememberedMs
    return [...this.#met.values()].find(({ heardMs }) => heardMs >= sinceMs)?.problem
  }

  #noteService({ standing, takesPart, wall }: Greeted): void {
    const nowMs = Math.floor(this.#clock.wallMs())
    if (wall === undefined) {
      // The other node is from before a restore, and its release is too old to report when it last served clients. If
      // it takes part as a member, a majority of the old cluster was running, so assume that it served until now.
      if (takesPart && standing === 'member') this.#served(nowMs)
      return
    }
    const skewMs = nowMs - wall.nowMs
    this.#served(Math.min(nowMs, wall.writtenMs + (Math.abs(skewMs) > SKEW_MS ? skewMs : 0)))
  }

  #recordProblem(id: number, problem: Sentence): void {
    const nowMs = this.#clock.nowMs()
    const before = this.#met.get(id)
    const isDue = before === undefined || nowMs - before.saidMs >= limits.strangerSaidMs
    if (isDue) this.#logger.error({ member: id }, String(problem))
    if (before === undefined && this.#met.size >= limits.strangersMax) return
    this.#met.set(id, { problem, heardMs: nowMs, saidMs: isDue ? nowMs : before.saidMs })
  }
}

/**
 * Creates the error that stops a node whose data directory is older than a restore of the cluster.
 *
 * @param words a description of how this node detected the restore
 */
export function supersededError(words: string): NodeError {
  return new NodeError(
    'SUPERSEDED',
    `${words}: the cluster was restored, and this directory is older than the restore. Set it aside (tranca node repair), then start again`,
  )
}

function isEmpty({ incarnation, standing }: Greeted): boolean {
  return incarnation === '' && standing !== 'member'
}

function named({ incarnation }: Greeted): string {
  return incarnation === '' ? '1' : incarnation
}
