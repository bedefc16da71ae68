import { basename } from 'node:path'
import { RefusedError, type Session } from '@tranca/client'
import {
  EmergencyMode,
  Journal,
  Memory,
  markSettled,
  settleUse,
  systemClock,
  unsettledJournals,
} from '@tranca/client/internal'
import { HttpError } from '@tranca/http'
import { type Log, loggerOf } from '@tranca/http/log'
import { isAlive } from '@tranca/tool'
import type { Logger } from 'pino'
import { limits } from '../limits.ts'
import { LocalGrants } from './local-grants.ts'
import type { CallerCommand, Values } from './replay.ts'

export type { CallerCommand }

export interface EmergencyOptions {
  /** The path of the file with today's emergency key. The file may be created while the gateway is running. */
  readonly file: string
  /** The vendor's public key, as PEM text. */
  readonly vendorPublicKey: string
  /**
   * The installation that an emergency key must be issued for. Keys of other installations are rejected. Default: the
   * installation id that this machine last received from the cluster.
   */
  readonly installationId?: string | undefined
  /** The folder for the journal files, which record the licenses granted in emergency mode. */
  readonly journal: string
  /** The time without a response from a leader after which emergency mode may begin. */
  readonly afterMs?: number
  /**
   * The interval at which the gateway checks whether a leader responds and whether the emergency key file is present.
   */
  readonly lookMs?: number
  /** The limit on emergency licenses that may be in use at the same time. */
  readonly grantsMax?: number
  readonly wallMs?: () => number
  /** The log for messages about emergency mode. Default: the gateway's log. */
  readonly log?: Log
}

/** The functions through which emergency mode reaches the cluster, with the gateway's own rights. */
export interface EmergencyPorts {
  /** Asks the cluster for its installation id. Resolves only if a leader responds within the deadline. */
  ask(deadlineMs: number): Promise<{ readonly installationId: string } | undefined>
  withSession(work: (session: Session) => Promise<void>): Promise<void>
}

const JOURNAL = 'gateway-'

/**
 * Lets the gateway grant licenses while no leader responds. This needs the vendor's emergency key, which is valid for
 * one day. The gateway hands out no locks and no numbers during that time. {@link EmergencyMode} decides when the
 * emergency begins and ends, and this class reports to it whether a leader responds.
 */
export class Emergency {
  readonly #options: Required<Omit<EmergencyOptions, 'installationId' | 'log'>> & EmergencyOptions
  readonly #logger: Logger
  readonly #cluster: EmergencyPorts
  readonly #journal: Journal
  readonly #memory: Memory
  readonly #grants: LocalGrants
  readonly #mode: EmergencyMode
  /** The last problem that was logged. It is kept so that the same problem is not logged twice in a row. */
  #problem = ''
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(options: EmergencyOptions, cluster: EmergencyPorts) {
    this.#options = {
      afterMs: 60_000,
      lookMs: 10_000,
      grantsMax: limits.emergencyGrantsMax,
      wallMs: () => Date.now(),
      ...options,
    }
    const { afterMs, lookMs, file, vendorPublicKey, installationId, grantsMax, wallMs } = this.#options
    const logger = loggerOf(options.log)
    this.#logger = logger
    const onError = (error: unknown) =>
      this.#logProblemOnce(`the emergency is not settled yet: ${(error as Error).message}`)
    const memory = new Memory(options.journal, (error) =>
      logger.warn(`the installation is not remembered: ${(error as Error).message}`),
    )
    this.#cluster = cluster
    this.#memory = memory
    this.#journal = new Journal(options.journal, `${JOURNAL}${process.pid}`)
    this.#grants = new LocalGrants({
      journal: this.#journal,
      max: grantsMax,
      wallMs,
      logger,
      withSession: (work) => cluster.withSession(work),
    })
    this.#mode = new EmergencyMode(
      {
        clock: systemClock,
        wallMs,
        memory,
        file,
        vendorPublicKey,
        installationId,
        afterMs,
        lookMs,
      },
      {
        takeOver: async (wasAway) => {
          if (wasAway) await this.#grants.takeAnew()
        },
        maintain: async () => {
          this.#grants.forgetReturned()
          await this.#settle()
        },
        onBegan: (until) => {
          this.#problem = ''
          logger.warn(
            { until },
            `no leader answers: licenses are granted without the cluster until ${until.toISOString()}`,
          )
        },
        onEnded: (reason) => {
          if (reason === 'cluster') return this.#grants.seats.clear()
          logger.warn('the day of the emergency key is over')
          try {
            this.#grants.seats.releaseAll()
          } catch (error) {
            onError(error)
          }
        },
        onNoKey: (problem) =>
          this.#logProblemOnce(`no leader answers, and there is no emergency key: ${problem}`),
        onError,
      },
    )
    void this.#probe()
  }

  get isActive(): boolean {
    return this.#mode.isActive
  }

  close(): void {
    this.#isClosed = true
    this.#mode.close()
    clearTimeout(this.#timer)
  }

  /**
   * Decides whether the gateway or the cluster answers a command. Returns `own`, the gateway's response in emergency
   * mode, or `command`, the command to send to the cluster.
   */
  async answer(asked: CallerCommand): Promise<{ readonly own: Values } | { readonly command: Values }> {
    if (this.#mode.phase !== 'cluster' && !this.isActive) await this.#grants.beforeCommand()
    const own = this.isActive ? await this.#grants.answer(asked) : undefined
    return own === undefined ? { command: await this.#grants.translate(asked) } : { own }
  }

  async #probe(): Promise<void> {
    const { lookMs } = this.#options
    const askedMs = systemClock.now()
    try {
      this.#memory.installationId = (await this.#cluster.ask(lookMs))?.installationId
      this.#mode.answered()
    } catch (error) {
      // Even a refused request shows that the cluster is reachable. That includes HTTP status 401, with which the
      // cluster's nodes reject this gateway's credentials.
      const isRefused = error instanceof RefusedError || (error instanceof HttpError && error.status === 401)
      if (isRefused) this.#mode.answered()
      else this.#mode.silent(askedMs)
    }
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#probe(), lookMs)
  }

  /**
   * Reports the license usage in the emergency journals to the cluster's usage log. This covers the gateway's own
   * journal, and the journals of gateway processes that have exited.
   */
  async #settle(): Promise<void> {
    const { journal: folder, wallMs } = this.#options
    const own = this.#journal.path
    const journals = unsettledJournals(folder).filter((file) => {
      const [, pid] = /^gateway-(\d+)\./.exec(basename(file)) ?? []
      return file === own || (pid !== undefined && !isAlive(Number(pid)))
    })
    if (journals.length === 0) return
    await this.#cluster.withSession(async (session) => {
      for (const file of journals) {
        await settleUse(session, file, file === own ? wallMs() : undefined)
        markSettled(file, wallMs())
      }
    })
    this.#logger.info(
      { journals },
      `the use of the emergency is in the usage log: ${journals.map((file) => basename(file)).join(', ')}`,
    )
  }

  #logProblemOnce(problem: string): void {
    if (problem !== this.#problem) this.#logger.error(problem)
    this.#problem = problem
  }
}
