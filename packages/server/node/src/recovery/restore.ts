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
import { listeningAddresses } from './living.ts'
import { readSource, type Source } from './source.ts'
import { otherStatePaths } from './witnesses.ts'

export interface RestorePlan {
  readonly sources: readonly Source[]
  /** The backup or data directory whose state the restored cluster starts with. */
  readonly chosen: Source
  /** The names of the members that exist in the state to be restored, but that the restored cluster will not have. */
  readonly dropped?: readonly string[]
  readonly incarnation: string
  /**
   * The time of the restore, in seconds since 2020, or a later value if a known state of the cluster is ahead of the
   * clock. The restored cluster derives its incarnation number (which identifies this restore) and its first fencing
   * token from this value.
   */
  readonly second?: number
  /**
   * True if this machine's clock is earlier, by more than the tolerated skew, than the time of the last log entry of
   * the state to be restored. One of the two times must be wrong.
   */
  readonly isClockBehind?: boolean
  /**
   * This member's existing data directory, if it was not given as a source of the restore and has newer data than the
   * chosen source.
   */
  readonly newer?: Source | undefined
  /**
   * The revocations of client credentials that the state to be restored lacks, but that another backup or data
   * directory on this machine has. The key is the client's name.
   */
  readonly revocations?: ReturnType<typeof laterRevocations>
}

export interface RestoreOptions {
  readonly config: Config
  /** The paths to restore from: backup files, and data directories of stopped members. */
  readonly from: readonly string[]
  /**
   * The name of a test cluster that is created from the state of another cluster. It must equal the cluster name in the
   * configuration.
   */
  readonly asNewCluster?: string
  /**
   * The addresses to skip in the check that all members are stopped. They now belong to other services, which may
   * accept connections.
   */
  readonly ignored?: readonly string[]
  readonly environment?: Pick<Environment, 'clock' | 'random'> & Partial<Pick<Environment, 'transport'>>
  /**
   * The function that reads a backup or data directory. Simulators replace it, and set `storage` to choose where the
   * new directory is written. By default, both use the machine's disk.
   */
  readonly read?: typeof readSource
  readonly storage?: Pick<OpenNodeStorageOptions, 'disk' | 'stores' | 'limits' | 'directoryId'>
}

/**
 * Reads the given backups and data directories, checks that a restore is allowed, and returns the plan for it. Changes
 * nothing.
 *
 * @throws NodeError with the reason that prevents the restore, or an error of the storage package if a source is
 *   damaged
 */
export async function planRestore(options: RestoreOptions): Promise<RestorePlan> {
  const { config, from, environment = machine, read = readSource } = options
  const sources: Source[] = []
  for (const path of from) sources.push(await read(path))
  const chosen = furthestOf(sources)
  refuseWrongCluster(options, chosen)
  const members = membersAfter(config, chosen)
  await refuseWhileAlive(options, chosen)
  const own = await readOwnDirectory(options, chosen)
  const wallMs = environment.clock.wallMs()
  const second = secondOf(wallMs, own ? [...sources, own] : sources)
  const others = [...sources, own, ...(await readOtherStates(options, chosen))]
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

async function readOtherStates(
  { asNewCluster, config, from, read }: RestoreOptions,
  chosen: Source,
): Promise<Source[]> {
  // Do not search this machine for other states of the cluster when a test cluster is created, or when the caller
  // passes its own `read` function. Such a caller uses another disk, for example a simulated one.
  if (asNewCluster !== undefined || read !== undefined) return []
  const found: Source[] = []
  for (const path of await otherStatePaths(config)) {
    // Ignore a backup or directory that cannot be read. That is expected, because a repair sets a data directory aside
    // when it is damaged.
    const witness = from.includes(path) ? undefined : await readSource(path).catch(() => undefined)
    if (witness?.cluster === chosen.cluster) found.push(witness)
  }
  return found
}

/**
 * Returns the members of the restored cluster, normally those in the configuration. A member that was added later is
 * missing from the list in its own configuration. In that case the restored state supplies the members, and the
 * configuration only corrects their addresses.
 */
function membersAfter(config: Config, chosen: Source): readonly Omit<MemberConfig, 'paths'>[] {
  const { cluster, id, members } = config
  if (members.some((member) => member.id === id)) return members
  if (chosen.cluster === cluster && chosen.members.some((member) => member.id === id))
    return chosen.members.map((recorded) => members.find((member) => member.id === recorded.id) ?? recorded)
  throw new NodeError('CONFIG_INVALID', say('notMember', { id }))
}

/**
 * Reads this member's current data directory, which the restore will set aside. Returns undefined if the directory is
 * itself a source of the restore, is unreadable or belongs to another cluster, or if a test cluster is being created.
 */
async function readOwnDirectory(options: RestoreOptions, chosen: Source): Promise<Source | undefined> {
  const { config, asNewCluster, from, read = readSource } = options
  if (asNewCluster !== undefined || from.includes(config.data)) return undefined
  // Ignore a data directory that is missing or damaged, because that is the usual reason for a restore.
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

/**
 * Returns true if this member's data directory (`own`) is newer than the source chosen for the restore. An
 * administrator who restores a backup only because one machine failed would lose all writes that were acknowledged
 * after that backup.
 */
function isNewer(own: Source, chosen: Source): boolean {
  const relation = compareIncarnations(chosen.incarnation, own.incarnation)
  return relation === 'newer' || (relation === 'same' && own.index > chosen.index)
}

export interface RestoreReport {
  readonly incarnation: string
  /** The index at which the Raft log of the restored cluster begins. */
  readonly index: number
  /** The path to which the restore moved the previous data directory. Absent if there was none. */
  readonly setAside?: string
  /**
   * The number of sessions that the restore ended. The next field, `held`, is the number of counters that issue no
   * numbers until an administrator releases them.
   */
  readonly sessions: number
  readonly held: number
  /** The names of the other members of the restored cluster. They start with empty data directories. */
  readonly others: readonly string[]
}

/**
 * Carries out a restore: replaces this member's data directory with the planned state. In the restored cluster, this
 * member is the only voter, and the other members are learners.
 */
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
    // Cap the Raft term of the restored cluster, because real elections never reach such a large value. Lowering the
    // term is safe, since members with data from before the restore can never join.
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

/**
 * Throws if any process accepts connections at a member's address, because the old and the restored cluster would issue
 * the same numbers. When a test cluster is created, the production members may keep running, so their addresses are not
 * checked.
 */
async function refuseWhileAlive(options: RestoreOptions, chosen: Source): Promise<void> {
  const { config, asNewCluster, ignored = [], environment = machine } = options
  const recorded = asNewCluster === undefined ? chosen.members : []
  const known = [...addressesIn(config), ...recorded.flatMap(({ peer, client }) => [peer, client])]
  const addresses = [...new Set(known)].filter((address) => !ignored.includes(address))
  const { transport = tcpTransport, clock } = environment
  const living = await listeningAddresses(addresses, { transport, clock })
  if (living.length === 0) return
  throw new NodeError('MEMBER_ALIVE', say('memberAlive', { addresses: living.join(' and ') }))
}
