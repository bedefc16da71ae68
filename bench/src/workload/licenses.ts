import { Random } from '@tranca/tool'
import type { LicensesPlan } from './license-plan.ts'
import type { TaskContext } from './task-context.ts'

/** Expected refusals: the workload has more users than units, and rules that reserve some units. */
export const expectedRefusals = ['exhausted', 'reservedForOthers', 'overMax'] as const

/** The licenses of one user who is logged in. */
export class Badge {
  readonly #plan: LicensesPlan
  readonly #user: string
  readonly #host: string
  /** Functions that the user opens at each log-in: the same every time. */
  readonly #features: readonly string[]
  #grants: number[] = []
  #isRefused = false

  /** @param number the number of the user, which decides about the functions */
  constructor(plan: LicensesPlan, user: string, number: number) {
    const random = new Random(number * 0x9e37 + 1)
    const { features, secondPercent } = plan.logIn
    const first = random.weighted(features)
    this.#plan = plan
    this.#user = user
    this.#host = `ws-${String(number).padStart(4, '0')}`
    this.#features = random.chance(secondPercent / 100) ? [first, random.weighted(features)] : [first]
  }

  /** Takes a unit for each function, or shares the unit that the user already has. It does not wait. */
  async logIn(context: TaskContext): Promise<void> {
    this.#grants = []
    this.#isRefused = false
    for (const feature of this.#features) {
      if (await this.#checkOut(context, feature, 0)) continue
      this.#isRefused = feature === this.#features[0]
      break
    }
  }

  /**
   * After a refusal, the user works without a license, and tries again from time to time. Then it waits in the queue.
   */
  async askAgain(context: TaskContext): Promise<void> {
    const { againPercent, waitMs } = this.#plan.logIn
    const [feature] = this.#features
    if (!this.#isRefused || feature === undefined || !context.random.chance(againPercent / 100)) return
    this.#isRefused = !(await this.#checkOut(context, feature, waitMs))
  }

  async logOut(context: TaskContext): Promise<void> {
    const { owner } = context
    for (const grant of this.#grants) await context.ask({ op: 'license.checkin', owner, grant })
    this.#grants = []
  }

  async #checkOut(context: TaskContext, feature: string, waitMs: number): Promise<boolean> {
    const { owner, server } = context
    const { company, branch } = server
    const who = { user: this.#user, group: company, company, host: this.#host, about: { branch } }
    const how = { product: 0, units: 1, mode: 'use', waitMs, priority: 0 } as const
    const expected = waitMs === 0 ? expectedRefusals : [...expectedRefusals, 'timeout']
    const reply = await context.ask({ op: 'license.checkout', owner, feature, ...who, ...how }, expected)
    if (reply.ok) this.#grants.push(reply.value.grant)
    return reply.ok
  }
}
