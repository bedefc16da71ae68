import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { ClusterAdmin } from './cluster-admin.ts'
import type { HandOverReason } from './hand-overs.ts'
import { LastResort } from './last-resort.ts'

/**
 * The number of heartbeats between two attempts to transfer leadership. An attempt may fail, and client writes wait
 * during each attempt.
 */
const TRY_TICKS = 100
/**
 * The number of heartbeats between two attempts to transfer leadership because of a disk problem. The pause is long,
 * because all members' disks may be full; then no member takes over, and the cluster should serve as long as it can.
 */
const DISK_TRY_TICKS = 3_000

/**
 * Keeps leadership away from a member that is drained (in maintenance), is a witness (meant only to vote), or has a
 * full or hanging disk. Such a member does not become a candidate while another member can win.
 * It may still be the leader: no other member could take over when it was drained, it won before it learned of the
 * drain, or its disk filled up later. It then serves, and transfers leadership as soon as another member can take over
 * (rule O21 in docs/internals/invariants.md).
 */
export class Drain implements Part {
  readonly #context: NodeContext
  readonly #admin: Pick<ClusterAdmin, 'successor' | 'handOver'>
  readonly #lastResort: LastResort
  readonly #isHung: () => boolean
  #waitTicks = 0

  constructor(
    context: NodeContext,
    admin: Pick<ClusterAdmin, 'successor' | 'handOver'>,
    isHung = () => false,
  ) {
    this.#isHung = isHung
    this.#context = context
    this.#admin = admin
    const { config, environment, metrics } = context
    this.#lastResort = new LastResort(environment.clock, config.timing.electionMs)
    metrics.gauge('tranca_drained', '1 while this node is drained', () => Number(this.#isDrained))
  }

  mayStand(): boolean {
    return this.#reason === undefined || this.#lastResort.mayStand()
  }

  /**
   * Clears the pause between attempts to transfer leadership when this node begins to serve as leader. An attempt in an
   * earlier term is no reason to wait.
   */
  serving(): void {
    this.#waitTicks = 0
  }

  tick(): void {
    if (this.#waitTicks > 0) {
      this.#waitTicks--
      return
    }
    const replica = this.#context.replica()
    const reason = this.#reason
    if (!replica?.isServing || reason === undefined) return
    if (replica.raft.transferee !== 0 || this.#admin.successor() === undefined) return
    this.#waitTicks = reason === 'disk' ? DISK_TRY_TICKS : TRY_TICKS
    // The result of the leadership transfer is not needed. If the transfer fails, a later tick finds this node still
    // leading and tries again.
    this.#admin.handOver(reason).catch((error: unknown) => this.#context.fail(error as Error))
  }

  /** The reason why another member should lead instead of this one, or undefined if this member may lead. */
  get #reason(): Extract<HandOverReason, 'drained' | 'witness' | 'disk'> | undefined {
    if (this.#isDrained) return 'drained'
    if (this.#context.members.isWitness(this.#context.config.id)) return 'witness'
    return this.#context.storage.status === 'full' || this.#isHung() ? 'disk' : undefined
  }

  get #isDrained(): boolean {
    return this.#context.members.isDrained(this.#context.config.id)
  }
}
