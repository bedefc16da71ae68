import { isLoopback, isWildcard, parseAddress } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'
import { addressPlace } from '../config/virtual-address.ts'
import type { Cancel } from '../environment/clock.ts'
import { PROBE_NAME, type ProbeOutcome } from '../environment/probe-endpoint.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Security } from '../security/security.ts'
import type { AdminPort } from './admin-port.ts'

const PAUSE_MS = 15_000
const PAUSE_AFTER_FAILURE_MS = 2_000
const TIMEOUT_MS = 5_000
/**
 * The maximum age of a successful probe result in a diagnostic report. If the result is older, the member probes again,
 * and waits up to `EXAMINE_WAIT_MS` for the new result.
 */
const FRESH_MS = 5_000
const EXAMINE_WAIT_MS = 500

type Port = 'client' | 'http'

/**
 * The target of a probe (a test connection to the cluster): the client port or the HTTP port, at one host of the load
 * balancer. Without a balancer, there is one target for each port, at the virtual IP address or the leader's address.
 */
interface Target {
  readonly port: Port
  readonly balancer?: string | undefined
}

interface ProbeAttempt extends ProbeOutcome {
  readonly port: Port
  readonly address: string
  readonly endMs: number
  /**
   * The end time of the first probe in the current series of consecutive failures. It equals `endMs` if this probe
   * succeeded.
   */
  readonly sinceMs: number
}

/**
 * Periodically tests the service as an ERP would, at the address that ERPs use: each host of the load balancer, or the
 * virtual IP address, or else the leader's own address. This class only reports the results. `@tranca/health` evaluates
 * the results of all members together.
 */
export class ServiceProbe implements Part {
  readonly #context: NodeContext
  readonly #security: Pick<Security, 'access' | 'asClient' | 'certifies'>
  readonly #adminPort: Pick<AdminPort, 'unaskedMs'>
  readonly #last = new Map<string, ProbeAttempt>()
  readonly #stopped = new AbortController()
  #round: Promise<void> | undefined
  #cancelPause: Cancel | undefined

