import { connect, RefusedError, type Session } from '@tranca/client'
import { planRestore, readNodeDirectory, restoreNode } from '@tranca/node'
import type { Random } from '@tranca/tool'
import { AcrossRestores, type Issued } from '../check/across-restores.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { lastingComplaints } from '../cluster/health.ts'
import type { Member } from '../cluster/member.ts'
import { type Files, filesOf, rebuild } from '../cluster/rebuild.ts'
import { atAnyLevel, clientOptions } from '../workload/client-options.ts'
import { namespace } from '../workload/namespace.ts'
import { gapless } from '../workload/numbering.ts'
import { finish, pass, reach } from '../world/reach.ts'
import type { World } from '../world/world.ts'

/**
 * What follows the loss of a majority and a restore.
 *
 * - `powerCut`: the lost members return and are shut out. Then all lose their power, and the old ones start first.
 * - `oldMajority`: the lost members return while the restored cluster is off, and serve until they meet it.
 * - `secondRestore`: the restored cluster is lost too, and another machine restores the same backup.
 */
export const restoreFaults = ['powerCut', 'oldMajority', 'secondRestore'] as const

export type RestoreFault = (typeof restoreFaults)[number]

const away = Number.POSITIVE_INFINITY
/** Members that can elect a leader have done so after this time. */
const electedMs = 5_000
/** A leader commits a hold within this time after it has heard of the old members. */
const heldMs = 1_000

/** Plays the fault with copies of a cluster of three or more members that is at rest. Answers what is wrong. */
export async function restoreAndFail(
  from: { world: World; cluster: Cluster },
  fault: RestoreFault,
  random: Random,
): Promise<string | undefined> {
  from.world.trace.say('--', `a restore, then ${fault}`)
  const files = new Map(from.cluster.present.map((member) => [member.id, filesOf(member)]))
  const { world, cluster } = rebuild(from, files, random)
  try {
    await pass(world, from.world.schedule.nowMs)
    await new Restores(world, cluster, random).play(fault)
  } catch (error) {
    world.complain('restore', (error as Error).message)
  }
  return world.violation && `${fault}: ${world.violation.reason}`
}

class Restores {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #checker: AcrossRestores
  /** The machine that restores, and the other ones. */
  readonly #survivor: Member
  readonly #lost: Member[]
  readonly #backup: Files
  /** How often the administrator had to enter the ERP's numbers. */
  #corrections = 0

  constructor(world: World, cluster: Cluster, random: Random) {
    this.#world = world
    this.#cluster = cluster
    this.#random = random
    this.#checker = new AcrossRestores((reason) => world.complain('across restores', reason))
    this.#survivor = random.pick(cluster.members)
    this.#lost = cluster.members.filter((member) => member !== this.#survivor)
    this.#backup = filesOf(this.#survivor)
  }

