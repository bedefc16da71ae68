import {
  compareIncarnations,
  isClockBehind,
  nextIncarnation,
  RESTORE_SECOND_MAX,
  restored,
  restoreSecond,
} from '@tranca/ledger'
import { laterRevocations } from '@tranca/ledger/internal'
import type { ConfState } from '@tranca/raft-ts'
import { type OpenNodeStorageOptions, restoreDirectory, systemDisk } from '@tranca/storage'
import type { Config, MemberConfig } from '../config/schema.ts'
import { type Environment, machine, randomHex } from '../environment/environment.ts'
import { tcpTransport } from '../environment/transport.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/errors.ts'
import { furthestOf } from './compare.ts'
import { livingAt } from './living.ts'
import { readSource, type Source } from './source.ts'
import { witnessesHere } from './witnesses.ts'

export interface RestorePlan {
  readonly sources: readonly Source[]
  /** What the cluster begins with. */
  readonly chosen: Source
  /** Names of members of the chosen state that the restored cluster will not have. */
  readonly dropped?: readonly string[]
  readonly incarnation: string
  /** The number of the incarnation, and the base of its fencing tokens. */
  readonly second?: number
  /** The clock of this machine is earlier than the last entry of the chosen state: one of the two is wrong. */
  readonly isClockBehind?: boolean
  /** The directory that this node has already, if it was not given and knows more than what was chosen. */
  readonly newer?: Source | undefined
  /** By name: revocations that the chosen state lacks, and that another state on this machine knows. */
  readonly revocations?: ReturnType<typeof laterRevocations>
}

export interface RestoreOptions {
  readonly config: Config
  /** Backups and directories of stopped nodes. */
  readonly from: readonly string[]
  /** Name of a test system that is made from the state of another cluster: it must be the configuration's. */
  readonly asNewCluster?: string
  /** Addresses that are somebody else's by now, and may answer. */
  readonly ignored?: readonly string[]
  readonly environment?: Pick<Environment, 'clock' | 'random'> & Partial<Pick<Environment, 'transport'>>
  /** For simulators: how sources are read, and where the new directory is written. Default: the machine's disk. */
  readonly read?: typeof readSource
  readonly storage?: Pick<OpenNodeStorageOptions, 'disk' | 'stores' | 'limits' | 'directoryId'>
}

/**
 * Looks at what there is to restore from, and whether it may be done; changes nothing.
 *
 * @throws NodeError with what is in the way; the storage's errors for a source that is damaged
 */
export async function planRestore(options: RestoreOptions): Promise<RestorePlan> {
  const { config, from, environment = machine, read = readSource } = options
  const sources: Source[] = []
  for (const path of from) sources.push(await read(path))
  const chosen = furthestOf(sources)
  refuseWrongCluster(options, chosen)
  const members = membersAfter(config, chosen)
  await refuseWhileAlive(options, chosen)
  const own = await stateHere(options, chosen)
  const wallMs = environment.clock.wallMs()
  const second = secondOf(wallMs, own ? [...sources, own] : sources)
  const others = [...sources, own, ...(await witnessesOf(options, chosen))]
  const known = others.flatMap((other) => (other === undefined || other === chosen ? [] : [other.rows]))
  return {
    sources,
    chosen,
    dropped: chosen.members
      .filter(({ id }) => !members.some((each) => each.id === id))
      .map(({ name }) => name),
    incarnation: nextIncarnation(chosen.incarnation, randomHex(environment, 8), second),
    second,
    isClockBehind: isClockBehind(wallMs, chosen.wallMs),
    newer: own && isNewer(own, chosen) ? own : undefined,
    revocations: laterRevocations(chosen.rows, known),
  }
}

async function witnessesOf(
  { asNewCluster, config, from, read }: RestoreOptions,
  chosen: Source,
): Promise<Source[]> {
  // Whoever reads sources in another way has another disk.
  if (asNewCluster !== undefined || read !== undefined) return []
  const found: Source[] = []
  for (const path of await witnessesHere(config)) {
    // A repair sets a directory aside because it is damaged.
    const witness = from.includes(path) ? undefined : await readSource(path).catch(() => undefined)
    if (witness?.cluster === chosen.cluster) found.push(witness)
  }
  return found
}

/**
 * The members of the configuration. A member that was added later is not in its own list: then the restored state names
 * the members, and the configuration only corrects their addresses.
 */
function membersAfter(config: Config, chosen: Source): readonly Omit<MemberConfig, 'paths'>[] {
  const { cluster, id, members } = config
  if (members.some((member) => member.id === id)) return members
  if (chosen.cluster === cluster && chosen.members.some((member) => member.id === id))
    return chosen.members.map((recorded) => members.find((member) => member.id === recorded.id) ?? recorded)
  throw new NodeError('CONFIG_INVALID', say('notMember', { id }))
}