  constructor(
    context: NodeContext,
    security: Pick<Security, 'access' | 'asClient' | 'certifies'>,
    adminPort: Pick<AdminPort, 'unaskedMs'>,
  ) {
    this.#context = context
    this.#adminPort = adminPort
    this.#security = security
    context.metrics.gaugeBy(
      'tranca_probe_failing_seconds',
      'For how long this member has not been served at the address of the ERPs',
      ['port'],
      () => {
        const longest = new Map<Port, number>()
        for (const { endMs, port, sinceMs } of this.#last.values())
          longest.set(port, Math.max(longest.get(port) ?? 0, endMs - sinceMs))
        return [...longest].map(([port, ms]) => [{ port }, ms / 1_000])
      },
    )
  }

  start(): void {
    if (this.#context.environment.probeEndpoint) this.#pause(PAUSE_MS)
  }

  stop(): void {
    this.#cancelPause?.()
    this.#stopped.abort()
  }

  status(): object {
    const { config, environment } = this.#context
    const keepsFailing = [...this.#last.values()].some(({ endMs, sinceMs }) => endMs > sinceMs)
    return {
      ...(environment.probeEndpoint && config.listen.http && { http: config.listen.http }),
      ...(keepsFailing && { hasUnservedClients: true }),
    }
  }

  async examine(): Promise<object> {
    const { config, environment } = this.#context
    const { clock, probeEndpoint } = environment
    if (probeEndpoint === undefined) return {}
    const ageMs = clock.nowMs() - Math.max(...[...this.#last.values()].map(({ endMs }) => endMs))
    if (ageMs > FRESH_MS || this.#isFailing) {
      await new Promise<void>((resolve) => {
        const cancel = clock.after(EXAMINE_WAIT_MS, resolve)
        void this.#probe().then(cancel).then(resolve)
      })
    }
    const probes = [...this.#last.values()].map(({ address, endMs, failure, passed, port, sinceMs }) => ({
      port,
      address,
      ageMs: Math.round(clock.nowMs() - endMs),
      passed,
      ...(failure && {
        failure: { step: failure.step, reason: failure.reason, forMs: Math.round(endMs - sinceMs) },
      }),
    }))
    const virtual = config.virtualAddress && addressPlace(config.virtualAddress).address
    return {
      probes,
      isAddressCertified: virtual === undefined ? undefined : this.#security.certifies?.(virtual),
      ...(config.balancer && {
        balancer: {
          uncertified: config.balancer.filter((host) => this.#security.certifies?.(host) === false),
          unaskedMs: this.#adminPort.unaskedMs,
        },
      }),
    }
  }

  get #isFailing(): boolean {
    return [...this.#last.values()].some(({ failure }) => failure)
  }

  #pause(ms: number): void {
    this.#cancelPause?.()
    if (this.#stopped.signal.aborted) return
    this.#cancelPause = this.#context.environment.clock.after(ms, () => void this.#probe())
  }

  /**
   * Probes all targets once, and schedules the next round of probes. If a round is already running, returns its
   * promise.
   */
  #probe(): Promise<void> {
    const hosts = this.#context.config.balancer ?? [undefined]
    this.#round ??= Promise.all(hosts.map((host) => this.#tryPorts(host)))
      .then(() => {})
      .catch((err: unknown) => this.#context.logger.error({ err }, 'the probe could not run'))
      .finally(() => {
        this.#round = undefined
        this.#pause(this.#isFailing ? PAUSE_AFTER_FAILURE_MS : PAUSE_MS)
      })
    return this.#round
  }

  async #tryPorts(balancer?: string): Promise<void> {
    const { config, members, replica } = this.#context
    const leader = members.leader(replica())?.address
    // A witness (a member that votes but should not lead) does not probe the virtual IP address, because that address
    // may intentionally be unreachable from the witness's network.
    const virtual = members.isWitness(config.id) ? undefined : config.virtualAddress
    const shared = balancer ?? (virtual && addressPlace(virtual).address)
    const known = leader ?? members.find(config.id)?.client
    const address =
      shared === undefined || known === undefined
        ? leader
        : formatAddress({ host: shared, port: parseAddress(known).port })
    const client = { port: 'client', balancer } as const
    const gateway = { port: 'http', balancer } as const
    if (address === undefined) {
      this.#last.delete(keyOf(gateway))
      return this.#note(client, '', { passed: [], failure: { step: 'connect', reason: 'noLeader' } })
    }
    const outcome = await this.#try(client, address)
    // If the leader reports no HTTP gateway but this member has one, still probe that port at the shared (virtual or
    // balancer) address. ERPs expect a gateway there, so its absence is a failure.
    const listener = outcome.http ?? (shared === undefined ? undefined : config.listen.http)
    const http =
      listener && !outcome.failure ? httpAddress(listener, address, balancer !== undefined) : undefined
    if (http === undefined) this.#last.delete(keyOf(gateway))
    else await this.#try(gateway, http)
  }

  async #try(target: Target, address: string): Promise<ProbeOutcome> {
    const { port } = target
    const { config, environment } = this.#context
    const { tls, isAccepted: canLogIn = !this.#security.access.isRequired } =
      this.#security.asClient?.() ?? {}
    const outcome = await environment.probeEndpoint![port]({
      address,
      timeoutMs: TIMEOUT_MS,
      signal: this.#stopped.signal,
      tls,
      client: PROBE_NAME,
      as: { kind: 'member', cluster: config.cluster, behalf: { name: PROBE_NAME, role: 'client' }, canLogIn },
    })
    if (target.balancer !== undefined && this.#hasReachedItself(outcome)) this.#last.delete(keyOf(target))
    else this.#note(target, address, outcome)
    return outcome
  }

  /**
   * Returns true if a follower's probe of the load balancer was answered by that follower itself. Some balancers
   * require each machine to have the balancer's address as a local address. The probe then never leaves the machine, so
   * its result says nothing about the service.
   */
  #hasReachedItself({ failure, member }: ProbeOutcome): boolean {
    const { members, name, replica } = this.#context
    return member === name && failure?.reason === 'notLeader' && members.leader(replica()) !== undefined
  }

  #note(target: Target, address: string, outcome: ProbeOutcome): void {
    const endMs = this.#context.environment.clock.nowMs()
    const before = this.#last.get(keyOf(target))
    const sinceMs = outcome.failure && before?.failure ? before.sinceMs : endMs
    this.#last.set(keyOf(target), { ...outcome, port: target.port, address, endMs, sinceMs })
  }
}

function keyOf({ balancer = '', port }: Target): string {
  return `${port} ${balancer}`
}

/**
 * Returns the address at which ERPs reach the HTTP gateway: the host of `client` (the address of the client port), with
 * the port of `listener` (the gateway's listen address). Returns undefined if the gateway cannot be reached at that
 * host, or has no fixed port.
 */
function httpAddress(listener: string, client: string, isBalanced: boolean): string | undefined {
  const { host, port } = parseAddress(listener, { listen: true })
  if (port === 0) return undefined
  const isPassedOn = isBalanced && (!isLoopback(listener) || isLoopback(client))
  if (isWildcard(listener) || isPassedOn) return formatAddress({ host: parseAddress(client).host, port })
  return host === parseAddress(client).host ? listener : undefined
}
