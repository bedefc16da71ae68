import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { ConnectOptions } from '@tranca/client'
import { type ProcessLock, takeProcessLock } from '@tranca/tool'
import { DevCertificates, type DevTls } from './certificates.ts'
import { DevClusterError } from './errors.ts'
import { MemberProcess, type ProcessEnd } from './member-process.ts'
import { MemberAsker } from './member-status.ts'
import {
  type DevHost,
  forgetMember,
  type NodeSettings,
  openPlan,
  type Plan,
  type PlannedMember,
  planMember,
  writeConfig,
} from './plan.ts'
import { type PortChoice, whenFree } from './ports.ts'

export interface DevClusterOptions {
  /** Where configurations, data and logs go; kept between runs, ports included. */
  readonly directory: string
  /** 1 to 9; default 3, or what the directory holds. */
  readonly members?: number | undefined
  /** Removes a former cluster of this directory first. Never removes anything else. */
  readonly fresh?: boolean | undefined
  /**
   * For a new cluster. `default`: 5555.. if free, else free ones; `free`: free ones; a number: counted from it, and
   * refused (`DEV_PORTS_DIFFER`) where the directory has others.
   */
  readonly ports?: PortChoice | undefined
  /** For a new cluster: one for each member, which then listens there and runs behind its command. */
  readonly hosts?: readonly DevHost[] | undefined
  readonly timing?: NodeSettings['timing']
  readonly checkpoint?: NodeSettings['checkpoint']
  readonly storage?: NodeSettings['storage']
  /**
   * File with the public key of the vendor whose license keys may be installed; or what makes one, called when
   * the directory is there and before a member starts.
   */
  readonly vendorPublicKey?: string | ((directory: string) => string | Promise<string>) | undefined
  /** The folder with the soft hardlocks of a member, by its name. */
  readonly hardlockFolder?: ((member: string) => string) | undefined
  /** File with the private key of the installation, which signs tokens of borrowed units. */
  readonly borrowKey?: string | undefined
  /** Address of the vendor's service, which renews the license key. */
  readonly vendorService?: string | undefined
  /** With `hosts`: the one address that clients know, and whether members listen at all addresses of theirs. */
  readonly virtualAddress?: NodeSettings['virtualAddress']
  readonly listenAnywhere?: boolean | undefined
  /** Where a member listens for clients, by its id, if a proxy has its client address. */
  readonly clientListener?: ((id: number) => string) | undefined
  /** TLS, with certificates made in the directory: see {@link DevCluster.tls}. */
  readonly tls?: boolean | undefined
  readonly tokens?: NodeSettings['tokens']
  readonly logLevel?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'silent' | undefined
  /**
   * The file of another build's command line (`cli/bin/tranca.js`), with which members start. Default: this build's.
   */
  readonly bin?: string | undefined
  /** Allows {@link DevCluster.setDate}. */
  readonly canSetDate?: boolean | undefined
  /** A callback for every process that ends. `expected` is true if this cluster object ended it. */
  readonly onExit?: ((member: DevMember, end: ProcessEnd, expected: boolean) => void) | undefined
}

/** With the vendor's key made. */
type ReadyOptions = Omit<DevClusterOptions, 'vendorPublicKey'> & {
  readonly vendorPublicKey: string | undefined
  readonly certificates: DevCertificates | undefined
}

export interface DevMember {
  readonly id: number
  readonly name: string
  /** `host:port` for clients. */
  readonly client: string
  readonly peer: string
  /** `host:port` of health and metrics over HTTP. */
  readonly admin: string
  /** `undefined` while it does not run. */
  readonly pid: number | undefined
  readonly running: boolean
  /** Its configuration file, data directory and log file. */
  readonly config: string
  readonly data: string
  readonly log: string
}

export interface WaitOptions {
  readonly signal?: AbortSignal | undefined
  /** Default 5 minutes. */
  readonly timeoutMs?: number | undefined
}

