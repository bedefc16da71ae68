import { featureLevel } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import { OneOwner } from './check/one-owner.ts'
import { Order } from './check/order.ts'
import { Overdue } from './check/overdue.ts'
import { Panel } from './check/panel.ts'
import { addressOf, Cluster } from './cluster/cluster.ts'
import type { Member } from './cluster/member.ts'
import { bringBackCopies } from './copies.ts'
import { addressFaults } from './faults/address.ts'
import { loseClient } from './faults/clients.ts'
import type { Stage } from './faults/fault.ts'
import { killFounders } from './faults/founders.ts'
import { hardlockFaults } from './faults/hardlocks.ts'
import { liar } from './faults/liar.ts'
import { faults, Nemesis } from './faults/nemesis.ts'
import { silentCut } from './faults/network.ts'
import { restoreAndFail, restoreFaults } from './faults/restores.ts'
import { setBackAndGoOn, setBackFaults } from './faults/set-backs.ts'
import { Calls } from './history/calls.ts'
import { compareRows, lastWord, sequencesOf, settleDoubts } from './rest.ts'
import { TwoHistories } from './two-histories.ts'
import { Application } from './workload/application.ts'
import { namespace } from './workload/namespace.ts'
import { Operator } from './workload/operator.ts'
import { Traveler } from './workload/traveler.ts'
import { consumerKeys, product, unitsInForce } from './workload/vendor.ts'
import { Watcher } from './workload/watcher.ts'
import { Dongles } from './world/dongles.ts'
import { SharedAddress } from './world/shared-address.ts'
import { World } from './world/world.ts'

export interface RunOptions {
  readonly seed: number
  /** Gets a line for all that happens. */
  readonly trace?: (line: string) => void
}

export interface RunVerdict {
  readonly seed: number
  /** Undefined: all was well. */
  readonly failure: string | undefined
  /** The same seed of the same code has the same. */
  readonly hash: string
  /** What was at work, in words. */
  readonly scene: string
  readonly events: number
  readonly entries: number
  /** Pieces of work that clients finished. */
  readonly actions: number
  /** Objects of which nobody found out in time whether what clients saw of them can be. */
  readonly undecided: number
  readonly virtualMs: number
}

/** After everything is whole again, all must have come to rest within so much time. */
const healMs = 60_000
/** After a silent cut somebody leads again within so much time: some election time-outs, however long the cut was. */
const leaderMs = 5_000
/** A dongle that is plugged in again leads within so much time: it is seen, tried, shown, and handed over to. */
const provedMs = 20_000
/** The leader has the virtual address within so much time: a lifetime, and the probes. */
const addressedMs = 10_000
/** Who has not caught up by then, is not going to. */
const evenMs = 10_000
/** Clocks of machines with a virtual address differ no more than the product allows. */
const steadyRate = 0.1
/** What some shares of chance begin with: other streams stay as they are. */
const watchersShare = 2 ** 40
const travelersShare = 2 ** 41
const foundersShare = 2 ** 42
const copiesShare = 2 ** 43
const historiesShare = 2 ** 44
const silenceShare = 2 ** 45
const liesShare = 2 ** 46
const donglesShare = 2 ** 47
const addressShare = 2 ** 48
const remotesShare = 2 ** 49
const clientsShare = 2 ** 50
const restoresShare = 2 ** 39
const setBacksShare = 2 ** 38
/** A run that goes on for so many events turns in a circle. */
const eventsMax = 2_000_000

