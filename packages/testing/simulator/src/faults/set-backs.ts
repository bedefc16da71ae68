import { openSession, RefusedError, type Session, SessionLostError } from '@tranca/client'
import type { Random } from '@tranca/tool'
import { AcrossRestores, type Issued } from '../check/across-restores.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { lastingComplaints } from '../cluster/health.ts'
import type { Member } from '../cluster/member.ts'
import { filesOf, rebuild } from '../cluster/rebuild.ts'
import { atAnyLevel, clientOptions } from '../workload/client-options.ts'
import { namespace } from '../workload/namespace.ts'
import { gapless } from '../workload/numbering.ts'
import { finish, pass, reach } from '../world/reach.ts'
import type { World } from '../world/world.ts'

/**
 * Who comes back from an old copy, and who remembers more.
 *
 * - `lostRoom`: a majority, after it has served for a while without the others. All start together, and no client remembers anything.
 * - `lateMember`: a majority, while the other members are off. They return later, and no client remembers anything.
 * - `all`: all members. The clients keep running.
 * - `allRanPast`: all members. New clients work until the log is longer than before, and then the old clients return.
 * - `twice`: as `all`, and then the same copies come back a second time.
 * - `minority`: too few members to lose anything. Nothing may be held.
 * - `powerCut`: nobody, but all lose their power. Nothing may be held.
 */
export const setBackFaults = [
  'lostRoom',
  'lateMember',
  'all',
  'allRanPast',
  'twice',
  'minority',
  'powerCut',
] as const

export type SetBackFault = (typeof setBackFaults)[number]

const away = Number.POSITIVE_INFINITY
const DAY_MS = 86_400_000
/** A leader has written down how far each member has come after this many heartbeats. */
const RECORDED_HEARTBEATS = 450
/** Members have greeted each other after this time, and the leader has acted on it. */
const metMs = 10_000

/**
 * Plays the fault with copies of a cluster of three or more members that is at rest. Answers what is wrong.
 *
 * @param cutMs how long the members that were not set back cannot reach one of the copies, after all have started
 */
export async function setBackAndGoOn(
  from: { world: World; cluster: Cluster },
  fault: SetBackFault,
  random: Random,
  cutMs = 0,
): Promise<string | undefined> {
  from.world.trace.say('--', `set back: ${fault}`)
  const files = new Map(from.cluster.present.map((member) => [member.id, filesOf(member)]))
  const { world, cluster } = rebuild(from, files, random)
  try {
    await pass(world, from.world.schedule.nowMs)
    await new SetBacks(world, cluster, random).play(fault, cutMs)
  } catch (error) {
    world.complain('set back', (error as Error).message)
  }
  return world.violation && `${fault}: ${world.violation.reason}`
}

/** One process of the ERP. It keeps its session, and opens another one when that is lost. */
class ErpServer {
  readonly #open: () => Session
  #session: Session | undefined

  constructor(world: World, cluster: Cluster) {
    const options = clientOptions(world, world.addHost('erp'))
    this.#open = () => openSession({ addresses: cluster.clientAddresses, namespace, ...options })
  }

