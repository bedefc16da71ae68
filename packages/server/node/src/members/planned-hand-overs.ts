import type { MemberEntry } from '../parts/address-book.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { ClusterAdmin } from './cluster-admin.ts'

/**
 * The longest delay after which a scheduled transfer of leadership is still carried out. Later, the quiet period that
 * the administrator chose may be over. A delay occurs if no member was leading, or if a clock was set forward.
 */
const LATE_MS = 600_000

/**
 * Transfers leadership at the time that an administrator has scheduled (`leader.plan`). The member that leads at that
 * time carries out the transfer.
 */
export class PlannedHandOvers implements Part {
  readonly #context: NodeContext
  readonly #admin: Pick<ClusterAdmin, 'handle'>
  #isBusy = false

  constructor(context: NodeContext, admin: Pick<ClusterAdmin, 'handle'>) {
    this.#context = context
    this.#admin = admin
  }

  tick(): void {
    const { environment, fail, members, replica } = this.#context
    if (this.#isBusy || !replica()?.isServing) return
    const wallMs = environment.clock.wallMs()
    const due = members.all().find(({ leadAtMs = 0 }) => leadAtMs > 0 && leadAtMs <= wallMs)
    if (due === undefined) return
    this.#isBusy = true
    this.#fulfill(due, wallMs - due.leadAtMs!)
      .catch((error: unknown) => fail(error as Error))
      .finally(() => {
        this.#isBusy = false
      })
  }

  async #fulfill({ id, leadBy = '', name }: MemberEntry, lateMs: number): Promise<void> {
    // Delete the scheduled transfer from the ledger before attempting it, so that it happens at most once, whichever
    // member leads afterwards.
    const isForgotten = await this.#admin.handle({ op: 'leader.plan', id, atMs: 0 }, '')
    if (!isForgotten.ok) return
    const result =
      lateMs > LATE_MS
        ? ({ ok: false, cause: 'late' } as const)
        : await this.#admin.handle({ op: 'leader.transfer', to: id }, leadBy)
    if (result.ok) return
    this.#context.logger.warn({ id, name, cause: result.cause }, 'a planned hand-over did not happen')
    this.#context.replica()?.proposeDuty({
      op: 'history.written',
      kind: 'leader.notHandedOver',
      name,
      by: leadBy,
      value: '',
      reason: result.cause,
    })
  }
}
