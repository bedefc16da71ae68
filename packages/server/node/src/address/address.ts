import type { Sentence } from '@tranca/tool/sentences'
import { type AddressMachine, type AddressState, VirtualAddress } from '@tranca/virtual-address'
import { addressPlace, addressTimes, type VirtualAddressConfig } from '../config/virtual-address.ts'
import { limits } from '../limits.ts'
import type { FollowsLeader } from '../members/hand-overs.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import type { Hello } from '../peers/greeting.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import { say } from '../texts/reports.ts'
import { checkKnockAt, decodeAddressMessage, encodeAddressMessage } from './messages.ts'
import { unlessWitness } from './witness-machine.ts'

/**
 * The states of the virtual IP address in which clients cannot reach this leader at that address until an administrator
 * intervenes.
 */
const troubles: ReadonlySet<AddressState> = new Set(['taken', 'noPermission', 'interfaceDown', 'failed'])

type AddressPeers = Pick<PeerHub, 'send' | 'machineOf' | 'reachedBy'>

const HELPER_DIED = 'the helper process for the virtual address died, and was started again'
const NOT_ANNOUNCED =
  'the virtual address was not announced, so other machines may still send to its old place'

/**
 * Manages the virtual IP address, the single address that ERP servers use for the cluster. This member's machine holds
 * the address while the member is the leader, if the machine is able to.
 */
export class Address implements Part, FollowsLeader {
  readonly #context: NodeContext
  readonly #config: VirtualAddressConfig
  readonly #machine: AddressMachine
  readonly #peers: AddressPeers
  readonly #handOver: () => Promise<void>
  /** The error message for each member whose configuration has a different virtual IP address, by member id. */
  readonly #addressConflicts = new Map<number, Sentence>()
  #address: VirtualAddress | undefined
  #waitTicks = 0
  /**
   * The reason that was last logged for a failure to announce the virtual IP address to the network. It is kept so that
   * the same failure is logged only once.
   */
  #announceFailure: string | undefined
  #slowMove: string | undefined
  /**
   * The number of restarts of the helper process (which sets the virtual IP address) that have been logged.
   * `#restartedMs` is the time at which the last one was logged.
   */
  #restarts = 0
  #restartedMs = Number.NEGATIVE_INFINITY

