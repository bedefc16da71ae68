import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { ClusterAdmin } from './cluster-admin.ts'

const LOOK_MS = 1_000
/** The time for which the preferred leader must be healthy before the first attempt to transfer leadership to it. */
const HEALTHY_MS = 60_000
/**
 * The time for which an attempt to transfer leadership to the preferred member is remembered. Each remembered attempt
 * doubles the time for which that member must be healthy, up to 64 minutes.
 */
const TRIES_KEPT_MS = 86_400_000
const DOUBLINGS_MAX = 6

type Admin = Pick<ClusterAdmin, 'suits' | 'handOver'>

/**
 * Transfers leadership to the preferred member after that member has been healthy for a while. Healthy means that it
 * could take over at each heartbeat, did not restart, and stored each committed entry within a second or two. A leader
 * that an administrator has chosen keeps leadership.
 */
export class Preference implements Part {
  readonly #context: NodeContext
  readonly #admin: Admin
  /**
   * The health tracking of the preferred leader: its id and start count (`who`), the time since which it has been
   * healthy, and the time and commit index of the last check.
   */
  #health:
    | { readonly who: string; readonly sinceMs: number; readonly lookedMs: number; readonly commit: number }
    | undefined
  #triesMs: number[] = []

  constructor(context: NodeContext, admin: Admin) {
    this.#context = context
    this.#admin = admin
  }

  /**
   * Clears the `chosen` flag of all other members when this node begins to lead. An administrator's choice of a leader
   * ends when another member leads.
   */
  serving(): void {
    const { config, members, replica } = this.#context
    this.#health = undefined
    for (const { id, chosen } of members.all())
      if (chosen && id !== config.id) replica()!.proposeDuty({ op: 'member.declared', id, chosen: false })
  }

  tick(): void {
    const { environment, fail, replica } = this.#context
    const member = this.#wanted()
    if (member === undefined) {
      this.#health = undefined
      return
    }
    const { raft } = replica()!
    const nowMs = environment.clock.nowMs()
    const who = `${member.id} ${member.starts}`
    const well = this.#health
    if (well?.who === who && nowMs - well.lookedMs < LOOK_MS) return
    const match = raft.status().progress.find(({ id }) => id === member.id)?.match ?? 0
    const sinceMs = well?.who === who && match >= well.commit ? well.sinceMs : nowMs
    this.#health = { who, sinceMs, lookedMs: nowMs, commit: raft.commit }
    this.#triesMs = this.#triesMs.filter((atMs) => nowMs - atMs < TRIES_KEPT_MS)
    if (nowMs - sinceMs < HEALTHY_MS * 2 ** Math.min(this.#triesMs.length, DOUBLINGS_MAX)) return
    this.#triesMs.push(nowMs)
    this.#health = undefined
    this.#admin.handOver('preferred', member.id).catch((error: unknown) => fail(error as Error))
  }

  /**
   * Returns the preferred member if this leader should transfer leadership to it and it could take over now. Otherwise
   * returns undefined.
   */
  #wanted() {
    const { config, members, replica } = this.#context
    const running = replica()
    if (!running?.isServing || running.raft.transferee !== 0) return undefined
    const all = members.all()
    const preferred = all.find((member) => member.preferred)
    // Ignore the preferred leader while an administrator has chosen any member as leader. If the chosen member is not
    // this one, the transfer to that member is about to begin.
    if (preferred === undefined || preferred.id === config.id || all.some(({ chosen }) => chosen))
      return undefined
    return this.#admin.suits(preferred.id) ? preferred : undefined
  }
}