/** The directory that the restore sets aside, unless it is one of the sources. */
async function stateHere(options: RestoreOptions, chosen: Source): Promise<Source | undefined> {
  const { config, asNewCluster, from, read = readSource } = options
  if (asNewCluster !== undefined || from.includes(config.data)) return undefined
  // Absent or damaged: the usual reason for a restore.
  const own = await read(config.data).catch(() => undefined)
  return own?.cluster === chosen.cluster ? own : undefined
}

function secondOf(wallMs: number, states: readonly Source[]): number {
  const met = states.flatMap(({ supersededBy }) => (supersededBy ? [{ incarnation: supersededBy }] : []))
  if (restoreSecond(wallMs, []) > RESTORE_SECOND_MAX) {
    const year = new Date(wallMs).getUTCFullYear()
    throw new NodeError('CONFIG_INVALID', say('wrongYear', { year }))
  }
  return restoreSecond(wallMs, [...states, ...met])
}

/** Whoever takes a backup because one machine failed would lose what was acknowledged since then. */
function isNewer(own: Source, chosen: Source): boolean {
  const relation = compareIncarnations(chosen.incarnation, own.incarnation)
  return relation === 'newer' || (relation === 'same' && own.index > chosen.index)
}

export interface RestoreReport {
  readonly incarnation: string
  /** Where the new log begins. */
  readonly index: number
  /** Where the directory that was there lies now. */
  readonly setAside?: string
  /** Sessions that ended, and counters of sequences that are held. */
  readonly sessions: number
  readonly held: number
  /** Members that begin with empty directories. */
  readonly others: readonly string[]
}

/** Puts the planned state in the place of this node's directory: a cluster with this member's vote alone. */
export async function restoreNode(
  plan: RestorePlan,
  options: Pick<RestoreOptions, 'config' | 'environment' | 'storage'> & { readonly by: string },
): Promise<RestoreReport> {
  const { config, by, environment = machine } = options
  const { chosen, incarnation, second = 0 } = plan
  const { id, cluster: clusterId, data: directory, storage, checkpoint } = config
  const members = membersAfter(config, chosen)
  const others = members.filter((member) => member.id !== id)
  const { rows, index, term, sessions, held } = restored(chosen.rows, {
    incarnation,
    second,
    index: chosen.index,
    // Members of before can never join, so nothing needs a term that comes from no election.
    term: Math.min(chosen.term, limits.termMax / 2),
    wallMs: environment.clock.wallMs(),
    revocations: plan.revocations,
    isCopy: chosen.cluster !== clusterId,
    by,
    members: members.map(({ id, name, peer, client }) => ({ id, name, peer, client })),
  })
  const confState: ConfState = {
    voters: [id],
    votersOutgoing: [],
    learners: others.map((member) => member.id).sort((a, b) => a - b),
    learnersNext: [],
    autoLeave: false,
  }
  const { setAside } = await restoreDirectory({
    directory,
    clusterId,
    nodeId: String(id),
    disk: systemDisk(),
    limits: { segmentSize: storage.segmentSize, tailBytesMax: checkpoint.keepSize },
    ...options.storage,
    rows,
    meta: { index, term, confState },
  })
  return {
    incarnation,
    index,
    ...(setAside !== undefined && { setAside }),
    sessions,
    held,
    others: others.map(({ name }) => name),
  }
}

function refuseWrongCluster({ config, asNewCluster }: RestoreOptions, chosen: Source): void {
  const { cluster } = config
  if (asNewCluster === undefined) {
    if (chosen.cluster === cluster) return
    throw new NodeError(
      'WRONG_CLUSTER',
      say('otherCluster', { path: chosen.path, found: chosen.cluster, cluster }),
    )
  }
  if (asNewCluster !== cluster || asNewCluster === chosen.cluster) {
    throw new NodeError(
      'WRONG_CLUSTER',
      say('needsNewName', { asNewCluster, cluster, found: chosen.cluster, path: chosen.path }),
    )
  }
  const theirs = new Set(chosen.members.flatMap(({ peer, client }) => [peer, client]))
  const shared = addressesIn(config).find((one) => theirs.has(one))
  if (shared !== undefined) {
    throw new NodeError('WRONG_CLUSTER', say('sharedAddress', { shared, cluster: chosen.cluster }))
  }
}

function addressesIn({ members }: Config): string[] {
  return members.flatMap(({ paths, client }) => [...paths, client])
}

/** Two lives of a cluster at a time would issue the same numbers. A rehearsal has no part in production's. */
async function refuseWhileAlive(options: RestoreOptions, chosen: Source): Promise<void> {
  const { config, asNewCluster, ignored = [], environment = machine } = options
  const recorded = asNewCluster === undefined ? chosen.members : []
  const known = [...addressesIn(config), ...recorded.flatMap(({ peer, client }) => [peer, client])]
  const addresses = [...new Set(known)].filter((address) => !ignored.includes(address))
  const { transport = tcpTransport, clock } = environment
  const living = await livingAt(addresses, { transport, clock })
  if (living.length === 0) return
  throw new NodeError('MEMBER_ALIVE', say('memberAlive', { addresses: living.join(' and ') }))
}