const POLL_MS = 25
/**
 * Time of a member for its answer. One that hangs must hold nobody up, and a busy machine needs seconds for a TLS handshake:
 * so each look that took all of it gives twice as much to the next one.
 */
const ANSWER_MS = { min: 1_000, max: 16_000 } as const
/** The time limit for the start of a member, for slow machines. A member that exits is reported at once. */
const READY_TIMEOUT_MS = 300_000
/** A member gives up what does not end after ten seconds, and a busy machine may need some more for the rest. */
const STOP_GRACE_MS = 30_000
const LOG_LINES_SHOWN = 5

/**
 * Starts the members' processes. Resolves when they have been started; {@link DevCluster.whenReady} when they
 * serve.
 *
 * @throws DevClusterError `DEV_DIRECTORY_IN_USE`, `DEV_PORT_IN_USE`, `DEV_MEMBERS_DIFFER`, ...
 */
export async function startDevCluster(options: DevClusterOptions): Promise<DevCluster> {
  const directory = resolve(options.directory)
  // Beside the directory, not in it: a fresh start removes what is in it.
  const lock = takeProcessLock(`${directory}.pid`)
  if (typeof lock === 'number') {
    throw new DevClusterError(
      'DEV_DIRECTORY_IN_USE',
      `${directory} is in use by process ${lock}: stop that cluster first, or name another directory`,
      { directory, pid: lock },
    )
  }
  try {
    const plan = await openPlan({
      directory,
      members: options.members,
      fresh: options.fresh ?? false,
      ports: options.ports ?? 'default',
      hosts: options.hosts,
    })
    // With hosts of their own members listen elsewhere.
    if (options.hosts === undefined) await whenFree(plan.members)
    const { vendorPublicKey: key } = options
    const vendorPublicKey = typeof key === 'function' ? await key(directory) : key
    const certificates = options.tls ? await DevCertificates.open(directory, plan.cluster) : undefined
    for (const member of plan.members) await certificates?.issueMember(member)
    return new DevCluster(directory, plan, { ...options, vendorPublicKey, certificates }, lock)
  } catch (error) {
    lock.release()
    throw error
  }
}

/** A running development cluster. Made by {@link startDevCluster}. */
export class DevCluster {
  readonly directory: string
  readonly #options: ReadyOptions
  readonly #lock: ProcessLock
  readonly #members: Member[] = []
  readonly #asker: MemberAsker
  #plan: Plan
  #closing: Promise<void> | undefined

