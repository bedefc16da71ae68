import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { median } from '../median.ts'
import { command as run } from '../network/command.ts'
import { HostNetwork } from '../network/hosts.ts'
import { distantMember } from '../network/plan.ts'
import { millis } from '../text.ts'
import { makePeerTls } from '../tls.ts'
import { PeerError } from './errors.ts'
import { limits } from './limits.ts'
import { LoadProgram } from './load-program.ts'
import type { DrilledName, Peer, PeerMembers, PeerServers } from './peer.ts'

/** The possible faults for the leader of another system. */
export const peerFaults = ['kill-leader', 'pause-leader', 'power-off', 'pull-cable', 'lose-room'] as const
export type PeerFault = (typeof peerFaults)[number]

const HOSTS = ['n1', 'n2', 'n3']

/** What a fault does to the leader's process, and whether it also takes its host from the network. */
const harms: Readonly<Record<PeerFault, { readonly process?: 'kill' | 'pause'; readonly unplugs?: true }>> = {
  'kill-leader': { process: 'kill' },
  'pause-leader': { process: 'pause' },
  'power-off': { process: 'kill', unplugs: true },
  'pull-cable': { unplugs: true },
  'lose-room': { process: 'kill', unplugs: true },
}

export interface PeerGaps {
  readonly name: DrilledName
  readonly version: string
  readonly settings: string
  readonly fault: PeerFault
  /** For each trial, the longest time without an answer to any write. */
  readonly gapsMs: readonly number[]
  readonly medianMs: number
  /** The trials that had no answer until their recording ended. Their gaps are lower bounds. */
  readonly unanswered: number
}

/** A gap, or the median of several. With `isLowerBound`, the true gap is longer. */
export interface Gap {
  readonly ms: number
  readonly isLowerBound: boolean
}

/** Trials without an answer are the longest, so the median is exact while they are fewer than half. */
export function medianGap(runs: readonly Pick<PeerGaps, 'gapsMs' | 'unanswered'>[]): Gap {
  const all = runs.flatMap(({ gapsMs }) => gapsMs)
  const unanswered = runs.reduce((sum, run) => sum + run.unanswered, 0)
  return { ms: median(all), isLowerBound: 2 * unanswered >= all.length }
}

export function gapText({ ms, isLowerBound }: Gap): string {
  return `${isLowerBound ? 'more than ' : ''}${millis(ms)} ms`
}

/**
 * Causes faults at the leader of another system while clients write all the time. All trials use the same cluster.
 *
 * @throws PeerError
 */
export async function measureGaps(options: {
  readonly name: DrilledName
  readonly peer: Pick<Peer, 'build' | 'start' | 'startOn'>
  readonly fault: PeerFault
  readonly trials: number
  readonly clients: number
  readonly tls: boolean
  readonly home: string
  readonly signal: AbortSignal
  readonly onTrial: (number: number, gap: Gap) => void
}): Promise<PeerGaps> {
  const { name, peer, fault, home, signal } = options
  const { unplugs } = harms[fault]
  if (unplugs && !peer.startOn)
    throw new PeerError(`${name} cannot run on hosts of its own, which ${fault} needs`)
  const built = join(home, 'peers')
  mkdirSync(built, { recursive: true })
  const command = await peer.build(built, signal)
  const directory = mkdtempSync(join(home, 'peers-'))
  let servers: PeerServers | undefined
  let network: HostNetwork | undefined
  try {
    network = unplugs && (await HostNetwork.make(run, HOSTS))
    if (fault === 'lose-room') await network!.delay(distantMember.name, distantMember.delayMs)
    const hosts = network?.hosts ?? []
    const tls = options.tls
      ? await makePeerTls(
          directory,
          hosts.map(({ address }) => address),
        )
      : undefined
    servers = await (network
      ? peer.startOn!(hosts, directory, signal, tls)
      : peer.start(directory, signal, tls))
    const gapsMs: number[] = []
    let unanswered = 0
    for (let number = 1; number <= options.trials; number++) {
      const gap = await runTrial(servers, command, { ...options, network })
      gapsMs.push(gap.ms)
      if (gap.isLowerBound) unanswered++
      options.onTrial(number, gap)
    }
    const { version, settings } = servers
    return { name, version, settings, fault, gapsMs, medianMs: median(gapsMs), unanswered }
  } finally {
    await servers?.close()
    await network?.remove()
    rmSync(directory, { recursive: true, force: true })
  }
}

async function runTrial(
  servers: PeerServers,
  command: readonly string[],
  options: {
    readonly fault: PeerFault
    readonly clients: number
    readonly signal: AbortSignal
    readonly network: HostNetwork | undefined
  },
): Promise<Gap> {
  const { fault, clients, network, signal } = options
  const members = servers.members!
  if (fault === 'lose-room') await leadFromRoom(members, signal)
  const program = await LoadProgram.open(
    command,
    { addresses: servers.addresses, work: 'writes', clients },
    servers.env,
  )
  const stop = (): void => program.close()
  signal.addEventListener('abort', stop, { once: true })
  try {
    const leader = await members.leader(signal)
    const [warmMs, recordMs] = [limits.gapWarmMs, limits.gapRecordMs[fault]]
    const [report] = await Promise.all([
      program.run({ warmMs, recordMs }),
      delay(warmMs + limits.gapFaultAfterMs).then(async () => {
        await network?.plug(HOSTS[leader]!, false)
        await harm(members, leader, fault)
      }),
    ])
    await network?.plug(HOSTS[leader]!, true)
    await mend(members, leader, fault, signal)
    const watchedMs = recordMs - limits.gapFaultAfterMs
    return { ms: Math.min(report.silenceMs, watchedMs), isLowerBound: report.silenceMs >= watchedMs }
  } finally {
    signal.removeEventListener('abort', stop)
    program.close()
  }
}

/** The peer has no witness. If its distant member leads, that one is stopped until another has won. */
async function leadFromRoom(members: PeerMembers, signal: AbortSignal): Promise<void> {
  const leader = await members.leader(signal)
  if (HOSTS[leader] !== distantMember.name) return
  await harm(members, leader, 'kill-leader')
  await members.leader(signal)
  await mend(members, leader, 'kill-leader', signal)
}

async function harm(members: PeerMembers, leader: number, fault: PeerFault): Promise<void> {
  if (harms[fault].process === 'kill') await members.server(leader).kill()
  if (harms[fault].process === 'pause') members.server(leader).signal('SIGSTOP')
}

async function mend(
  members: PeerMembers,
  leader: number,
  fault: PeerFault,
  signal: AbortSignal,
): Promise<void> {
  if (harms[fault].process === 'kill') members.restart(leader)
  if (harms[fault].process === 'pause') members.server(leader).signal('SIGCONT')
  await members.whenReady(signal)
}