  constructor(
    context: NodeContext,
    options: {
      readonly config: VirtualAddressConfig
      readonly machine: AddressMachine
      readonly peers: AddressPeers
      /** Transfers leadership to a member whose machine can hold the virtual IP address, if there is such a member. */
      readonly handOver: () => Promise<void>
    },
  ) {
    this.#context = context
    this.#config = options.config
    this.#machine = options.machine
    this.#peers = options.peers
    this.#handOver = options.handOver
    const { metrics } = context
    const isHeld = () => Number(this.#address?.isHeld ?? false)
    metrics.gauge('tranca_address_held', '1 while the virtual address is at this machine', isHeld)
    const moves = () => this.#address?.status.moves ?? 0
    metrics.total('tranca_address_moves_total', 'How many times this machine took the virtual address', moves)
    const restarts = () => this.#machine.restarts ?? 0
    metrics.total('tranca_address_helper_restarts_total', `How many times ${HELPER_DIED}`, restarts)
  }

  readonly messages = new Map([
    [
      FrameKind.address,
      (from: number, bytes: Buffer) =>
        this.#address?.receive(from, checkKnockAt(decodeAddressMessage(bytes), this.#peers.machineOf(from))),
    ],
  ])

  takesPart(replica: Replica): void {
    const { config, environment, logger, members, storage } = this.#context
    const { address, prefix, interface: device } = addressPlace(this.#config)
    const times = addressTimes(this.#config, config.timing)
    // A leader that loses contact with the other members may keep the virtual IP address for a limited time, called its
    // lease. An additional, shorter lease speeds up the failover. Use the short lease only if the ordinary one is at
    // its minimum: an administrator who has raised the election timeout or set a lifetime for the address wants the
    // cluster to tolerate longer delays.
    const hasShortLease = times.leaseMs === limits.addressLeaseMsMin
    this.#address = new VirtualAddress({
      self: config.id,
      ...times,
      knockAt: hasShortLease ? (leader) => this.#peers.reachedBy(leader) : undefined,
      named: { address: `${address}/${prefix}`, interface: device },
      clock: environment.clock,
      machine: unlessWitness(this.#machine, () => this.#isWitness),
      term: () => storage.log.durableEnd.term,
      others: () => members.all().flatMap(({ id }) => (id === config.id ? [] : [id])),
      isMajority: (others) => {
        const { voters, votersOutgoing } = replica.confState
        return [voters, votersOutgoing].every((group) => {
          const there = group.filter((id) => id === config.id || others.has(id))
          return group.length === 0 || 2 * there.length > group.length
        })
      },
      send: (to, message) => void this.#peers.send(to, FrameKind.address, [[encodeAddressMessage(message)]]),
      changed: (state, reason) => {
        if (this.#isWitness) return
        const isTrouble = troubles.has(state) || state === 'lost'
        logger[isTrouble ? 'warn' : 'info']({ address, state, reason }, 'virtual address')
      },
    })
  }

  serving(): void {
    this.stay()
  }

  leadershipChanged({ role }: Leadership): void {
    if (role !== 'leader') this.#address?.follow()
    if (role === 'candidate') this.#address?.stand()
  }

  /**
   * Handles the report that another member's process had ended at `sinceMs`, so that its lease on the virtual IP
   * address can end early.
   *
   * The last lease request of the dead process may arrive just after `sinceMs`, and must not be mistaken for a request
   * of the restarted member. So the minimum time that a process needs to start is added to `sinceMs`.
   */
  gone(member: number, sinceMs: number): void {
    this.#address?.gone(member, sinceMs + limits.processStartMsMin)
  }

  /**
   * Records that a TCP connection has arrived at the port on which the members talk to each other. The connection may
   * be a knock: an empty connection from the leader's machine, which lets the leader keep the virtual IP address a
   * moment longer.
   */
  knocked(): void {
    this.#address?.knocked()
  }

  tick(): void {
    this.#address?.heartbeat()
    this.#watchHelper()
    this.#watchAnnouncements()
    this.#watchLease()
    this.#handOverIfUnable()
  }

  /**
   * Logs a warning when the helper process that sets the virtual IP address has been restarted. A timely restart does
   * no harm, but an administrator should still know about it.
   */
  #watchHelper(): void {
    const { restarts = 0 } = this.#machine
    if (restarts === this.#restarts) return
    this.#restarts = restarts
    this.#restartedMs = this.#context.environment.clock.nowMs()
    this.#context.logger.warn({ restarts }, HELPER_DIED)
  }

  #watchAnnouncements(): void {
    const reason = this.#address?.announceFailure
    if (reason === this.#announceFailure) return
    this.#announceFailure = reason
    if (reason !== undefined)
      this.#context.logger.warn({ address: this.#config.address, reason }, NOT_ANNOUNCED)
  }

  #watchLease(): void {
    const reason = this.#address?.slowMove
    if (reason === this.#slowMove) return
    this.#slowMove = reason
    if (!this.#address?.isHeld) return
    const lease = reason === undefined ? 'short' : 'long'
    this.#context.logger.info(
      { address: this.#config.address, lease, reason },
      'lease of the virtual address',
    )
  }

  /**
   * Transfers leadership if this leader's machine cannot take the virtual IP address and another member's machine can.
   */
  #handOverIfUnable(): void {
    if (this.#waitTicks > 0) {
      this.#waitTicks--
      return
    }
    const state = this.#address?.state
    const isInTheWay = state === 'interfaceDown' || state === 'noPermission' || state === 'failed'
    if (
      !isInTheWay ||
      this.#isWitness ||
      !this.#context.replica()?.isServing ||
      this.#address?.able.length === 0
    )
      return
    this.#waitTicks = limits.addressHandOverTicks
    this.#handOver().catch((error: unknown) => this.#context.fail(error as Error))
  }

  async leave(): Promise<void> {
    await this.#address?.leave()
  }

  stay(): void {
    const replica = this.#context.replica()
    if (!replica?.isServing) return
    // If an administrator's program moves the virtual IP address, a failure of that program causes a transfer of
    // leadership only after a delay. A problem that makes the program fail on this member usually makes it fail on the
    // other members too.
    if (this.#config.mode === 'command') {
      const waitMs = limits.addressProgramTimes * this.#config.commandSeconds * 1_000
      this.#waitTicks = Math.ceil(waitMs / this.#context.config.timing.heartbeatMs)
    }
    this.#address?.lead(replica.leadership.term)
  }

  suits(member: number): boolean {
    return this.#address?.able.includes(member) ?? true
  }

  /**
   * Returns the reason to refuse a connection from another member whose configuration has a different virtual IP
   * address. Returns undefined if that member has the same address or none.
   */
  disagreement({ id, name, virtualAddress: theirs }: Hello): string | undefined {
    const own = this.#config.address
    if (theirs === '' || theirs === own) {
      this.#addressConflicts.delete(id)
      return undefined
    }
    const problem = say('addressesDiffer', { name, theirs, self: this.#context.name, own })
    this.#addressConflicts.set(id, problem)
    return String(problem)
  }

  complaints(): Sentence[] {
    const found = [...this.#addressConflicts.values()]
    const trouble = this.#trouble
    return trouble !== undefined && this.#context.replica()?.isServing ? [...found, trouble] : found
  }

  warnings(): Sentence[] {
    const trouble = this.#trouble
    const found = trouble !== undefined && !this.#context.replica()?.isServing ? [trouble] : []
    if (this.#announceFailure !== undefined)
      found.push(say('addressUnannounced', { reason: this.#announceFailure }))
    if (this.#context.environment.clock.nowMs() - this.#restartedMs > limits.addressHelperMs) return found
    return [...found, say('helperDied', { count: this.#restarts })]
  }

  status(): object {
    return this.#address ? { virtualAddress: this.#status } : {}
  }

  async stop(): Promise<void> {
    await this.#address?.close()
    await this.#machine.close()
  }

  get #isWitness(): boolean {
    return this.#context.members.isWitness(this.#context.config.id)
  }

  get #trouble(): Sentence | undefined {
    const status = this.#address?.status
    if (status === undefined || this.#isWitness) return undefined
    const { address, interface: device, reason, state } = status
    if (state === 'held' && reason !== undefined) return say('addressTwice', { address, reason })
    if (!troubles.has(state)) return undefined
    return say('addressRefused', { address, device, reason: reason ?? state })
  }

  get #status(): object {
    const { seenBy, sinceMs, leftMs, ...status } = this.#address!.status
    const nameOf = (id: number) => this.#context.members.find(id)?.name ?? `${id}`
    const isExcused = this.#isWitness && troubles.has(status.state)
    return {
      ...status,
      reason: status.reason ?? this.#address!.slowMove,
      ...(isExcused && { state: 'none', reason: undefined }),
      sinceMs: Math.round(sinceMs),
      leftMs: Math.round(leftMs),
      seenBy: seenBy.map(nameOf),
    }
  }
}
