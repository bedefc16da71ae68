import { join } from 'node:path'
import type { NodeStatus } from '@tranca/client'
import type { DevCluster, DevHost } from '@tranca/dev-cluster'
import { checkHistory, explain, type Operation } from '@tranca/history-checker'
import {
  audit,
  type Call,
  type ClusterState,
  collectState,
  type History,
  operationsOf,
  seenIn,
} from '@tranca/observe'
import { until } from '@tranca/tool/until'
import { MemberClocks } from './clocks/member-clocks.ts'
import { MemberDisks, SMALL_SEGMENT_SIZE } from './disks/member-disks.ts'
import { binOf, clientOf } from './earlier-build.ts'
import type { GatewayProcesses } from './http/gateways.ts'
import { limits } from './limits.ts'
import { DrivenSession } from './load/driven-session.ts'
import { Load } from './load/load.ts'
import type { Seen } from './load/messages.ts'
import { NAMESPACE } from './load/names.ts'
import { Witness } from './load/witness.ts'
import { command } from './network/command.ts'
import { HostNetwork } from './network/hosts.ts'
import { MemberPlaces } from './places.ts'
import { MemberPower } from './power/member-power.ts'
import { MemberRecovery } from './recovery.ts'
import { endText, Rig } from './rig.ts'
import type { Need } from './scenarios/scenario.ts'
import type {
  Builds,
  Clocks,
  CuttableNetwork,
  FaultyDisks,
  Gateways,
  Hardlocks,
  ManagedSystem,
  Places,
  PowerSupply,
  Readers,
  Recovery,
} from './system.ts'
import { adminTls } from './tls.ts'
import { tranca } from './tranca-command.ts'
import type { HistoryVerdict, Judgment } from './verdict.ts'
import { windowsCommand } from './windows/windows-members.ts'
import { within } from './within.ts'

export interface TrancaOptions {
  /** The directory for the data and logs of the members. */
  readonly directory: string
  readonly clients: number
  readonly seed: number
  /** Election time-out in ms; undefined: the default. */
  readonly electionMs?: number | undefined
  readonly tls: boolean
  /** The command of a driver that replaces the client library: see packages/testing/client-kit. */
  readonly driver?: string | undefined
  /** The license key requires hardlocks, and each member has a simulated one. */
  readonly hardlocks: boolean
  readonly hardlockMs?: number | undefined
  /** The clients speak HTTP, with two gateways. */
  readonly http?: boolean
  /** A checkout with an earlier build, which the members run first, and whose client makes the load. */
  readonly earlier?: string | undefined
  /** Each member has its own clock, where faketime is installed. */
  readonly clocks?: boolean
  readonly signal: AbortSignal
  /** The simulated network, disks and clocks of the members. */
  readonly needs: readonly Need[]
  /** The log is cut soon, so that a member that was away needs a snapshot. */
  readonly shortLog?: boolean
  /** Each client begins a task so often, also after late answers; undefined: a short pause after each answer. */
  readonly everyMs?: number | undefined
}

const GATEWAYS = 2
const CLOCK_TOLERANCE_MS = 60_000
const CLOCK_STRAYED_MS = 5_000
const NAMES = ['n1', 'n2', 'n3'] as const

/** Three processes of this checkout with the default settings, and clients that work with them. */
export class TrancaSystem implements ManagedSystem {
  readonly #signal: AbortSignal
  /** Ends the waits that a failed trial has left behind: they would keep the process alive. */
  readonly #closing = new AbortController()
  #network: HostNetwork | undefined
  #disks: MemberDisks | undefined
  #power: MemberPower | undefined
  #clocks: MemberClocks | undefined
  #rig: Rig | undefined
  #places: MemberPlaces | undefined
  #recovery: MemberRecovery | undefined
  #builds: Builds | undefined
  #gateways: GatewayProcesses | undefined
  #witness: Witness | undefined
  /** The calls of earlier clients that were cut off. */
  readonly #earlier: Seen[] = []
  #load: Load | undefined
  #before: ClusterState | undefined
  /** The connections that each member has while all clients stand by; 0: they keep none. */
  #standbys = 0

