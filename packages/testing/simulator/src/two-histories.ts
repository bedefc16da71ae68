import { type Admin, connect, openAdmin, type RefusedError, SessionLostError } from '@tranca/client'
import type { Random } from '@tranca/tool'
import type { Panel } from './check/panel.ts'
import type { Cluster } from './cluster/cluster.ts'
import type { Member } from './cluster/member.ts'
import { atAnyLevel, clientOptions } from './workload/client-options.ts'
import { namespace } from './workload/namespace.ts'
import type { World } from './world/world.ts'

const away = Number.POSITIVE_INFINITY
/** Pause between two looks. */
const lookMs = 100

/**
 * The last part of some runs with three members, after all other checks. Two members come back from copies of
 * the same moment, while the third, which has more data, is away. They continue from there. After that, no
 * history is true for all members, so only one checker remains: the entries that the third member has applied
 * never change. Also, the members must report the problem.
 */
export class TwoHistories {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #panel: Panel
  readonly #random: Random
  #clients = 0

  constructor(parts: { world: World; cluster: Cluster; panel: Panel; random: Random }) {
    this.#world = parts.world
    this.#cluster = parts.cluster
    this.#panel = parts.panel
    this.#random = parts.random
  }

  /** Only where nothing else would explain what follows. */
  get isPossible(): boolean {
    const { present, leader } = this.#cluster
    return (
      present.length === 3 &&
      leader?.replica?.confState.voters.length === 3 &&
      present.every(({ isTainted, wasCopied }) => !isTainted && !wasCopied)
    )
  }

  /** Resolves when all three have said that there are two histories. */
  async play(): Promise<void> {
    const [knower, ...others] = this.#shuffled()
    this.#world.trace.say('--', `two histories: ${knower!.name} knows more`)
    const before = new Map(others.map(({ id }) => [id, this.#cluster.startsOf(id)]))
    for (const member of others) member.crash({ machine: true })
    const copies = new Map(others.map((member) => [member, member.disk.disk.files()]))
    const elections = this.#random.below(3)
    for (let i = 0; i < elections; i++) {
      await this.#until(() => this.#cluster.isWhole)
      this.#cluster.leader?.crash({ machine: false })
    }
    await this.#work(this.#random.integer(1, 30))
    // Copies of starts that no entry tells of cannot be told from the originals.
    const isOnRecord = () => [...before].every(([id, starts]) => this.#cluster.startsOf(id) > starts)
    await this.#until(() => this.#cluster.isWhole && isOnRecord() && this.#isEven())

    this.#panel.watchOnly(knower!.id)
    for (const member of [knower!, ...others]) member.crash({ machine: true })
    knower!.restartMs = away
    for (const [member, files] of copies) {
      const { disk } = member.disk
      for (const path of disk.files().keys()) disk.plant(path, undefined)
      for (const [path, bytes] of files) disk.plant(path, bytes)
    }
    await this.#workOnCopies(this.#random.integer(1, 30))
    knower!.restartMs = this.#world.schedule.nowMs
    const admin = openAdmin(this.#cluster.clientAddresses, this.#clientOptions())
    for (const member of [knower!, ...others]) await this.#complains(admin, member)
    await this.#workOnCopies(1)
    await admin.close()
  }

  /** The majority ends all sessions once, when a client or the third member tells it of the lost entries. */
  async #workOnCopies(count: number): Promise<void> {
    await this.#work(count).catch((error: unknown) => {
      if (error instanceof SessionLostError || (error as RefusedError).code === 'sessionUnknown')
        return this.#work(count)
      throw error
    })
  }

  async #complains(admin: Admin, member: Member): Promise<void> {
    for (;;) {
      const health = await admin.ask(member.address.client, 'health').then(
        (answer) => answer.health,
        () => undefined,
      )
      const codes = ['fork', 'forkReported', 'lostEntries', 'acceptsNothing']
      if (health?.ok === false && health.problems?.some(({ code }) => codes.includes(code))) {
        this.#world.trace.say(member.name, `says: ${health.reasons.join('; ')}`)
        return
      }
      await this.#pause()
    }
  }

  /** New entries, answered to a client. */
  async #work(count: number): Promise<void> {
    const session = await connect({
      addresses: this.#cluster.clientAddresses,
      namespace,
      ...this.#clientOptions(),
    })
    const owner = session.owner('historian')
    for (let i = 0; i < count; i++)
      await (await owner.lock(`page-${i}`, { waitMs: 1_000, ...atAnyLevel })).release()
    await session.close()
  }

  #clientOptions() {
    return clientOptions(this.#world, this.#world.addHost(`historian-${++this.#clients}`), this.#random)
  }

  #isEven(): boolean {
    const [first, ...others] = this.#cluster.present
    return others.every(({ replica }) => replica?.applied === first!.replica?.applied)
  }

  #shuffled(): Member[] {
    const left = [...this.#cluster.present]
    const knower = this.#random.pick(left)
    return [knower, ...left.filter((member) => member !== knower)]
  }

  async #until(isDone: () => boolean): Promise<void> {
    while (!isDone()) await this.#pause()
  }

  #pause(): Promise<void> {
    const { schedule } = this.#world
    return new Promise((resolve) => schedule.at(schedule.nowMs + lookMs, resolve))
  }
}
