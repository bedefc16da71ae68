import { type Logger, pino } from 'pino'
import type { Config } from './config/schema.ts'
import { ownCollector } from './environment/collector.ts'
import { convertEntry } from './environment/convert-entry.ts'
import { type Environment, machine, randomHex } from './environment/environment.ts'
import { heapBytesOf } from './environment/heap-size.ts'
import type { OnListenDelayed } from './environment/listen-patiently.ts'
import { LogDestination } from './environment/log-destination.ts'
import { NodeError } from './errors.ts'
import { readBorrowKey } from './licenses/borrow-key.ts'
import { readVendor } from './licenses/vendor-key.ts'
import { limits } from './limits.ts'
import { supersededError } from './members/other-incarnations.ts'
import { Node } from './node.ts'
import type { Probe } from './parts/probe.ts'
import { chooseBackupFolder } from './recovery/backup-folder.ts'
import { foundingBan } from './recovery/earlier-cluster.ts'
import { makeSecurity } from './security/security.ts'

export interface NodeOptions {
  /** The member's logger. The default writes JSON lines to stdout, at the configured level. */
  readonly logger?: Logger
  readonly environment?: Partial<Environment>
  /** An observer of the member's internal events, for simulators. */
  readonly probe?: Probe
  /**
   * If given, listening on an address that does not exist yet or is still in use is retried until this signal aborts.
   * By default, such an address makes the start fail.
   */
  readonly patience?: AbortSignal
  readonly onListenDelayed?: OnListenDelayed
}

/**
 * Starts one member of a cluster, and resolves when the member listens. The member takes part in Raft as soon as a
 * quorum has confirmed that its data is not an old copy.
 *
 * @throws {NodeError} or the storage's `StorageRefusal`, with a message that says what to do
 */
export async function openNode(config: Config, options: NodeOptions = {}): Promise<Node> {
  // A member with an injected clock runs in a simulation, so its behavior must not depend on the real heap of this
  // process.
  const heap = options.environment?.clock ? {} : { heapBytes: heapBytesOf(), collector: ownCollector() }
  const environment = { ...machine, ...heap, ...options.environment }
  const self = config.members.find((member) => member.id === config.id)
  const name = self?.name ?? `n${config.id}`
  const destination = LogDestination.output
  const logger = (options.logger ?? pino({ level: config.log.level }, destination)).child({ node: name })
  const vendor = readVendor(config.license)
  const borrowKey = readBorrowKey(config.license)
  const security = makeSecurity(config, environment.transport, logger)
  const storage = await environment.openStorage({
    directory: config.data,
    clusterId: config.cluster,
    nodeId: String(config.id),
    directoryId: randomHex(environment, 8),
    convertEntry,
    limits: { segmentSize: config.storage.segmentSize, tailBytesMax: config.checkpoint.keepSize },
  })
  const { supersededBy } = storage.superblock
  if (supersededBy !== undefined) {
    await storage.close()
    throw supersededError(`${config.data}: this node has met incarnation ${supersededBy} of the cluster`)
  }
  const { term } = storage.log.hardState
  if (term > limits.termMax) {
    await storage.close()
    throw new NodeError(
      'TERM_IMPOSSIBLE',
      `${config.data}: it has heard of term ${term}, which cannot come from an election. The data is not damaged. If the other members work, run 'tranca node repair'. If all members report this, stop them and run 'tranca restore --from ${config.data}'`,
    )
  }
  for (const note of storage.recovered.notes) logger.warn({ note }, 'recovered')
  const isEmpty = storage.meta.index === 0 && !storage.rejoining
  const ban = isEmpty ? await foundingBan(config, environment) : undefined
  if (ban !== undefined) logger.warn(String(ban))
  const parts = {
    config,
    name,
    environment,
    probe: options.probe,
    logger,
    storage,
    backupFolder: environment.disk && chooseBackupFolder(config),
    foundingBan: ban,
    vendor,
    borrowKey,
    security,
    destination,
  }
  let node: Node
  try {
    node = new Node(parts)
  } catch (error) {
    // The member could not be constructed, for example because its data is damaged or was written by a newer version.
    // Close the storage, so that a repair tool can open the data directory.
    await storage.close()
    throw error
  }
  try {
    await node.start(options.patience, options.onListenDelayed)
  } catch (error) {
    await node.close()
    throw error
  }
  return node
}
