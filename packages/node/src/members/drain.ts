import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { ClusterAdmin } from './cluster-admin.ts'
import type { HandOverReason } from './hand-overs.ts'
import { LastResort } from './last-resort.ts'

/** Heartbeats from one try to the next: writes wait during a try, and it may fail. */
const TRY_TICKS = 100
/** The disks of all members may be full, and none takes over: then they serve as long as they can. */
const DISK_TRY_TICKS = 3_000

/**
 * A member that is drained, a witness, or whose disk is full or hangs, does not stand for election while another member can
 * win. It may still lead: no other member could take over when it was drained, it won before it knew, or the disk became full since. Then it
 * serves, and gives leadership away as soon as another member can take it (O21).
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

  /** A try of an earlier term is no reason to wait. */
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
    // Its answer is of no use: a try that failed is seen by the next tick that may try.
    this.#admin.handOver(reason).catch((error: unknown) => this.#context.fail(error as Error))
  }

  /** Why another member should lead; undefined: this one may. */
  get #reason(): Extract<HandOverReason, 'drained' | 'witness' | 'disk'> | undefined {
    if (this.#isDrained) return 'drained'
    if (this.#context.members.isWitness(this.#context.config.id)) return 'witness'
    return this.#context.storage.status === 'full' || this.#isHung() ? 'disk' : undefined
  }

  get #isDrained(): boolean {
    return this.#context.members.isDrained(this.#context.config.id)
  }
}