  constructor(directory: string, plan: Plan, options: ReadyOptions, lock: ProcessLock) {
    this.directory = directory
    this.#plan = plan
    this.#options = options
    this.#lock = lock
    try {
      for (const planned of plan.members) this.#start(planned)
    } catch (error) {
      // Those that run already would keep this process, and nobody could stop them.
      for (const { process } of this.#members) process?.kill('SIGKILL')
      throw error
    }
    this.#asker = new MemberAsker(this.addresses, this.network)
  }

  /** Files that clients need, if the cluster has TLS. */
  get tls(): DevTls | undefined {
    return this.#options.certificates?.tls
  }

  /** What `connect` and `openAdmin` need beside the addresses; as an administrator. */
  get network(): Pick<ConnectOptions, 'tls'> {
    const { tls } = this
    if (tls === undefined) return {}
    return {
      tls: { ca: readFileSync(tls.ca), cert: readFileSync(tls.admin.cert), key: readFileSync(tls.admin.key) },
    }
  }

  get members(): readonly DevMember[] {
    return this.#members
  }

  /** Client addresses of all members, as `connect` and `--addresses` take them. */
  get addresses(): string[] {
    return this.#members.map((member) => member.client)
  }

  member(name: string): DevMember {
    return this.#find(name)
  }

  /** Sends a signal; for one that ends the process (default SIGKILL), resolves when it is gone. */
  async kill(name: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const member = this.#find(name)
    const running = member.process
    if (running === undefined) return
    const ends = signal !== 'SIGSTOP' && signal !== 'SIGCONT'
    if (ends) member.ending = true
    running.kill(signal)
    if (ends) await running.whenExited
  }

  /** Starts a member that does not run; stops it first, cleanly, if it does. */
  async restart(name: string): Promise<void> {
    const member = this.#find(name)
    if (member.process !== undefined) await this.stop(name)
    member.start(this.#options.onExit)
  }

  /**
   * Sets the date that the running members write into the log, and from which sequences take their periods. That date
   * keeps advancing from `wallMs`. Needs the option `canSetDate`.
   */
  async setDate(wallMs: number): Promise<void> {
    const shiftMs = wallMs - Date.now()
    await Promise.all(this.#members.map((member) => member.process?.shiftDate(shiftMs)))
  }

  /** From its next start on, the member runs another build; `undefined`: this one. */
  use(name: string, bin: string | undefined): void {
    this.#find(name).bin = bin
  }

  /** Stops a member cleanly: it hands leadership over first. */
  async stop(name: string): Promise<ProcessEnd | undefined> {
    const member = this.#find(name)
    if (member.process === undefined) return undefined
    member.ending = true
    return member.process.stop(STOP_GRACE_MS)
  }

  /**
   * Starts the process of one more member. The cluster does not know it yet: `member.add` with its id, name
   * and addresses makes it a learner.
   */
  async addMember(): Promise<DevMember> {
    const { plan, member } = await planMember(this.directory, this.#plan)
    this.#plan = plan
    await this.#options.certificates?.issueMember(member)
    return this.#start(member)
  }

  /** Stops a member that the cluster has removed (`member.remove`) and forgets it; its data stays. */
  async removeMember(name: string): Promise<void> {
    await this.stop(name)
    this.#plan = forgetMember(this.directory, this.#plan, this.#find(name).id)
    this.#members.splice(this.#members.indexOf(this.#find(name)), 1)
  }

  /**
   * Resolves when one member leads and all running ones follow it.
   *
   * @throws DevClusterError `DEV_MEMBER_EXITED` with the end of its log, `DEV_NOT_READY`
   */
  async whenReady(options: WaitOptions = {}): Promise<void> {
    const asked = this.#members.filter((member) => member.running)
    await this.#poll('all members ready', options, async (answerMs) => {
      for (const member of asked) {
        if (!member.running && !member.ending) throw exited(member)
      }
      const said = await Promise.all(
        asked.filter((member) => member.running).map((member) => this.#asker.ask(member.client, answerMs)),
      )
      const leader = said[0]?.leader
      const agreed = leader !== undefined && said.every((view) => view?.leader === leader)
      return agreed && said.some((view) => view?.leads === true) ? true : undefined
    })
  }

  /** The member that leads; waits for one. */
  leader(options: WaitOptions = {}): Promise<DevMember> {
    return this.#poll('a leader', options, async (answerMs) => {
      const running = this.#members.filter((member) => member.running)
      const said = await Promise.all(running.map((member) => this.#asker.ask(member.client, answerMs)))
      return running.find((_, position) => said[position]?.leads === true)
    })
  }

  /** Stops all members, cleanly if they let themselves be stopped. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    try {
      await Promise.all(this.#members.map((member) => this.stop(member.name)))
    } finally {
      this.#lock.release()
    }
  }

  #start(planned: PlannedMember): Member {
    const { timing, checkpoint, storage, logLevel, vendorPublicKey, borrowKey, certificates } = this.#options
    const tls = certificates?.filesOf(planned)
    const hardlockFolder = this.#options.hardlockFolder?.(planned.name)
    const { vendorService, virtualAddress, listenAnywhere, tokens } = this.#options
    const clientListener = this.#options.clientListener?.(planned.id)
    const own = { tls, hardlockFolder, vendorService, virtualAddress, listenAnywhere, clientListener, tokens }
    const settings = { timing, checkpoint, storage, logLevel, vendorPublicKey, borrowKey, ...own }
    const config = writeConfig(this.directory, this.#plan, planned, settings)
    const behind = this.#options.hosts?.[planned.id - 1]?.command
    const member = new Member(planned, this.directory, config, behind)
    member.bin = this.#options.bin
    member.canSetDate = this.#options.canSetDate
    this.#members.push(member)
    member.start(this.#options.onExit)
    return member
  }

  #find(name: string): Member {
    const member = this.#members.find((each) => each.name === name)
    if (member !== undefined) return member
    const names = this.#members.map((each) => each.name).join(', ')
    throw new DevClusterError('DEV_MEMBER_UNKNOWN', `no member is named '${name}'; there are ${names}`, {
      name,
      names,
    })
  }

  async #poll<T>(
    what: string,
    options: WaitOptions,
    look: (answerMs: number) => Promise<T | undefined>,
  ): Promise<T> {
    const timeoutMs = options.timeoutMs ?? READY_TIMEOUT_MS
    const untilMs = performance.now() + timeoutMs
    let answerMs: number = ANSWER_MS.min
    for (;;) {
      options.signal?.throwIfAborted()
      if (this.#closing !== undefined) throw notReady('the cluster was closed', this.directory)
      const lookMs = performance.now()
      const found = await look(answerMs)
      if (found !== undefined) return found
      if (performance.now() - lookMs >= answerMs) answerMs = Math.min(2 * answerMs, ANSWER_MS.max)
      if (performance.now() >= untilMs) throw notReady(`${what}: not within ${timeoutMs} ms`, this.directory)
      await delay(POLL_MS, undefined, options.signal === undefined ? {} : { signal: options.signal })
    }
  }
}

class Member implements DevMember {
  readonly id: number
  readonly name: string
  readonly client: string
  readonly peer: string
  readonly admin: string
  readonly config: string
  readonly data: string
  readonly log: string
  /** Its end was asked for. */
  ending = false
  process: MemberProcess | undefined
  lastWords = ''
  /** The command line of another build. */
  bin: string | undefined
  canSetDate: boolean | undefined
  readonly #behind: readonly string[] | undefined

  constructor(
    planned: PlannedMember,
    directory: string,
    config: string,
    behind: readonly string[] | undefined,
  ) {
    this.#behind = behind
    this.id = planned.id
    this.name = planned.name
    this.client = planned.client
    this.peer = planned.peer
    this.admin = planned.admin
    this.config = config
    this.data = join(directory, planned.name)
    this.log = join(directory, `${planned.name}.log`)
  }

  get pid(): number | undefined {
    return this.process?.pid
  }

  get running(): boolean {
    return this.process !== undefined
  }

  start(onExit: DevClusterOptions['onExit']): void {
    this.ending = false
    const started = new MemberProcess(this.config, this.log, {
      behind: this.#behind,
      bin: this.bin,
      canSetDate: this.canSetDate,
    })
    this.process = started
    const onEnd = (end: ProcessEnd): void => {
      this.lastWords = started.lastWords(LOG_LINES_SHOWN)
      this.process = undefined
      onExit?.(this, end, this.ending)
    }
    started.whenExited.then(onEnd, () => onEnd({ code: null, signal: null }))
  }
}

function exited(member: Member): DevClusterError {
  return new DevClusterError(
    'DEV_MEMBER_EXITED',
    `${member.name} ended by itself; the last lines of ${member.log}:\n${member.lastWords}`,
    { name: member.name, log: member.log, lines: member.lastWords },
  )
}

function notReady(reason: string, directory: string): DevClusterError {
  return new DevClusterError('DEV_NOT_READY', `${reason}; the members' logs are in ${directory}`, {
    reason,
    directory,
  })
}
