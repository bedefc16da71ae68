import {
  type Config,
  configSchema,
  type Environment,
  type Node,
  NodeError,
  openNode,
  type Replica,
} from '@tranca/node'
import { featureLevel } from '@tranca/protocol'
import { diskStores, forgetLocks, openNodeStorage, resetForRejoin, StorageRefusal } from '@tranca/storage'
import type { Random } from '@tranca/tool'
import type { Panel } from '../check/panel.ts'
import { borrowKeyFile } from '../workload/borrow-key.ts'
import { vendorPublicKey } from '../workload/vendor.ts'
import type { SimulatedDisk } from '../world/disk.ts'
import type { Dongles } from '../world/dongles.ts'
import type { Host } from '../world/host.ts'
import type { SharedAddress } from '../world/shared-address.ts'
import type { World } from '../world/world.ts'
import { loggerOf } from './logger.ts'

export interface Address {
  readonly id: number
  readonly name: string
  readonly peer: string
  readonly client: string
}

/** The common settings of all nodes of a run. */
export interface Settings {
  /** The name of the cluster. Default: `simulated`. */
  readonly cluster?: string
  readonly founders: readonly Address[]
  readonly timing: { readonly heartbeatMs: number; readonly electionMs: number }
  readonly checkpoint: { readonly entries: number; readonly size: number; readonly keepSize: number }
  readonly segmentSize: number
  /** The vendor's service. Default: none. */
  readonly validation?: { readonly url: string; readonly timeoutMs: number }
  /** What the version can do that the members begin with; some start with the one before. Default: today's. */
  readonly featureLevel?: number
  /** No start of a member brings today's version. */
  readonly keepsLevel?: boolean
}

const directory = 'data'
const clusterId = 'simulated'

export type MemberStatus = 'off' | 'starting' | 'up' | 'stopping'

/** One member: a machine with a disk, on which the shipping node runs, dies and starts again. */
export class Member {
  address: Address
  readonly host: Host
  readonly disk: SimulatedDisk
  status: MemberStatus = 'off'
  /** Of the life that runs now, once it takes part. */
  replica: Replica | undefined
  /** Its disk lost or changed something: until it knows that it votes again, it does not count. */
  isTainted = false
  /**
   * True if this member was stopped while a copy of it ran. A member that has met the copy later takes the original for
   * one that has lost data.
   */
  hadStandIn = false
  /** The start was refused for what the disk holds: an administrator has to look. */
  refusal: string | undefined
  /** Not before this time it is started again. */
  restartMs = 0
  /** It left the cluster, or will know soon that it has. */
  isRemoved = false
  /** It stopped because it is older than a restore. It is started again only when somebody says so. */
  isShutOut = false
  /** There are or were copies of its directory. */
  wasCopied = false
  /** The cluster was asked to remove it: it stops by itself when it hears of that. */
  isLeaving = false
  readonly #world: World
  readonly #panel: Panel
  readonly #dongles: Dongles | undefined
  readonly #sharedAddress: SharedAddress | undefined
  /** Whom the configuration names: what a node without a ledger knows of the others. */
  founders: readonly Address[]
  readonly #settings: Settings
  #node: Node | undefined
  readonly #random: Random
  #level: number

  constructor(options: {
    world: World
    panel: Panel
    settings: Settings
    address: Address
    host: Host
    disk: SimulatedDisk
    dongles: Dongles | undefined
    sharedAddress: SharedAddress | undefined
  }) {
    this.#dongles = options.dongles
    this.#sharedAddress = options.sharedAddress
    this.#world = options.world
    this.#panel = options.panel
    this.#settings = options.settings
    this.founders = options.settings.founders
    this.#random = options.world.random.fork()
    this.#level = options.settings.featureLevel ?? featureLevel
    this.address = options.address
    this.host = options.host
    this.disk = options.disk
  }

  get id(): number {
    return this.address.id
  }

  /** What its version can do. */
  get level(): number {
    return this.#level
  }

  get name(): string {
    return this.address.name
  }

  get isUp(): boolean {
    return this.status === 'up'
  }

  get isServing(): boolean {
    return this.isUp && this.replica?.isServing === true
  }

