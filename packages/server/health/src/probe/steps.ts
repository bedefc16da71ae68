import type { ConnectionOptions } from 'node:tls'
import type { Behalf, FieldsOf, ResultOf } from '@tranca/protocol'

/**
 * The steps of a probe, in the order in which an ERP performs them. `login` is the `hello` request on the client port,
 * or the check of the credentials of an HTTP request.
 */
export type Step = 'connect' | 'tls' | 'login' | 'session' | 'write' | 'license'

export type Health = ResultOf<'health'>['health']

export interface ProbeFailure {
  readonly step: Step
  /**
   * The code of the probe's failure: a refusal cause of the protocol, a system error code, or one of the probe's own
   * codes, such as `timeout`, `closed`, `otherProgram` and `otherCluster`.
   */
  readonly reason: string
  /** The leader's address, if the member that answered named it. */
  readonly leader?: string
}

export interface ProbeResult {
  readonly address: string
  readonly passed: readonly Step[]
  readonly failure?: ProbeFailure
  readonly tookMs: number
  /** The name of the member that answered the probe at a client port. */
  readonly member?: string
  /**
   * The HTTP address of the member that answered the probe. Set only in the probes that members run, not in those that
   * act as an ERP.
   */
  readonly http?: string
  /** The state of the license key, such as `valid` or `expired`. */
  readonly license?: string
  /**
   * The leader's health report. A probe requests no number and no lock, so only this report shows whether such requests
   * would be refused.
   */
  readonly health?: Health
}

export interface ProbeOptions {
  /** The address to probe, as `host:port`. */
  readonly address: string
  /** The time limit for all steps of the probe together. */
  readonly timeoutMs: number
  readonly signal?: AbortSignal | undefined
  readonly tls?: ConnectionOptions | undefined
  readonly token?: string | undefined
  /** The client name under which the probe connects. Administrators see this name. */
  readonly client: string
  /** True to ask a follower to relay the probe's requests to the leader. */
  readonly relay?: boolean
  readonly as: ErpProbe | MemberProbe
}

/**
 * The options of a probe that acts as an ERP. It opens a real session, so that the rights and limits of its credentials
 * apply.
 */
interface ErpProbe {
  readonly kind: 'erp'
  readonly namespace: string
  /**
   * The feature for which the probe asks whether a license would be granted. If undefined, the probe checks only that
   * the license key is valid.
   */
  readonly feature?: Pick<FieldsOf<'license.explain'>, 'feature' | 'user'> | undefined
}

/**
 * The options of a probe that a member runs. It creates no session and no event. It skips the license step, because
 * every member already has the data that decides whether licenses are granted.
 */
interface MemberProbe {
  readonly kind: 'member'
  readonly cluster: string
  readonly behalf: Behalf
  /**
   * False if the probing member has no credentials for the port. The probe then checks only that Tranca answers there.
   */
  readonly canLogIn: boolean
}

export const SESSION_TTL_MS = 10_000

/** The error with which a step of a probe fails. */
export class StepError extends Error {
  readonly code: string
  /** The probe step that failed. Undefined means the step that was running when the error was thrown. */
  readonly step: Step | undefined
  readonly leader: string | undefined

  constructor(code: string, more: { step?: Step; leader?: string | undefined } = {}) {
    super(code)
    this.code = code
    this.step = more.step
    this.leader = more.leader
  }
}

/** Runs the steps of one probe within its timeout, and records which steps passed. */
export class Steps {
  readonly signal: AbortSignal
  readonly found: { member?: string; http?: string; license?: string; health?: Health } = {}
  readonly #passed: Step[] = []
  readonly #startMs = performance.now()
  readonly #stop = new AbortController()
  readonly #options: ProbeOptions
  #current: Step = 'connect'

  constructor(options: ProbeOptions) {
    this.#options = options
    this.signal = this.#stop.signal
  }

  async step<T>(step: Step, work: () => Promise<T>): Promise<T> {
    this.#current = step
    const value = await work()
    this.#passed.push(step)
    return value
  }

  /**
   * Runs the probe and returns its result. A failure of the server or the network is part of the result, and never
   * rejects the promise. At the end, aborts `signal`, which closes the sockets.
   */
  async run(work: () => Promise<void>): Promise<ProbeResult> {
    const { signal, timeoutMs } = this.#options
    let giveUp = () => {}
    const late = new Promise<never>((_, reject) => {
      giveUp = () => reject(new StepError('timeout'))
    })
    const timer = setTimeout(giveUp, timeoutMs)
    signal?.addEventListener('abort', giveUp)
    try {
      await Promise.race([work(), late])
      return this.#result()
    } catch (error) {
      if (!(error instanceof StepError)) throw error
      const { code, leader, step = this.#current } = error
      // A TLS port closes the connection when it receives plain text. So a close during a login without TLS suggests
      // that TLS is required.
      const isHungUp = step === 'login' && !this.#options.tls && (code === 'closed' || code === 'ECONNRESET')
      const reason = isHungUp ? 'needsTls' : code
      return { ...this.#result(), failure: { step, reason, ...(leader !== undefined && { leader }) } }
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', giveUp)
      this.#stop.abort()
    }
  }

  #result(): ProbeResult {
    const passed = [...this.#passed]
    const tookMs = Math.round(performance.now() - this.#startMs)
    return { address: this.#options.address, passed, tookMs, ...this.found }
  }
}

/** Converts a socket or TLS error into the `StepError` that fails a probe step, based on the error's code. */
export function systemFailure(error: Error): StepError {
  const { code = 'failed' } = error as NodeJS.ErrnoException
  return new StepError(SAME_REASON[code] ?? code)
}

const SAME_REASON: Readonly<Record<string, string>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'otherAuthority',
  SELF_SIGNED_CERT_IN_CHAIN: 'otherAuthority',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'otherAuthority',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'otherAuthority',
  CERT_SIGNATURE_FAILURE: 'otherAuthority',
  ERR_SSL_WRONG_VERSION_NUMBER: 'noTls',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'noTls',
  ETIMEDOUT: 'timeout',
}

/**
 * Records the state of the license key from a response, and checks that a license could be granted. A missing key alone
 * is not a failure, because the cluster may be used only for locks and numbers.
 * @throws StepError if a license would be refused, or if the response has no license state
 */
export function judgeLicense(steps: Steps, answer: Readonly<Record<string, unknown>>): void {
  const state = answer.validity ?? answer.state
  if (typeof state !== 'string') throw new StepError('otherProgram')
  steps.found.license = state
  if (answer.would === 'refuse') throw new StepError(String(answer.cause))
  if (state === 'expired' || state === 'restricted') throw new StepError(state)
}
