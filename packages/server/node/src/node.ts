import type { Ledger, Sink } from '@tranca/ledger'
import type { NodeStorage } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import { measureEnvironment } from './admin/environment-metrics.ts'
import { type Assembly, assemble } from './assembly/assemble.ts'
import type { NodeControl } from './assembly/node-control.ts'
import { listenAddresses } from './config/load.ts'
import { fieldsForRestart } from './config/reload.ts'
import type { Config } from './config/schema.ts'
import { ElectionDelay } from './duties/election-delay.ts'
import { ticksBeforeStanding } from './duties/failover.ts'
import { Ticker } from './duties/ticker.ts'
import { type Cancel, systemClock } from './environment/clock.ts'
import { type Environment, randomHex } from './environment/environment.ts'
import { listenPatiently, type OnListenDelayed } from './environment/listen-patiently.ts'
import type { LogDestination } from './environment/log-destination.ts'
import { NodeError } from './errors.ts'
import type { BorrowKey } from './licenses/borrow-key.ts'
import type { Vendor } from './licenses/vendor-key.ts'
import { limits } from './limits.ts'
import { AddressBook } from './parts/address-book.ts'
import type { NodeContext } from './parts/context.ts'
import { Metrics } from './parts/metrics.ts'
import { namedLog } from './parts/named-log.ts'
import type { ListenWithRetry, Parts } from './parts/part.ts'
import type { Probe } from './parts/probe.ts'
import { Checkpointer } from './replica/checkpointer.ts'
import { conversionOf, openLedger } from './replica/conversion.ts'
import { newCore } from './replica/core.ts'
import { Replica } from './replica/replica.ts'
import { ticksOf } from './replica/ticks.ts'
import type { RefusedClients } from './security/refused-clients.ts'
import type { Security } from './security/security.ts'

/**
 * One running cluster member. This class starts the parts (components) that `assembly/` builds, and stops them in
 * order. It contains no business rules. `parts/part.ts` explains what a part is, and `parts/README.md` explains how to
 * add one.
 */
export class Node {
  /** Resolves when the node has stopped: with the error that stopped it, or undefined after `close`. */
  readonly whenStopped: Promise<Error | undefined>
  /**
   * The record of refused clients. The HTTP gateway that runs beside this member adds the clients that it has refused.
   */
  readonly refusedClients: RefusedClients
  readonly #context: NodeContext
  readonly #security: Security
  readonly #assembly: Assembly
  readonly #parts: Parts
  #ledger: Ledger
  #replica: Replica | undefined
  #ticker: Ticker | undefined
  /**
   * The lifecycle state of the member. `leaving` means that the member was asked to stop and first transfers
   * leadership.
   */
  #status: 'opening' | 'open' | 'leaving' | 'closing' | 'closed' = 'opening'
  /**
   * The ledger with which Raft will start, saved if the member was admitted to the cluster while it was still opening
   * its listeners. `start` starts Raft with this ledger when all listeners are open.
   */
  #pendingLedger: Ledger | undefined
  #resolveStopped: (error: Error | undefined) => void = () => {}