  /** A rolling upgrade: some starts are the first of the new version, and nobody goes back. */
  #version(): number {
    if (this.#level < featureLevel && !this.#settings.keepsLevel && this.#random.chance(0.4)) {
      this.#level = featureLevel
      this.#world.trace.say(this.name, 'is upgraded')
    }
    return this.#level
  }

  /** From its next start on the others reach it elsewhere. */
  moveTo(peer: string): void {
    this.address = { ...this.address, peer }
  }

  /** Starts the process. */
  start(): void {
    if (this.status !== 'off') return
    this.host.kill()
    this.host.isPowered = true
    this.status = 'starting'
    this.isShutOut = false
    this.disk.hasFailed = this.disk.disk.capacity < Number.POSITIVE_INFINITY
    const { life } = this.host
    const world = this.#world
    world.trace.say(this.name, 'starts')
    const isThis = () => this.host.life === life
    const options = {
      logger: loggerOf(world.trace, this.name),
      environment: {
        ...world.nodeEnvironment(this.host),
        openStorage: this.#openStorage,
        ...this.#hardlocks(),
        ...(this.#sharedAddress && { openAddressMachine: () => this.#sharedAddress!.open(this.host) }),
        featureLevel: this.#version(),
      },
      probe: this.#panel.probe(
        { id: this.id, name: this.name, nowMs: () => this.host.nowMs() },
        {
          started: (replica) => {
            this.replica = replica
          },
          lostVote: () => {
            this.isTainted = true
          },
          votesAgain: () => {
            this.isTainted = false
          },
        },
      ),
    }
    openNode(this.config(), options).then(
      (node) => {
        if (!isThis()) return
        this.#node = node
        this.status = 'up'
        node.whenStopped.then((error) => {
          if (isThis()) this.#stopped(error)
        }, this.#broken)
      },
      (error: unknown) => {
        if (isThis()) this.#stopped(error as Error)
      },
    )
  }

  /** The process is killed, or the machine loses its power. */
  crash(options: { machine: boolean }): void {
    if (this.status === 'off') return
    this.#world.trace.say(this.name, options.machine ? 'loses its power' : 'is killed')
    const { life } = this.host
    this.#off(options)
    this.host.isPowered = !options.machine
    this.#world.network.processDied(this.host, life)
    this.disk.disk.crash()
    forgetLocks(this.disk.disk)
  }

  /** Stops in order. */
  close(): void {
    if (this.status !== 'up' || this.#node === undefined) return
    this.#world.trace.say(this.name, 'is stopped')
    this.status = 'stopping'
    this.#node.close().catch(this.#broken)
  }

  /** An administrator stops it for good: the next start is a repair. */
  setAside(reason: string): void {
    this.isTainted = true
    this.refusal = reason
    this.close()
  }

  /** What an administrator does with a node that refuses to start: the directory is set aside, and it rejoins. */
  async repair(): Promise<void> {
    this.host.kill()
    const { life } = this.host
    this.#world.trace.say(this.name, `is repaired: ${this.refusal ?? 'as told'}`)
    this.status = 'starting'
    try {
      const owner = {
        clusterId: this.#settings.cluster ?? clusterId,
        nodeId: String(this.id),
        directoryId: `repaired at ${this.#world.schedule.nowMs}`,
      }
      await resetForRejoin({ ...this.storageOptions(), directory, ...owner })
    } catch (error) {
      // The program has ended, and with it all that it had open.
      forgetLocks(this.disk.disk)
      throw error
    }
    if (this.host.life !== life) return
    this.refusal = undefined
    this.status = 'off'
  }

  /** The rows of the ledger that runs, sorted, as text. */
  rows(): string[] {
    const rows = [...(this.replica?.ledger.rows() ?? [])]
    return rows.map(({ key, value }) => `${key} ${JSON.stringify(value)}`).sort()
  }

  /** Under virtual time, as all of this machine. */
  #hardlocks(): Partial<Environment> {
    const dongles = this.#dongles
    if (dongles === undefined) return {}
    return { openHardlock: () => dongles.open(this.id, (ms, run) => void this.host.after(ms, run)) }
  }

  readonly #openStorage: typeof openNodeStorage = (options) =>
    openNodeStorage({ ...options, ...this.storageOptions(options.limits) })

  storageOptions(limits: object = {}) {
    const { segmentSize } = this.#settings
    return {
      disk: this.disk.disk,
      stores: diskStores(this.disk.disk),
      // Whole ledgers are small here: nobody else waits for a turn of the event loop.
      limits: { ...limits, segmentSize, freeSpaceMin: 2 * segmentSize, rowsPerTurn: 1_000_000 },
    }
  }

  config(): Config {
    const { timing, checkpoint, validation } = this.#settings
    const { id, peer, client } = this.address
    return configSchema.parse({
      cluster: this.#settings.cluster ?? clusterId,
      id,
      data: directory,
      members: this.founders,
      listen: { peer, client },
      insecure: true,
      license: {
        vendorPublicKey: vendorPublicKey(),
        borrowKey: borrowKeyFile(),
        ...(validation && { validation }),
      },
      timing,
      checkpoint,
      ...(this.#sharedAddress && { virtualAddress: this.#sharedAddress.config }),
      ...(this.#dongles && { hardlock: { devices: [{ driver: 'yubikey-hmac' }] } }),
    })
  }

  #stopped(error: Error | undefined): void {
    const { life } = this.host
    const wasStopping = this.status === 'stopping'
    this.#world.trace.say(this.name, `has stopped${error === undefined ? '' : `: ${error.message}`}`)
    this.#off({ machine: false })
    this.#world.network.processDied(this.host, life)
    forgetLocks(this.disk.disk)
    if (this.isRemoved) return
    if (error === undefined) {
      if (!wasStopping && !this.isLeaving) this.#world.complain('stops', `${this.name} stopped by itself`)
      return
    }
    if (error instanceof NodeError && error.code === 'SUPERSEDED') {
      this.isShutOut = true
      this.restartMs = Number.POSITIVE_INFINITY
      return
    }
    // A copy was this member, or still is: started again, it hears what it has missed.
    if (error instanceof NodeError && (error.code === 'DISPLACED' || error.code === 'ANOTHER_RUN')) {
      if (!this.wasCopied) this.#world.complain('stops', `${this.name} stopped: ${error.message}`)
    } else if (error instanceof StorageRefusal && this.isTainted) this.refusal = error.message
    else if (!this.disk.mayRefuse) this.#world.complain('stops', `${this.name} stopped: ${error.message}`)
  }

  #off(options: { machine: boolean }): void {
    this.host.kill()
    this.#sharedAddress?.nodeDied(this.host, options)
    this.status = 'off'
    this.replica = undefined
    this.#node = undefined
  }

  readonly #broken = (error: unknown): void => {
    this.#world.complain('stops', `${this.name}: ${(error as Error).stack}`)
  }
}