  private constructor(signal: AbortSignal) {
    this.#signal = AbortSignal.any([signal, this.#closing.signal])
  }

  static async open(options: TrancaOptions): Promise<TrancaSystem> {
    const system = new TrancaSystem(options.signal)
    try {
      await system.#open(options)
      return system
    } catch (error) {
      await system.close()
      throw error
    }
  }

  /** How clients find the cluster. */
  get place() {
    const { addresses, network } = this.#running
    return { addresses, ...network, namespace: NAMESPACE }
  }

  get load(): Load {
    return this.#load!
  }

  get network(): CuttableNetwork | undefined {
    return this.#network
  }

  get places(): Places {
    return this.#places!
  }

  get recovery(): Recovery {
    return this.#recovery!
  }

  get builds(): Builds | undefined {
    return this.#builds
  }

  get disks(): FaultyDisks | undefined {
    const disks = this.#disks
    if (disks === undefined) return undefined
    return {
      failSync: async (member, count) => {
        const ended = this.#whenEnded(member)
        disks.failSync(member, count)
        await within(ended, `the end of ${member} after a failed sync`, this.#signal)
        const { failed, again } = disks.failures(member)
        for (const file of again) this.#rig!.deaths.push(`${member} tried the failed sync of ${file} again`)
        if (failed.length !== 1) this.#rig!.deaths.push(`${member} ended before a sync failed`)
      },
      hang: async (member) => disks.hang(member),
      slow: async (member, ms) => disks.slow(member, ms),
      goOn: async (member) => disks.goOn(member),
      fill: async (member) => {
        const ended = this.#whenEnded(member)
        disks.fill(this.#running.member(member).data)
        await within(ended, `the end of ${member} on a full disk`, this.#signal)
      },
      free: async (member) => disks.free(this.#running.member(member).data),
    }
  }

  get power(): PowerSupply | undefined {
    const power = this.#power
    if (power === undefined) return undefined
    const verify = async (folder: string): Promise<void> => {
      await tranca(['verify', folder], { addresses: [], tls: undefined })
    }
    return { cut: (random) => power.cut(random, limits.earlierCuts, verify) }
  }

  get clocks(): Clocks | undefined {
    const clocks = this.#clocks
    if (clocks === undefined) return undefined
    /** Until the member's own word for how far it is ahead is as wanted. */
    const reach = async (
      what: string,
      member: string,
      isRight: (aheadMs: number) => boolean,
    ): Promise<void> => {
      const { client } = this.#running.member(member)
      const options = { deadlineMs: limits.patienceMs, signal: this.#signal }
      await this.#until(`${member} ${what}`, async () => {
        const { examination } = await this.#rig!.admin.ask(client, 'node.examine', options)
        return isRight(examination.wallMs - Date.now())
      })
    }
    return {
      set: (member, seconds) => clocks.set(member, seconds),
      run: (member, rate) => clocks.run(member, rate),
      arrived: (member, seconds) =>
        reach(
          'in another time',
          member,
          (aheadMs) => Math.abs(aheadMs - 1_000 * seconds) < CLOCK_TOLERANCE_MS,
        ),
      strayed: (member) =>
        reach('with a wrong clock', member, (aheadMs) => Math.abs(aheadMs) > CLOCK_STRAYED_MS),
    }
  }

  get gateways(): Gateways | undefined {
    return this.#gateways
  }

  get hardlocks(): Hardlocks | undefined {
    return this.#rig!.hardlocks
  }

  async nextLeader(before: string): Promise<void> {
    await this.#until(`another leader than ${before}`, async () => (await this.leader()) !== before)
  }

  get members(): readonly string[] {
    return this.#running.members.map(({ name }) => name)
  }

  async leader(): Promise<string> {
    return (await this.#running.leader(this.#patience)).name
  }

  term(): Promise<number> {
    return this.#until('the status of the leader', async () => {
      const name = await this.leader()
      return (await this.#statuses()).find((status) => status.name === name)?.term
    })
  }

  kill(member: string): Promise<void> {
    return this.#running.kill(member, 'SIGKILL')
  }

  start(member: string): Promise<void> {
    return this.#running.restart(member)
  }

  pause(member: string): Promise<void> {
    return this.#running.kill(member, 'SIGSTOP')
  }

  resume(member: string): Promise<void> {
    return this.#running.kill(member, 'SIGCONT')
  }

  readersOf(member: string): Promise<Readers> {
    const { client } = this.#running.member(member)
    return within(this.#witness!.readersOf(client), 'readers at a member', this.#signal)
  }

  async stop(member: string): Promise<void> {
    await this.#running.stop(member)
  }

  async promote(member: string): Promise<void> {
    const to = this.#running.member(member).id
    const isProved = ({ role, hardlock }: NodeStatus): boolean =>
      role === 'leader' && (hardlock?.members.some(({ id, mayLead }) => id === to && mayLead) ?? true)
    // A member shows its hardlock a moment after it has started.
    if (this.hardlocks)
      await this.#until(`the hardlock of ${member}`, async () => (await this.#statuses()).some(isProved))
    await this.#rig!.admin.request({ op: 'leader.transfer', to })
  }

  async drain(member: string): Promise<void> {
    await this.#rig!.admin.request({ op: 'member.drain', id: this.#running.member(member).id })
  }

  async undrain(member: string): Promise<void> {
    await this.#rig!.admin.request({ op: 'member.undrain', id: this.#running.member(member).id })
  }

  async declareWitness(member: string): Promise<void> {
    await this.#rig!.admin.request({
      op: 'member.declare',
      id: this.#running.member(member).id,
      witness: true,
    })
  }

  async addMember(): Promise<string> {
    const { id, name, peer, client } = await this.#running.addMember()
    await this.#rig!.admin.request({ op: 'member.add', id, name, peer, client })
    await this.whenHealthy()
    return name
  }

  async removeMember(member: string): Promise<void> {
    const ended = this.#rig!.expectEnd(member)
    await this.#rig!.admin.request({ op: 'member.remove', id: this.#running.member(member).id })
    const end = await within(ended, `the end of ${member}, which was removed`, this.#signal)
    if (end.code !== 0) this.#rig!.deaths.push(`${member} was removed, and ended with ${endText(end)}`)
    await this.#running.removeMember(member)
    this.#rig!.hardlocks?.passOn(member, this.members.at(-1)!)
  }

  async whenHealthy(): Promise<void> {
    await this.#rig!.whenReady()
    await this.#until('all members healthy', () => this.#allFollow())
  }

  async whenStoodBy(): Promise<void> {
    if (this.#standbys === 0) return
    const haveAll = async () =>
      (await this.#statuses()).every(({ connections }) => connections >= this.#standbys)
    await this.#until('standby connections at all members', haveAll, limits.standbyPollMs)
  }

  async judge(): Promise<Judgment> {
    const seen = [...this.#earlier, await this.load.stop()]
    const { clients, calls } = this.#witness!.recorder
    const history = merged(...seen, { clients: clients.filter(({ session }) => session !== 0), calls })
    // The report does not contain usage that a restore has lost.
    const usageFromMs = this.#recovery!.restoredMs
    const after = await collectState({ ...this.place, usageFromMs })
    const surprises = [...seen.flatMap((each) => each.surprises), ...this.#rig!.deaths]
    const operations = [...operationsOf(seenIn(history), { units: 'users' }), ...this.#recovery!.raises]
    const verdict = {
      answered: history.calls.filter(({ outcome }) => outcome.status === 'ok').length,
      surprises,
      audit: audit({ history, before: this.#before!, after, surprises }),
      history: historyVerdict(operations),
    }
    return { verdict, operations }
  }

  async close(): Promise<void> {
    this.#closing.abort()
    this.#load?.kill()
    this.#places?.close()
    await this.#network?.heal().catch(() => undefined)
    await this.#rig?.close()
    await this.#network?.remove()
    this.#disks?.remove()
    await this.#power?.remove()
  }

  /** Waits until the member stops by itself with an exit code. A signal would mean a crash. */
  async #whenEnded(member: string): Promise<void> {
    const end = await this.#rig!.expectEnd(member)
    if (end.code === null || end.code === 0) this.#rig!.deaths.push(`${member} ended with ${endText(end)}`)
  }

  #buildsFrom(earlier: string): Builds {
    const cluster = this.#running
    const leaderStatus = async () => {
      const { id } = await cluster.leader(this.#patience)
      return (await this.#statuses()).find(({ node, role }) => node === id && role === 'leader')
    }
    return {
      level: () => this.#until('the feature level', async () => (await leaderStatus())?.featureLevel),
      upgrade: async (member) => {
        await cluster.stop(member)
        cluster.use(member, undefined)
        await cluster.restart(member)
      },
      levelRaised: () =>
        this.#until('the feature level that all members have', async () => {
          const leader = await leaderStatus()
          const lowest = Math.min(...(leader?.members.map((member) => member.featureLevel ?? 0) ?? [0]))
          return leader !== undefined && leader.featureLevel === lowest ? lowest : undefined
        }),
      downgradeRefused: async (member) => {
        const ended = this.#whenEnded(member)
        cluster.use(member, binOf(earlier))
        await cluster.restart(member)
        await within(ended, `the end of ${member} with the earlier build`, this.#signal)
        cluster.use(member, undefined)
      },
    }
  }

  /** Undefined if the members need no hosts of their own. */
  async #hosts(
    directory: string,
    needs: readonly Need[],
    hasClocks: boolean,
  ): Promise<readonly DevHost[] | undefined> {
    const clocks = hasClocks ? MemberClocks.make(join(directory, 'clocks'), NAMES) : undefined
    const network = needs.includes('network') ? await HostNetwork.make(command, NAMES) : undefined
    this.#clocks = clocks
    this.#network = network
    const disks = needs.includes('compiler') ? 'shim' : needs.includes('mount') ? 'small' : undefined
    if (disks !== undefined) this.#disks = await MemberDisks.make(disks, join(directory, 'disks'))
    if (needs.every((need) => need === 'processes' || need === 'power')) return undefined
    return NAMES.map((name, place) => ({
      address: network?.addressOf(name) ?? `127.0.0.${place + 1}`,
      // Clocks and disks are never simulated together: each preloads its own library.
      command: [
        ...(network?.commandFor(name) ?? []),
        ...(clocks?.commandFor(name) ?? []),
        ...(this.#disks?.commandFor(name) ?? []),
        ...(needs.includes('windows') && place > 0 ? windowsCommand() : []),
      ],
    }))
  }

  async #open(options: TrancaOptions): Promise<void> {
    const { directory, clients, seed, electionMs, tls, driver, signal, needs, earlier, everyMs } = options
    const hosts = await this.#hosts(directory, needs, options.clocks === true)
    const hasSmallDisks = needs.includes('mount') || needs.includes('power')
    const hasOwnDisks = hasSmallDisks || needs.includes('compiler')
    this.#rig = await Rig.open(directory, this.#signal, {
      hosts,
      tls,
      hardlocks: options.hardlocks,
      hardlockMs: options.hardlockMs,
      proxies: false,
      standby: true,
      bin: earlier && binOf(earlier),
      ...(electionMs !== undefined && { timing: { heartbeatMs: Math.round(electionMs / 10), electionMs } }),
      ...(options.shortLog
        ? { checkpoint: { size: 1024 * 1024, keepSize: 0 } }
        : // If disks fail, checkpoints are frequent, so that a failure can also hit a checkpoint.
          hasOwnDisks && { checkpoint: { entries: 500, keepSize: 1024 * 1024 } }),
      ...((options.shortLog || hasSmallDisks) && { storage: { segmentSize: SMALL_SEGMENT_SIZE } }),
      prepare: async (place) => {
        if (needs.includes('mount')) for (const name of NAMES) this.#disks!.mount(join(place, name))
        if (needs.includes('power')) {
          this.#power = new MemberPower()
          await this.#power.mount(
            join(directory, 'disks'),
            new Map(NAMES.map((name) => [name, join(place, name)])),
          )
        }
      },
    })
    this.#places = new MemberPlaces(this.#running, signal)
    this.#builds = earlier === undefined ? undefined : this.#buildsFrom(earlier)
    const { addresses, network } = this.#running
    // Two more are the drill's own: this one, and the one that asks.
    const isOwn = options.http || driver === undefined
    if (isOwn ? tls || (!options.http && earlier === undefined) : await DrivenSession.has(driver, 'standby'))
      this.#standbys = (options.http ? GATEWAYS : clients) + 2
    this.#before = await collectState(this.place)
    this.#witness = new Witness(network)
    await this.#witness.prepare(addresses)
    if (options.http) this.#gateways = await this.#rig.openGateways(GATEWAYS)
    const http = this.#gateways?.urls
    const openLoad = async (): Promise<void> => {
      const client = earlier && clientOf(earlier)
      this.#load = await Load.open({
        addresses,
        tls: adminTls(this.#running),
        client,
        driver,
        http,
        clients,
        seed,
        everyMs,
        signal,
      })
    }
    this.#recovery = new MemberRecovery(this.#running, {
      stop: async () => {
        this.#earlier.push(await this.load.cut())
        return this.#earlier.flatMap((seen) => seen.calls)
      },
      start: openLoad,
    })
    await openLoad()
    await this.whenHealthy()
    this.#power?.settled()
  }

  get #running(): DevCluster {
    return this.#rig!.members
  }

  get #patience() {
    return { timeoutMs: limits.patienceMs, signal: this.#signal }
  }

  #until<T>(
    what: string,
    look: () => Promise<T | undefined | false>,
    pollMs: number = limits.pollMs,
  ): Promise<T> {
    return until(what, look, { ...this.#patience, pollMs })
  }

  async #statuses(): Promise<NodeStatus[]> {
    const options = { deadlineMs: limits.answerMs, signal: this.#signal }
    // Today's members: after some replacements, none of the first addresses answers.
    const asked = this.#running.addresses.map((address) => this.#rig!.admin.ask(address, 'status', options))
    const answers = await Promise.allSettled(asked)
    this.#signal.throwIfAborted()
    return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value.status] : []))
  }

  /** According to the leader, each member runs, replicates, and is not far behind. */
  async #allFollow(): Promise<boolean> {
    const statuses = await this.#statuses()
    const leader = statuses.find(({ role }) => role === 'leader')
    return leader !== undefined && statuses.length === this.members.length && isFollowed(leader)
  }
}

function isFollowed({ node, members }: NodeStatus): boolean {
  return members.every(({ id, role, alive, state, lag }) => {
    if (id === node) return true
    return role === 'voter' && alive && state === 'replicate' && (lag ?? 0) <= limits.lagMax
  })
}

function historyVerdict(operations: readonly Operation[]): HistoryVerdict {
  const checked = checkHistory(operations)
  const count = operations.length
  switch (checked.verdict) {
    case 'ok':
      return { verdict: 'ok', operations: count, findings: [] }
    case 'violation':
      return { verdict: 'violation', operations: count, findings: checked.findings.map(explain) }
    case 'undecided':
      return { verdict: 'undecided', operations: count, findings: checked.objects }
    default:
      return checked satisfies never
  }
}

/** Joins several histories, in the order of the calls. */
function merged(...histories: readonly History[]): History {
  const calls: Call[] = histories
    .flatMap((history) => history.calls)
    .sort((a, b) => a.callMs - b.callMs)
    .map((call, order) => ({ ...call, order }))
  return { clients: histories.flatMap((history) => history.clients), calls }
}