/** One seed: a cluster and its clients in trouble, then healed, and the results of the checkers. */
export async function runSeed({ seed, trace }: RunOptions): Promise<RunVerdict> {
  const random = new Random(seed)
  const world = new World(random.fork(), drawWeather(random), trace)
  const { schedule } = world
  const keyed = new Random(seed + donglesShare)
  const size = random.pick([1, 3, 3, 3, 3, 5])
  const dongles = keyed.chance(0.4) ? donglesFor(size, keyed, () => schedule.nowMs) : undefined
  const addressed = new Random(seed + addressShare)
  const sharedAddress = addressed.chance(0.5)
    ? new SharedAddress({ schedule, network: world.network, random: addressed.fork() })
    : undefined
  const oneOwner = new OneOwner((reason) => world.complain('one owner', reason))
  const overdue = new Overdue(
    (reason) => world.complain('overdue', reason),
    () => schedule.nowMs,
  )
  const panel = new Panel({
    hardlocks: dongles,
    complain: (checker, reason) => world.complain(checker, reason),
    note: (number) => schedule.note(number),
    contract: unitsInForce,
    consumers: consumerKeys,
    named: product.named,
    more: [overdue],
  })
  const calls = new Calls(() => schedule.nowMs)
  const order = new Order((reason) => world.complain('order', reason))
  const cluster = new Cluster(
    world,
    panel,
    {
      founders: Array.from({ length: size }, (_, at) => addressOf(at + 1)),
      timing: { heartbeatMs: 50, electionMs: 500 },
      checkpoint: {
        entries: random.pick([8, 25, 60, 200]),
        size: 1 << 20,
        keepSize: random.pick([0, 2_000, 30_000]),
      },
      segmentSize: random.pick([32, 128]) * 1024,
      featureLevel: random.pick([featureLevel, featureLevel - 1]),
    },
    { latencyMs: [0.05, random.pick([0.3, 3])] },
    { dongles, sharedAddress },
  )
  if (random.chance(0.8))
    for (const { host } of cluster.members) {
      const rate = random.between(0.96, 1.04)
      host.setRate(sharedAddress ? 1 + (rate - 1) * steadyRate : rate)
    }
  if (sharedAddress) world.network.whereIs = (address) => placeOf(address, sharedAddress, cluster)
  const applications = Array.from(
    { length: random.integer(2, 3) },
    (_, at) =>
      new Application({
        world,
        seen: panel.seen,
        calls,
        name: `c${at + 1}`,
        // One of them knows only the address that moves.
        addresses: () => (sharedAddress && at === 0 ? [sharedAddress.client] : cluster.clientAddresses),
        users: random.integer(1, 3),
      }),
  )
  const remote = new Random(seed + remotesShare)
  if (remote.chance(0.5)) {
    const addresses = () => cluster.clientAddresses
    applications.push(
      new Application({ world, seen: panel.seen, calls, name: 'h1', addresses, users: 2, remote }),
    )
  }
  const operator = new Operator({ world, cluster, calls })
  const watcher = new Watcher({
    world,
    watched: panel.watched,
    random: new Random(seed + watchersShare),
    addresses: () => cluster.clientAddresses,
  })
  const traveler = new Traveler({
    world,
    seen: panel.seen,
    random: new Random(seed + travelersShare),
    addresses: () => cluster.clientAddresses,
  })
  /** The last act left two histories behind. */
  let isTorn = false
  const nemesis = new Nemesis(random.fork(), faults)
  const thief = new Nemesis(keyed, dongles ? hardlockFaults : [])
  const mover = new Nemesis(addressed, sharedAddress ? addressFaults : [])
  const stage: Stage = { world, cluster, applications, random: random.fork() }
  const troubleMs = random.between(3_000, 12_000)
  const scene = `${size} nodes${dongles ? ` (${dongles.all.length} with dongles)` : ''}${sharedAddress ? ' with an address' : ''}, ${applications.length} clients, ${Math.round(troubleMs)} ms of: ${[nemesis.kinds, thief.kinds, mover.kinds].filter(Boolean).join(', ') || 'nothing'}`
  world.trace.say('--', scene)

  const rejected = (error: unknown) => world.complain('unhandled', (error as Error).stack ?? String(error))
  process.on('unhandledRejection', rejected)
  const isBroken = () => {
    if (schedule.count > eventsMax) world.complain('rest', `${eventsMax} events, and no end`)
    if (sharedAddress) oneOwner.look(sharedAddress.owners.map(({ name }) => name))
    return world.violation !== undefined
  }
  const until = async (untilMs: number, isDone: () => boolean): Promise<boolean> => {
    let done = false
    await schedule.run(() => {
      done = isDone()
      return done || isBroken() || schedule.nowMs > untilMs
    })
    return done
  }
  try {
    cluster.keepUp()
    for (const application of applications) application.start()
    operator.start()
    watcher.start()
    traveler.start()
    killFounders(stage, new Random(seed + foundersShare))
    liar(stage, new Random(seed + liesShare))
    loseClient(stage, new Random(seed + clientsShare))
    nemesis.begin(stage)
    thief.begin({ ...stage, random: keyed })
    mover.begin({ ...stage, random: addressed })
    await until(troubleMs, () => false)
    nemesis.end()
    thief.end()
    mover.end()
    const silence = new Random(seed + silenceShare)
    const wasSilent = !isBroken() && size > 1 && silence.chance(0.2)
    if (wasSilent) {
      const endMs = schedule.nowMs + silentCut(stage, silence)
      await until(endMs, () => false)
    }
    if (!isBroken()) {
      world.trace.say('--', 'everything is healed')
      heal(stage)
      overdue.healed()
      operator.rest()
      watcher.rest()
      traveler.rest()
      if (wasSilent) await leadAgain()
      await comeToRest()
    }
  } finally {
    process.off('unhandledRejection', rejected)
  }
  if (!isBroken()) order.judge(calls)
  const restores = new Random(seed + restoresShare)
  // A restored member without a dongle would refuse the work.
  if (!isBroken() && !isTorn && !dongles && cluster.present.length >= 3 && restores.chance(0.3)) {
    const trouble = await restoreAndFail({ world, cluster }, restores.pick(restoreFaults), restores)
    if (trouble !== undefined) world.complain('restores', trouble)
  }
  const setBacks = new Random(seed + setBacksShare)
  if (!isBroken() && !isTorn && !dongles && cluster.present.length >= 3 && setBacks.chance(0.15)) {
    const trouble = await setBackAndGoOn({ world, cluster }, setBacks.pick(setBackFaults), setBacks)
    if (trouble !== undefined) world.complain('set back', trouble)
  }
  const chance = new Random(seed + copiesShare)
  // Of two histories one stays out: there is no cluster of which every member comes back.
  if (!isBroken() && !isTorn && size > 1 && chance.chance(0.15)) {
    const trouble = await bringBackCopies(world, cluster, chance)
    if (trouble !== undefined && !isBroken()) world.complain('copies', trouble)
  }
  return verdict()

  async function leadAgain(): Promise<void> {
    const isLed = () => cluster.present.some((member) => member.isServing)
    if (!(await until(schedule.nowMs + leaderMs, isLed)) && !isBroken())
      world.complain('rest', `nobody leads ${leaderMs} ms after a silent cut: ${stateOf()}`)
  }

  async function comeToRest(): Promise<void> {
    const endMs = schedule.nowMs + healMs
    const pending = () => [
      ...[operator.pending, traveler.pending, watcher.pending].filter((one) => one !== undefined),
      ...applications.flatMap((one) => [...one.pending.values()]),
    ]
    if (!(await until(endMs, () => operator.hasLicensed && pending().length === 0))) {
      if (!isBroken())
        world.complain('rest', `without an answer: ${pending().slice(0, 3).join('; ')}; ${stateOf()}`)
      return
    }
    // Somebody who holds a dongle leads, though others may have looked after the cluster until now.
    const isProved = () => {
      const { dongles, leader } = cluster
      if (leader?.replica === undefined) return false
      const { isMissing, isUnproved } = leader.replica.ledger.hardlocks
      return !isMissing && (dongles === undefined || (dongles.serves(leader.id) && !isUnproved))
    }
    if (!(await until(schedule.nowMs + provedMs, isProved))) {
      if (!isBroken()) world.complain('rest', `led without a hardlock ${provedMs} ms later: ${stateOf()}`)
      return
    }
    const isAddressed = () => sharedAddress === undefined || sharedAddress.owners[0] === cluster.leader?.host
    if (!(await until(schedule.nowMs + addressedMs, isAddressed))) {
      const where = sharedAddress?.owners[0]?.name ?? 'nobody'
      if (!isBroken())
        world.complain('rest', `${where} has the address ${addressedMs} ms later: ${stateOf()}`)
      return
    }
    let isOver = false
    lastWord(world, cluster).then(
      () => {
        isOver = true
      },
      (error: unknown) =>
        world.complain('rest', `new work failed: ${(error as Error).message}; ${stateOf()}`),
    )
    if (!(await until(endMs, () => isOver))) {
      if (!isBroken()) world.complain('rest', `new work has no answer; ${stateOf()}`)
      return
    }
    const isQuiet = () => watcher.pending === undefined && isEven()
    if (!(await until(schedule.nowMs + evenMs, isQuiet)) && !isBroken()) {
      settleDoubts(world, cluster).catch(rejected)
    }
    if (!(await until(Math.max(endMs, schedule.nowMs + healMs), isQuiet))) {
      const what = watcher.pending === undefined ? 'the members are not equally far' : watcher.pending
      if (!isBroken()) world.complain('rest', `${what}: ${stateOf()}`)
      return
    }
    const ledger = compareRows(world, cluster)
    overdue.sessions(ledger.sessions.liveSessions(), calls)
    for (const sequence of sequencesOf(ledger)) {
      panel.numbers.matches(namespace, sequence)
      overdue.numbers(sequence, calls)
    }
    await lastAct()
  }

  async function lastAct(): Promise<void> {
    const own = new Random(seed + historiesShare)
    const histories = new TwoHistories({ world, cluster, panel, random: own })
    if (isBroken() || !histories.isPossible || !own.chance(0.25)) return
    isTorn = true
    let isOver = false
    histories.play().then(
      () => {
        isOver = true
      },
      (error: unknown) => world.complain('two histories', (error as Error).stack ?? String(error)),
    )
    if (!(await until(schedule.nowMs + 2 * healMs, () => isOver)) && !isBroken()) {
      world.complain('two histories', `somebody is silent: ${stateOf()}`)
    }
  }

  function isEven(): boolean {
    const { present } = cluster
    const applied = present[0]?.replica?.applied ?? 0
    const leaders = present.filter((member) => member.isServing)
    return (
      leaders.length === 1 &&
      hasAllMembers(leaders[0]!) &&
      isWhereItSays(leaders[0]!) &&
      present.every((member) => member.isUp && member.replica?.applied === applied) &&
      applied === panel.agreement.last
    )
  }

  /** Those who are meant to, and no others, belong to it and have a vote. */
  function hasAllMembers({ replica }: Member): boolean {
    const { voters, learners } = replica!.confState
    const wanted = cluster.present.map(({ id }) => id)
    return (
      learners.length === 0 && voters.length === wanted.length && wanted.every((id) => voters.includes(id))
    )
  }

  /** The ledger has all members where they are, and nobody else. */
  function isWhereItSays({ replica }: Member): boolean {
    const written = replica!.ledger.members()
    return cluster.present.every(({ id, address }) =>
      written.some((one) => one.id === id && one.peer === address.peer && one.client === address.client),
    )
  }

  function stateOf(): string {
    return cluster.present
      .map(({ name, status, replica, refusal }) => {
        const { role, term } = replica?.leadership ?? { role: 'no role', term: 0 }
        return `${name} ${status} ${role} term ${term} applied ${replica?.applied ?? 0}${refusal ? ` refused: ${refusal}` : ''}`
      })
      .join(', ')
  }

  function verdict(): RunVerdict {
    const { violation } = world
    return {
      seed,
      failure:
        violation &&
        `${violation.checker}: ${violation.reason} (at ${Math.round(violation.atMs)} ms; ${scene})`,
      hash: (schedule.hash >>> 0).toString(16).padStart(8, '0'),
      scene,
      events: schedule.count,
      entries: panel.agreement.last,
      actions: applications.reduce((sum, { done }) => sum + done, 0),
      undecided: order.undecided.length,
      virtualMs: schedule.nowMs,
    }
  }
}