  async work<T>(step: (session: Session) => Promise<T>): Promise<T> {
    this.#session ??= this.#open()
    try {
      return await step(this.#session)
    } catch (error) {
      if (!(error instanceof SessionLostError) && (error as RefusedError).code !== 'sessionUnknown')
        throw error
      this.#session = this.#open()
      return step(this.#session)
    }
  }

  /** The process runs on without a connection. */
  async rest(): Promise<void> {
    await this.#session?.close()
    this.#session = undefined
  }
}

class SetBacks {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #checker: AcrossRestores
  /** How often the administrator had to enter the ERP's numbers. */
  #corrections = 0
  #documents = 0

  constructor(world: World, cluster: Cluster, random: Random) {
    this.#world = world
    this.#cluster = cluster
    this.#random = random
    this.#checker = new AcrossRestores((reason) => world.complain('across set-backs', reason))
  }

  async play(fault: SetBackFault, cutMs: number): Promise<void> {
    const { members } = this.#cluster
    this.#cluster.keepUp()
    await this.#whenWhole()
    // A copy from before the key of the marks cannot verify one.
    await this.#until(
      'the cluster gives marks',
      () => this.#cluster.leader?.replica?.ledger.recovery.markKey !== undefined,
    )
    const [first, second, sleeper] = [this.#server(), this.#server(), this.#server()]
    await this.#work(first)
    const victims = this.#victims(fault)
    const copies = new Map(victims.map((member) => [member, filesOf(member)]))
    await this.#serveOn([first, second, sleeper])
    await this.#rest([sleeper])
    const others = members.filter((member) => !copies.has(member))
    if (fault === 'lostRoom') await this.#serveWithout(others, first)
    const hasWitnesses = fault !== 'lostRoom' && fault !== 'lateMember'
    if (!hasWitnesses || fault === 'allRanPast' || this.#random.chance(0.3)) await this.#rest([first, second])
    await this.#until(
      'all have the same',
      () => new Set(members.filter(({ isUp }) => isUp).map(({ replica }) => replica?.applied)).size === 1,
    )
    const lostIndex = this.#cluster.leader!.replica!.applied

    const off = fault === 'minority' ? [] : others
    await this.#setBack(copies, off)
    if (fault === 'lateMember') await this.#runPast(this.#random.pick([0, lostIndex]))
    if (fault === 'allRanPast') await this.#runPast(lostIndex)
    this.#start(off)
    if (cutMs > 0) await this.#cut(victims[0]!, others, cutMs)
    if (!hasWitnesses) await this.#whenMet()
    const servers = hasWitnesses ? [first, second] : [this.#server()]
    for (const server of servers) await this.#work(server)
    if (fault === 'twice') {
      await this.#setBack(copies, [])
      for (const server of servers) await this.#work(server)
    }

    // Whoever reports the same loss later changes nothing.
    await this.#work(sleeper)
    this.#cluster.leader?.crash({ machine: false })
    await this.#work(first)
    const expected = { minority: 0, powerCut: 0, twice: 2 }[fault as string] ?? 1
    if (this.#corrections !== expected) {
      throw new Error(`the numbers had to be corrected ${this.#corrections} times, expected ${expected}`)
    }
    // A member with another history takes nothing from the leader until it is repaired.
    if (!hasWitnesses) for (const member of others) await this.#repair(member)
    const complaints = await lastingComplaints(this.#world, this.#cluster)
    if (complaints.length > 0) throw new Error(`not well in the end: ${complaints.join('; ')}`)
  }

  #victims(fault: SetBackFault): Member[] {
    const { members } = this.#cluster
    const majority = Math.floor(members.length / 2) + 1
    const counts = {
      lostRoom: majority,
      lateMember: majority,
      minority: members.length - majority,
      powerCut: 0,
    }
    const first = this.#random.below(members.length)
    const count = counts[fault as keyof typeof counts] ?? members.length
    return [...members, ...members].slice(first, first + count)
  }

  /** The time that will be lost: a few documents, or a day with restarts and elections. */
  async #serveOn(servers: readonly ErpServer[]): Promise<void> {
    const isDay = this.#random.chance(0.5)
    if (isDay) for (const { host } of this.#cluster.members) host.jump(DAY_MS)
    for (let left = isDay ? this.#random.integer(1, 4) : 0; left > 0; left--) {
      this.#cluster.leader?.crash({ machine: false })
      await this.#whenWhole()
      await this.#work(this.#random.pick(servers))
    }
    for (const server of servers) await this.#work(server)
  }

  /** Members learn from the log how far the others have come, so those that are cut off need some time before that. */
  async #serveWithout(members: readonly Member[], server: ErpServer): Promise<void> {
    await pass(this.#world, RECORDED_HEARTBEATS * this.#cluster.settings.timing.heartbeatMs)
    for (const member of members) {
      member.crash({ machine: true })
      member.restartMs = away
    }
    await this.#work(server)
  }

  async #setBack(
    copies: ReadonlyMap<Member, ReturnType<typeof filesOf>>,
    off: readonly Member[],
  ): Promise<void> {
    for (const member of [...copies.keys(), ...off]) {
      member.crash({ machine: true })
      member.restartMs = away
    }
    for (const [{ disk }, files] of copies) {
      for (const path of disk.disk.files().keys()) disk.disk.plant(path, undefined)
      for (const [path, bytes] of files) disk.disk.plant(path, Buffer.from(bytes))
    }
    // Sessions survive the shorter pause, and are lost in the longer one.
    await pass(this.#world, this.#random.pick([2_000, 40_000]))
    this.#start([...copies.keys()])
  }

  /** Nobody who is there can know of the loss, so nothing is promised to this client. It takes no number. */
  async #runPast(index: number): Promise<void> {
    const stranger = this.#server()
    do {
      const step = stranger.work(async (session) =>
        (await session.owner('erp').lock('other', { waitMs: 0, ...atAnyLevel })).release(),
      )
      await finish(this.#world, 'the work of a new client', step)
    } while ((this.#cluster.leader?.replica?.applied ?? 0) <= index)
    await this.#rest([stranger])
  }

  async #work(server: ErpServer): Promise<void> {
    for (let left = this.#random.integer(1, 4); left > 0; left--) {
      const issued = await finish(
        this.#world,
        'a document',
        server.work((session) => this.#document(session)),
      )
      this.#checker.issuedInOpenSession(issued)
    }
  }

  /** The administrator corrects the numbers when the cluster asks for it, and only then. */
  async #document(session: Session): Promise<Issued> {
    const owner = session.owner('erp')
    const lock = await owner.lock(`document-${++this.#documents}`, { waitMs: 0, ...atAnyLevel })
    const sequence = owner.sequence('set-back', { spec: gapless })
    const number = await sequence.reserve().catch(async (error: unknown) => {
      if (!(error instanceof RefusedError) || error.code !== 'sequenceHeld') throw error
      this.#corrections++
      await sequence.set(String(this.#checker.largest).padStart(gapless.width, '0'), 'largest in the ERP')
      return sequence.reserve()
    })
    await number.confirm()
    await lock.release()
    return { token: lock.token, session: session.id, reservation: number.id, number: Number(number.value) }
  }

  #server(): ErpServer {
    return new ErpServer(this.#world, this.#cluster)
  }

  async #rest(servers: readonly ErpServer[]): Promise<void> {
    for (const server of servers) await finish(this.#world, 'the end of a session', server.rest())
  }

  async #repair(member: Member): Promise<void> {
    member.crash({ machine: false })
    member.restartMs = away
    await finish(this.#world, `the repair of ${member.name}`, member.repair())
    this.#start([member])
    await this.#until(`${member.name} starts`, () => member.isUp)
  }

  #start(members: readonly Member[]): void {
    for (const member of members) member.restartMs = this.#world.schedule.nowMs + this.#random.between(0, 200)
  }

  async #cut({ host }: Member, others: readonly Member[], ms: number): Promise<void> {
    const { network } = this.#world
    for (const other of others) {
      network.shut(host, other.host)
      network.shut(other.host, host)
    }
    await pass(this.#world, ms)
    network.heal()
  }

  async #whenMet(): Promise<void> {
    const { members } = this.#cluster
    await this.#until(
      'the members serve',
      () => members.every(({ isUp }) => isUp) && this.#cluster.leader !== undefined,
    )
    await pass(this.#world, metMs)
  }

  #whenWhole(): Promise<void> {
    return this.#until('all vote', () => this.#cluster.isWhole)
  }

  async #until(what: string, isDone: () => boolean): Promise<void> {
    if (!(await reach(this.#world, isDone))) throw new Error(`waited in vain until ${what}`)
  }
}