  constructor(options: {
    config: Config
    name: string
    environment: Environment
    probe: Probe | undefined
    logger: Logger
    storage: NodeStorage
    backupFolder: string | undefined
    foundingBan: Sentence | undefined
    vendor: Vendor | undefined
    borrowKey: BorrowKey | undefined
    security: Security
    destination: Pick<LogDestination, 'errors' | 'lost'>
  }) {
    const { config, destination, environment, name, probe, security, storage } = options
    const { clock } = environment
    this.whenStopped = new Promise((resolve) => {
      this.#resolveStopped = resolve
    })
    const sink: Sink = {
      answer: (session, id, result) => {
        for (const part of this.#parts.with('answered')) part.answered(session, id, result)
      },
      event: (event) => {
        for (const part of this.#parts.with('event')) part.event(event)
      },
      lockMissed: (miss) => {
        for (const part of this.#parts.with('lockMissed')) part.lockMissed(miss)
      },
    }
    const rows = [...storage.rows]
    storage.releaseRows()
    this.#ledger = openLedger(rows, { sink, levelMax: environment.featureLevel })
    const ledger = () => this.#ledger
    const replica = () => this.#replica
    const fail = (error: Error) => this.#fail(error)
    const members = new AddressBook(config.members, ledger)
    const logger = namedLog(options.logger, (id) => members.find(id)?.name)
    const metrics = new Metrics({ process: clock === systemClock })
    measureEnvironment(metrics, { destination, security })
    const context = {
      config,
      name,
      environment,
      probe,
      logger,
      storage,
      backupFolder: options.backupFolder,
      foundingBan: options.foundingBan,
      metrics,
      members,
      ledger,
      replica,
      fail,
    }
    this.#context = context
    this.#security = security

    const control: NodeControl = {
      sink,
      parts: () => this.#parts,
      isOpen: () => this.#status === 'open',
      enter: (begins) => this.#startReplica(begins),
      replaceLedger: (now) => {
        this.#ledger = now
      },
      membersChanged: () => this.#membersChanged(),
      afterPassedTicks: (handle) => (this.#ticker ? this.#ticker.afterPassedTicks(handle) : handle()),
      retire: () => this.#retire(),
    }
    this.#assembly = assemble(context, control, options)
    this.#parts = this.#assembly.parts
    this.refusedClients = this.#assembly.refusedClients
  }

  /**
   * The addresses on which this member listens. They have the actual ports, even if the configuration specifies port 0.
   */
  get addresses(): { client: string; admin?: string } {
    const { admin, client } = listenAddresses(this.#context.config)
    const at = (address: string, { port }: { port: number }) => address.replace(/\d+$/, String(port))
    return {
      client: at(client, this.#assembly.clients),
      ...(admin && this.#assembly.adminPort.port > 0 && { admin: at(admin, this.#assembly.adminPort) }),
    }
  }

  /**
   * Opens the member's listeners, and starts its parts (components) and its timer.
   *
   * @param patience if given, an address that is not available yet is retried until this signal aborts
   */
  async start(patience?: AbortSignal, onDelayed?: OnListenDelayed): Promise<void> {
    const { config, environment, logger, storage } = this.#context
    const { clock } = environment
    const patiently: ListenWithRetry = (address, open) =>
      listenPatiently({ address, open, patience, onDelayed, clock, logger })
    try {
      for (const part of this.#parts.with('listen')) await part.listen(patiently)
    } catch (cause) {
      throw new NodeError('LISTEN_FAILED', `cannot listen: ${(cause as Error).message}`, { cause })
    }
    // A disk failure may have stopped the member while its listeners were opening.
    if (this.#status !== 'opening') return
    this.#status = 'open'
    const listen = listenAddresses(config)
    logger.info({ ...listen, starts: storage.starts, index: storage.log.lastIndex() }, 'node starts')
    for (const part of this.#parts.with('start')) part.start()
    const { tickMs, heartbeatTick, electionTick } = ticksOf(config.timing)
    const electionDelay = new ElectionDelay(electionTick, logger)
    let ticks = 0
    const tick = (): void => {
      if (!this.#replica) return
      if (!electionDelay.skipsTick(this.#replica.raft)) {
        this.#replica.tick()
        for (const part of this.#parts.with('raftTick')) part.raftTick()
      }
      // On a leader, run the periodic `tick` hooks of the node's components at the same moment as the Raft heartbeat,
      // so that their messages and the heartbeat share network packets.
      const { role, ticksUntilDue } = this.#replica.raft
      ticks = role === 'leader' && ticksUntilDue === heartbeatTick ? 0 : (ticks + 1) % heartbeatTick
      if (ticks === 0) for (const part of this.#parts.with('tick')) part.tick()
    }
    // Lease-based reads need each Raft tick to run on time, so ticks are not batched in that mode.
    const ticksUntilDue = (): number =>
      config.reads.mode === 'lease' ? 1 : (this.#replica?.raft.ticksUntilDue ?? 1)
    this.#ticker = new Ticker(clock, tickMs, tick, ticksUntilDue)
    if (this.#pendingLedger) this.#startReplica(this.#pendingLedger)
  }

  /**
   * Reads the configuration again and applies the settings that can change at run time: the sections `access` (such as
   * tokens and rights) and `log`, added members, and new certificate files. An invalid configuration changes nothing,
   * and causes a warning until a reload succeeds.
   */
  reload(read: () => Config): void {
    const { logger } = this.#context
    let config: Config
    try {
      config = read()
    } catch (error) {
      for (const part of this.#parts.with('reloadRefused')) part.reloadRefused(error as Error)
      return logger.error({ err: error }, 'the new configuration cannot be used; the old one stays in use')
    }
    this.#security.reload(config)
    for (const part of this.#parts.with('reloaded')) part.reloaded(config)
    logger.level = config.log.level
    const restart = fieldsForRestart(this.#context.config, config)
    logger.info({ ...(restart.length > 0 && { restart }) }, 'configuration read again')
  }

  /** Stops the member gracefully. A leader first transfers leadership. */
  async close(): Promise<void> {
    if (this.#status === 'opening' || this.#status === 'open') {
      this.#status = 'leaving'
      if (this.#replica?.isServing) await this.#assembly.admin.handOver('stopping')
      // A disk failure may already have stopped the member during the transfer of leadership.
      if (this.#isLeaving) return this.#stop(undefined)
    }
    await this.whenStopped
  }

  get #isLeaving(): boolean {
    return this.#status === 'leaving'
  }

  async #stop(error: Error | undefined): Promise<void> {
    const { logger, storage } = this.#context
    this.#status = 'closing'
    this.#ticker?.stop()
    this.#replica?.stop()
    for (const part of this.#parts.with('stop')) {
      const stopped = part.stop()
      const message = `${part.constructor.name} does not stop in time: the node stops without it`
      await (stopped && this.#waitWithTimeout(stopped, limits.partStopMs, message))
    }
    const settled =
      error === undefined
        ? this.#assembly.storing
            .settle()
            .catch((cause: unknown) => logger.warn({ err: cause }, 'the last commit index is not written'))
        : Promise.resolve()
    // It is safe to stop without waiting for a hung disk, because no write was acknowledged before the disk confirmed
    // it.
    const closed = settled.then(() => storage.close())
    await this.#waitWithTimeout(closed, limits.closeMs, 'the disk does not answer: the node stops without it')
    this.#status = 'closed'
    logger.info('node stopped')
    this.#resolveStopped(error)
  }

  /**
   * Waits for `closed`, but at most for `limitMs`, and logs `message` on a timeout. A hung disk or device must not
   * prevent the process from exiting.
   */
  async #waitWithTimeout(closed: Promise<void>, limitMs: number, message: string): Promise<void> {
    let cancel: Cancel | undefined
    const late = new Promise<void>((resolve) => {
      cancel = this.#context.environment.clock.after(limitMs, () => {
        this.#context.logger.error(message)
        resolve()
      })
    })
    await Promise.race([closed, late])
    cancel?.()
  }

  /**
   * Stops this member after its removal from the cluster. The stop is delayed by two heartbeats, so that the request
   * for the removal gets its response. A leader transfers leadership first.
   */
  #retire(): void {
    const { config, environment } = this.#context
    environment.clock.after(2 * config.timing.heartbeatMs, () => {
      this.close().catch((error: unknown) => this.#resolveStopped(error as Error))
    })
  }

  #fail(error: Error): void {
    if (this.#status === 'closing' || this.#status === 'closed') return
    this.#context.logger.fatal({ err: error }, 'the node must stop')
    this.#stop(error).catch((cause: unknown) => this.#resolveStopped(cause as Error))
  }

  #membersChanged(): void {
    for (const part of this.#parts.with('membersChanged')) part.membersChanged()
  }

  /** Starts Raft with the given ledger, so that the member takes part in its cluster. */
  #startReplica(ledger: Ledger): void {
    if (this.#status === 'opening') this.#pendingLedger = ledger
    if (this.#status !== 'open') return
    const { config, environment, probe, storage } = this.#context
    const { clock, random } = environment
    const { index: applied, confState } = storage.meta
    this.#ledger = ledger
    const raft = newCore({
      config,
      storage: storage.log,
      applied,
      random: (ticks) => {
        const { voters } = this.#replica?.confState ?? confState
        return ticksBeforeStanding({ self: config.id, voters, ticks, random })
      },
      mayCampaign: () => this.#parts.with('mayStand').every((part) => part.mayStand()),
      eligibility: this.#assembly.hardlocks.eligibility,
    })
    const replica: Replica = new Replica({
      raft,
      ledger,
      clock,
      dateMs: () => this.#assembly.clocks.dateMs(replica.confState.voters),
      probe,
      nonce: () => randomHex(environment, 8),
      levelMax: environment.featureLevel,
      applied,
      confState,
      checkpointer: new Checkpointer({
        ports: this.#assembly.storing,
        every: config.checkpoint,
        ledger: () => conversionOf(replica.ledger) ?? replica.ledger,
        timeMs: ledger.timeMs,
      }),
      ports: this.#assembly.replicaPorts,
    })
    this.#replica = replica
    for (const part of this.#parts.with('takesPart')) part.takesPart(replica)
    replica.schedule()
  }
}