/** Where whoever dials the address finds a member now. Nowhere: nobody answers. */
function placeOf(address: string, { client, owners }: SharedAddress, { members }: Cluster): string {
  return address === client
    ? (members.find(({ host }) => host === owners[0])?.address.client ?? address)
    : address
}

/** At least one member has a clone; the others are witnesses. */
function donglesFor(size: number, random: Random, nowMs: () => number): Dongles {
  const ids = Array.from({ length: size }, (_, at) => at + 1)
  const keyed = ids.filter(() => random.chance(0.7))
  return new Dongles(keyed.length > 0 ? keyed : [random.pick(ids)], nowMs)
}

function heal({ world, cluster, applications }: Stage): void {
  world.network.heal()
  for (const host of world.hosts) {
    host.wake()
    host.setRate(1)
    host.catchUp()
  }
  for (const member of cluster.present) {
    member.disk.heal()
    member.restartMs = 0
  }
  cluster.dongles?.heal()
  for (const ghost of cluster.ghosts) ghost.end()
  for (const application of applications) application.rest()
}

function drawWeather(random: Random) {
  return {
    latencyMs: random.pick([
      [0.05, 0.3],
      [0.1, 2],
      [1, 20],
    ] as const),
    spikeMs: 200,
    spikeChance: random.pick([0, 0, 0.01]),
    splitChance: random.pick([0, 0.1]),
    refuseChance: 0,
    frames: { lose: 0, double: 0, delay: 0, delayMs: 0 },
  }
}