  async play(fault: RestoreFault): Promise<void> {
    const { members } = this.#cluster
    this.#cluster.keepUp()
    await this.#until('the cluster serves', () => this.#cluster.isWhole)
    await this.#work()
    await this.#cutPower(members)
    await this.#restore(this.#survivor, fault === 'secondRestore' || this.#random.chance(0.5))
    await this.#work()
    if (fault === 'powerCut') await this.#powerCut()
    else if (fault === 'oldMajority') await this.#oldMajority()
    else await this.#secondRestore()
    await this.#work()
    for (const member of members) if (member.status === 'off') await this.#repair(member)
    await this.#until('all vote again', () => this.#cluster.isWhole)
    const corrections = this.#corrections
    await this.#work()
    if (this.#corrections > corrections)
      throw new Error('sequences are held, though no old member has served')
    const complaints = await lastingComplaints(this.#world, this.#cluster)
    if (complaints.length > 0) throw new Error(`not well after the repairs: ${complaints.join('; ')}`)
  }

  async #powerCut(): Promise<void> {
    const corrections = this.#corrections
    // One after the other: together they might serve for a moment.
    for (const member of this.#lost) {
      this.#start([member])
      await this.#until(`${member.name} is shut out`, () => member.isShutOut)
    }
    await this.#cutPower(this.#cluster.members)
    this.#start(this.#lost)
    await pass(this.#world, electedMs)
    if (this.#cluster.leader !== undefined) await this.#work()
    this.#start([this.#survivor])
    await this.#work()
    if (this.#corrections > corrections)
      throw new Error('sequences are held, though no old member has served')
  }

  async #oldMajority(): Promise<void> {
    const old = [...this.#lost]
    const renewed = old.splice(Math.floor(this.#cluster.members.length / 2) + 1)
    for (const member of renewed) await this.#repair(member)
    await this.#until('the repaired members vote', () => renewed.every((one) => this.#cluster.hasVote(one)))
    await this.#cutPower([this.#survivor, ...renewed])
    if (this.#random.chance(0.3)) for (const { host } of old) host.jump(-3_600_000)
    this.#start(old)
    await this.#until('the old members serve', () => this.#cluster.leader !== undefined)
    const { largest } = this.#checker
    while (this.#checker.largest <= largest) this.#checker.issuedUnseen(await this.#document())
    // A member without a leader may be the only one that meets them, and lose its power afterwards.
    const [first = this.#survivor] = renewed
    this.#start([first])
    await this.#until('the old members stop', () => old.every(({ isShutOut }) => isShutOut))
    if (this.#random.chance(0.5)) await this.#cutPower([first])
    this.#start([this.#survivor, ...renewed])
    await this.#until('the restored cluster serves', () => this.#cluster.leader !== undefined)
    await pass(this.#world, heldMs)
  }

  async #secondRestore(): Promise<void> {
    await this.#cutPower([this.#survivor])
    await this.#restore(this.#random.pick(this.#cluster.members), true)
  }

  /** From the backup, or from the directory of this machine. */
  async #restore(member: Member, isFromBackup: boolean): Promise<void> {
    const { disk, stores, limits } = member.storageOptions()
    const config = member.config()
    if (isFromBackup) for (const [path, bytes] of this.#backup) disk.plant(`backup/${path}`, bytes)
    member.host.isPowered = true
    const options = {
      config,
      from: [isFromBackup ? `backup/${config.data}` : config.data],
      environment: this.#world.nodeEnvironment(member.host),
      read: (path: string) => readNodeDirectory(path, disk, stores),
      storage: { disk, stores, limits, directoryId: `restored at ${this.#world.schedule.nowMs}` },
    }
    const restore = planRestore(options).then((plan) =>
      restoreNode(plan, { ...options, by: 'administrator' }),
    )
    const { incarnation } = await finish(this.#world, 'the restore', restore)
    this.#world.trace.say(member.name, `is restored as incarnation ${incarnation}`)
    this.#checker.restored(incarnation)
    this.#start([member])
  }

  async #repair(member: Member): Promise<void> {
    await finish(this.#world, `the repair of ${member.name}`, member.repair())
    this.#start([member])
  }

  async #work(): Promise<void> {
    for (let left = this.#random.integer(1, 4); left > 0; left--) this.#checker.issued(await this.#document())
  }

  /** The ERP takes a lock and a number, at whichever member serves. */
  #document(): Promise<Issued> {
    const work = async () => {
      const options = clientOptions(this.#world, this.#world.addHost('erp'))
      const session = await connect({ addresses: this.#cluster.clientAddresses, namespace, ...options })
      const lock = await session.owner('erp').lock('document', { waitMs: 1_000, ...atAnyLevel })
      const number = await this.#reserve(session)
      await number.confirm()
      const issued = { token: lock.token, session: session.id, reservation: number.id }
      await session.close()
      return { ...issued, number: Number(number.value) }
    }
    return finish(this.#world, 'a document', work())
  }

  /** The administrator corrects the numbers when the cluster asks for it, and only then. */
  async #reserve(session: Session) {
    const sequence = session.owner('erp').sequence('documents', { spec: gapless })
    try {
      return await sequence.reserve()
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'sequenceHeld') throw error
      this.#corrections++
      await sequence.set(String(this.#checker.largest).padStart(gapless.width, '0'), 'largest in the ERP')
      return sequence.reserve()
    }
  }

  /** They stay off until they are started. */
  async #cutPower(members: readonly Member[]): Promise<void> {
    for (const member of members) {
      member.crash({ machine: true })
      member.restartMs = away
    }
    await pass(this.#world, this.#random.between(2_000, 6_000))
  }

  #start(members: readonly Member[]): void {
    for (const member of members) member.restartMs = this.#world.schedule.nowMs + this.#random.between(0, 200)
  }

  async #until(what: string, isDone: () => boolean): Promise<void> {
    if (!(await reach(this.#world, isDone))) throw new Error(`waited in vain until ${what}`)
  }
}
