import { once } from 'node:events'
import { exitCodes } from '../exit-codes.ts'

// In a container, the supervisor does the work of systemd and its timers, with the same times as their units.

const LOOK_MS = 200
const RESTART_MS = 2_000
/**
 * The pause before a restart that cannot help, as with a wrong configuration or damaged data.
 * It keeps the log readable until a person comes.
 */
const RESTART_SLOWLY_MS = 30_000
const NEEDS_PERSON: readonly Ending[] = [exitCodes.ok, exitCodes.usage, exitCodes.damaged]
const JOB_PAUSE_MS = 60_000
const JOB_MS = 120_000

/** How a process has ended: an exit code, a signal's name, or the reason why it did not start. */
export type Ending = number | string

export interface Child {
  /** Resolves when the child process has ended or has failed to start. It never rejects. */
  readonly ended: Promise<Ending>
  kill(signal: NodeJS.Signals): void
}

export interface Job {
  readonly args: readonly string[]
  /** The delay between the member's start and the job's first run. */
  readonly firstMs: number
  /** Returns true if the job should run. It is called before each run, so the job's settings may appear later. */
  isWanted(): boolean
  succeeded?(): void
}

/** A background command that runs without a time limit whenever it is wanted, even before there is a member. */
export type Service = Omit<Job, 'firstMs'>

export type SupervisorEvent =
  | { readonly kind: 'waiting' }
  | { readonly kind: 'memberEnded'; readonly ending: Ending; readonly pauseMs: number }
  | { readonly kind: 'jobFailed'; readonly ending: Ending; readonly command: string }

export interface SupervisorOptions {
  readonly member: readonly string[]
  readonly jobs: readonly Job[]
  readonly services: readonly Service[]
  isConfigured(): boolean
  /** Starts `tranca` with these arguments. */
  start(args: readonly string[]): Child
  /** Resolves after the time, or as soon as the signal is aborted. */
  pause(ms: number, signal: AbortSignal): Promise<void>
  report(event: SupervisorEvent): void
}

/** Keeps a member running, and runs its jobs every minute, also while the member is down. */
export class Supervisor {
  readonly #options: SupervisorOptions
  readonly #stopped = new AbortController()
  #member: Child | undefined

  constructor(options: SupervisorOptions) {
    this.#options = options
  }

  /** Resolves after `stop`, when all children have ended. Returns whether the member has stopped cleanly. */
  async run(): Promise<boolean> {
    const { isConfigured, report, services } = this.#options
    if (!isConfigured() && !services.some((service) => service.isWanted())) report({ kind: 'waiting' })
    const [isClean] = await Promise.all([
      this.#runMember(),
      ...services.map((service) => this.#keep(service)),
    ])
    return isClean
  }

  async #runMember(): Promise<boolean> {
    const { isConfigured, jobs } = this.#options
    while (!isConfigured()) if (!(await this.#pause(LOOK_MS))) return true
    const [isClean] = await Promise.all([this.#keepMember(), ...jobs.map((job) => this.#repeat(job))])
    return isClean
  }

  /** Stops the member and the jobs. A leader hands over first, unless this is called a second time. */
  stop(): void {
    this.#stopped.abort()
    this.#member?.kill('SIGTERM')
  }

  reload(): void {
    this.#member?.kill('SIGHUP')
  }

  async #keepMember(): Promise<boolean> {
    const { member, report, start } = this.#options
    while (!this.#stopped.signal.aborted) {
      this.#member = start(member)
      const ending = await this.#member.ended
      this.#member = undefined
      // An end by SIGTERM is clean too, because a member that has just started does not handle the signal yet.
      if (this.#stopped.signal.aborted) return ending === 0 || ending === 'SIGTERM'
      const pauseMs = NEEDS_PERSON.includes(ending) ? RESTART_SLOWLY_MS : RESTART_MS
      report({ kind: 'memberEnded', ending, pauseMs })
      await this.#pause(pauseMs)
    }
    return true
  }

  async #repeat(job: Job): Promise<void> {
    let isDue = await this.#pause(job.firstMs)
    while (isDue) {
      const [, isNextDue] = await Promise.all([
        job.isWanted() && this.#runOnce(job, JOB_MS),
        this.#pause(JOB_PAUSE_MS),
      ])
      isDue = isNextDue && !this.#stopped.signal.aborted
    }
  }

  /** Keeps a service running. The pause between runs starts short, because early failures are often only slow DNS. */
  async #keep(service: Service): Promise<void> {
    for (let pauseMs = RESTART_MS; await this.#pause(LOOK_MS);) {
      if (!service.isWanted()) continue
      await this.#runOnce(service)
      await this.#pause(pauseMs)
      pauseMs = Math.min(2 * pauseMs, JOB_PAUSE_MS)
    }
  }

  async #runOnce({ args, succeeded }: Service, limitMs?: number): Promise<void> {
    const { pause, report, start } = this.#options
    const child = start(args)
    const done = new AbortController()
    const cancel = () => done.abort()
    this.#stopped.signal.addEventListener('abort', cancel)
    await Promise.race([
      child.ended,
      limitMs === undefined ? once(done.signal, 'abort') : pause(limitMs, done.signal),
    ])
    this.#stopped.signal.removeEventListener('abort', cancel)
    cancel()
    // Killing a job is safe at any moment, because jobs replace their files atomically.
    child.kill('SIGKILL')
    const ending = await child.ended
    if (ending === 0) succeeded?.()
    else if (!this.#stopped.signal.aborted) report({ kind: 'jobFailed', ending, command: args.join(' ') })
  }

  /** Waits for `ms` milliseconds. Returns false if the supervisor was stopped. */
  async #pause(ms: number): Promise<boolean> {
    const { signal } = this.#stopped
    if (!signal.aborted) await this.#options.pause(ms, signal)
    return !signal.aborted
  }
}
