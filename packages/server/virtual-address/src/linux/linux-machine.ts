import { writeFile } from 'node:fs/promises'
import { isIPv6 } from 'node:net'
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises'
import type { Outcome } from '../keeper.ts'
import { limits } from '../limits.ts'
import type { AddressMachine, ShortLease } from '../machine.ts'
import { Orders } from '../orders.ts'
import { ShortLeaseGuard } from '../short-lease.ts'
import { Announcer } from './announcer.ts'
import { execute } from './command.ts'
import { canonical, type InterfaceView, interfacesOf } from './interface.ts'
import { Ip } from './ip.ts'
import { canKnock, knock } from './knock.ts'

/** Milliseconds of the machine's monotonic clock. All processes of the machine see the same clock. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

export interface InterfaceAddress {
  readonly address: string
  readonly prefix: number
  readonly interface: string
}

type ShownAddress = InterfaceView['addresses'][number]

/**
 * The address at an interface of Linux, set with iproute2. It has a lifetime, so the kernel removes it when nobody
 * renews it, even if this process is frozen. Normally this process removes it, at the end of the shorter lease.
 *
 * An address without a lifetime, or with the long one of DHCP, belongs to the configuration of the machine. It is never
 * changed.
 */
export class LinuxMachine implements AddressMachine {
  readonly #place: InterfaceAddress
  /**
   * The prefix length with which the virtual address is set. For IPv4 it is 32, whatever the network's prefix is. With the
   * network's prefix, the virtual address would become the subnet's primary address whenever it is set before the
   * machine's own, and Linux deletes all secondary addresses together with the primary one. IPv6 has no such rule.
   */
  readonly #prefix: number
  readonly #isV6: boolean
  readonly #ip = new Ip()
  readonly #announcer: Announcer
  #deadline: NodeJS.Timeout | undefined
  #isHere = false
  #canKnock = false
  /** The `untilMs` that the kernel was told last. */
  #kernelMs = 0
  #resetting: Promise<void> = Promise.resolve()
  readonly #orders = new Orders()
  readonly #short: ShortLeaseGuard = new ShortLeaseGuard({
    nowMs: monotonicMs,
    after: afterReading,
    knock,
    ended: () => void this.#orders.inTurn(async () => (this.#short.isOver ? this.#drop() : { kind: 'drop' })),
  })

  constructor(place: InterfaceAddress) {
    this.#place = place
    this.#isV6 = isIPv6(place.address)
    this.#prefix = this.#isV6 ? place.prefix : 32
    this.#announcer = new Announcer(place.address, place.interface)
    void canKnock().then((isAble) => {
      this.#canKnock = isAble
    })
  }

  probe(): Promise<Outcome> {
    return this.#orders.inTurn(() => this.#probe())
  }

  /** Takes or keeps the virtual address. All times are on the clock of `monotonicMs`. */
  async renew(untilMs: number, leasedMs = untilMs, short?: ShortLease): Promise<Outcome> {
    const outcome = await this.#orders.inTurn(() => this.#renew(untilMs, Math.min(leasedMs, untilMs), short))
    return short === undefined || !this.#canKnock || 'obstacle' in outcome
      ? outcome
      : { ...outcome, kind: 'renew', keepsShortLease: true }
  }

  drop(): Promise<Outcome> {
    return this.#orders.inTurn(() => this.#drop())
  }

  async close(): Promise<void> {
    await this.drop()
    await this.#resetting
    this.release()
  }

  /** Ends the processes of this object, and does not change the address. */
  release(): void {
    this.#ip.close()
  }

  async #probe(): Promise<Outcome> {
    const { address, interface: device } = this.#place
    const view = await this.#look()
    if ('reason' in view) return { kind: 'probe', ...view }
    if (!this.#found([view]).every(isLeased)) {
      const reason = `${device} has ${address} permanently: remove it from the network configuration of this machine`
      return { kind: 'probe', obstacle: 'failed', reason }
    }
    const missing = await this.#announcer.missingProgram()
    if (missing !== undefined) return { kind: 'probe', obstacle: 'failed', reason: missing }
    const entry = `${address} dev ${device}`
    for (let probe = 0; probe < limits.probes; probe++) {
      // If an entry has failed before, the kernel asks again (ARP or neighbor discovery) when the entry is used.
      const ask = [`neighbor replace ${entry} nud failed`, `neighbor replace ${entry} nud none use`]
      const { said } = await this.#ip.ask(...ask)
      if (isDenied(said)) return { kind: 'probe', obstacle: 'noPermission', reason: said }
      await delay(limits.probeWaitMs)
      const { tables } = await this.#ip.ask(`neighbor show to ${entry}`)
      const [found] = (tables[0] ?? []) as readonly { lladdr?: string }[]
      if (found?.lladdr !== undefined) return { kind: 'probe', hardware: found.lladdr, own: view.hardware }
    }
    return { kind: 'probe', own: view.hardware }
  }

  async #renew(untilMs: number, leasedMs: number, short: ShortLease | undefined): Promise<Outcome> {
    // `endMs` is when the permission to have the virtual IP address ends. If this machine has the address already, the
    // short lease's end (`short.untilMs`) is ignored, because `ShortLeaseGuard` may have extended that lease. Otherwise
    // the machine may take the address only before that time.
    const endMs = this.#isHere ? leasedMs : Math.min(leasedMs, short?.untilMs ?? leasedMs)
    // Whole seconds, rounded down, because the kernel may remove it up to a second late.
    const seconds = Math.floor((untilMs - monotonicMs()) / 1_000)
    if (seconds < 1 || endMs <= monotonicMs()) return { kind: 'renew' }
    if (this.#isHere) this.#guard(short, leasedMs)
    if (this.#isHere && leasedMs < untilMs && untilMs < this.#kernelMs + limits.kernelStepMs) {
      this.#dropAt(leasedMs)
      return this.#renewed
    }
    // Without a preferred lifetime, this machine never uses the IPv6 address for its own outgoing connections.
    const preferred = this.#isV6 ? 'preferred_lft 0 nodad' : `preferred_lft ${seconds}`
    const { said } = await this.#ip.ask(
      `address replace ${this.#at(this.#prefix)} valid_lft ${seconds} ${preferred} noprefixroute`,
    )
    if (said !== '') return { kind: 'renew', ...obstacleOf(said) }
    const isNew = !this.#isHere
    this.#isHere = true
    this.#kernelMs = untilMs
    // This process or the whole machine was frozen in the meantime.
    if (endMs <= monotonicMs()) {
      await this.#drop()
      return { kind: 'renew' }
    }
    this.#dropAt(leasedMs)
    if (isNew) this.#guard(short, leasedMs)
    if (isNew) this.#announcer.start(monotonicMs())
    else this.#announcer.renewed(monotonicMs())
    const view = await this.#look()
    if ('reason' in view) return { kind: 'renew', ...view }
    // An earlier helper may have left the address with another prefix. Its expiry could delete the machine's own address.
    const left = this.#found([view]).filter((one) => isLeased(one) && one.prefix !== this.#prefix)
    const refusal = this.#isV6 ? '' : await this.#delete(left)
    if (refusal === '') return this.#renewed
    this.#isHere = false
    return { kind: 'renew', ...obstacleOf(refusal) }
  }

  get #renewed(): Outcome {
    const announceFailure = this.#announcer.failure
    return { kind: 'renew', ...(announceFailure !== undefined && { announceFailure }) }
  }

  #guard(short: ShortLease | undefined, leasedMs: number): void {
    if (short !== undefined && short.untilMs < leasedMs) this.#short.renew(short)
    else this.#short.stop()
  }

  /** After a pause of this process, a renewal may wait in its socket. That one is read first. */
  #dropAt(atMs: number): void {
    clearTimeout(this.#deadline)
    const drop = async (): Promise<Outcome> => (this.#deadline === deadline ? this.#drop() : { kind: 'drop' })
    const deadline = setTimeout(() => setImmediate(() => this.#orders.inTurn(drop)), atMs - monotonicMs())
    this.#deadline = deadline
  }

  async #drop(): Promise<Outcome> {
    clearTimeout(this.#deadline)
    this.#short.stop()
    this.#announcer.stop()
    if (this.#isHere) {
      this.#isHere = false
      const { said } = await this.#ip.ask(`address del ${this.#at(this.#prefix)}`)
      this.#resetting = this.#resetLocalConnections()
      if (said === '') return { kind: 'drop' }
    }
    const leased = await this.#leased()
    const said = typeof leased === 'string' ? leased : await this.#delete(leased)
    // The kernel may have removed it already. But if `ip` has failed, the next leader must not take the address yet.
    if (said === '' || (await this.#isGone())) return { kind: 'drop' }
    return { kind: 'drop', ...obstacleOf(said) }
  }

  /**
   * Deletes these entries of the virtual address, and returns the error or an empty text. Releases up to 0.6.0 set the
   * address with the network's prefix, so the kernel is first told to keep the other addresses of that subnet.
   */
  async #delete(entries: readonly ShownAddress[]): Promise<string> {
    if (entries.length === 0) return ''
    if (!this.#isV6 && entries.some(({ prefix, isSecondary }) => prefix < 32 && !isSecondary)) {
      const setting = `/proc/sys/net/ipv4/conf/${this.#place.interface}/promote_secondaries`
      const failure = await writeFile(setting, '1').catch(({ message }: Error) => message)
      if (failure) return `cannot protect the machine's own address: ${failure}`
    }
    return (await this.#ip.ask(...entries.map(({ prefix }) => `address del ${this.#at(prefix)}`))).said
  }

  /**
   * Ends the TCP connections from programs on this machine to the virtual address. Their source is that address too, so
   * without it they can send nothing, and would hang until their time-out instead of finding the next leader.
   */
  async #resetLocalConnections(): Promise<void> {
    // Starting a process takes milliseconds, and the next leader waits for the outcome of the drop.
    await nextTurn()
    const host = this.#isV6 ? `[${this.#place.address}]` : this.#place.address
    await execute('ss', ['--kill', '--tcp', '--numeric', 'src', host, 'dst', host])
  }

  async #isGone(): Promise<boolean> {
    const leased = await this.#leased()
    return typeof leased !== 'string' && leased.length === 0
  }

  /**
   * Returns the entries of the virtual address that a helper has set, or the error of `ip`. It looks at all interfaces,
   * because ours may have another name by now.
   */
  async #leased(): Promise<ShownAddress[] | string> {
    const { tables, said } = await this.#ip.ask(`address show to ${this.#place.address}`)
    if (tables[0] === undefined) return said || 'ip (iproute2) lists no addresses'
    return this.#found(interfacesOf(tables[0])).filter(isLeased)
  }

  async #look(): Promise<InterfaceView | ReturnType<typeof obstacleOf>> {
    const { interface: device } = this.#place
    const { tables, said } = await this.#ip.ask(`address show dev ${device}`)
    const [view] = interfacesOf(tables[0])
    if (!view) return obstacleOf(said)
    return view.isUp ? view : { obstacle: 'interfaceDown', reason: `${device} has no link` }
  }

  #found(views: readonly InterfaceView[]): ShownAddress[] {
    const wanted = canonical(this.#place.address)
    return views.flatMap(({ addresses }) => addresses).filter(({ address }) => canonical(address) === wanted)
  }

  #at(prefix: number): string {
    return `${this.#place.address}/${prefix} dev ${this.#place.interface}`
  }
}

/** Whether a helper may have set this address. DHCP and router advertisements give much longer lifetimes. */
function isLeased({ lifetimeSeconds }: ShownAddress): boolean {
  return lifetimeSeconds !== undefined && lifetimeSeconds * 1_000 <= limits.lifetimeMsMax
}

/**
 * Starts a timer that lets this process read its sockets before the callback runs, because an answer may wait there
 * after a pause. Returns a function that cancels the timer.
 */
function afterReading(ms: number, callback: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined
  const timer = setTimeout(() => {
    immediate = setImmediate(callback)
  }, ms)
  return () => {
    clearTimeout(timer)
    clearImmediate(immediate)
  }
}

function isDenied(said: string): boolean {
  return /not permitted|permission denied/i.test(said)
}

function obstacleOf(reason: string) {
  const isMissing = /cannot find device|does not exist/i.test(reason)
  const obstacle = isDenied(reason) ? 'noPermission' : isMissing ? 'interfaceDown' : 'failed'
  return { obstacle, reason } as const
}
