import type { ClusterWatch } from './cluster-watch.ts'
import type { Endpoint } from './endpoints.ts'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { AddressSilence, Silence } from './report.ts'
import { lengthOf, SilenceLog } from './silence-log.ts'
import { pause, waitFor } from './waiting.ts'

interface Watched {
  readonly endpoint: Endpoint
  /** The periods for which new connections have waited for an answer. */
  readonly waits: SilenceLog
  triedMs: number
  answeredMs: number
  /** The time at which the drill opened the newest connection that was answered. */
  provedMs: number
  /** The start of the current wait for an answer, if there is one. */
  sinceMs: number | undefined
  /** The latest time at which the endpoint's own member was away, so that no answer could be expected. */
  excusedMs: number
}

/**
 * Keeps opening new connections to the given addresses, as an ERP that starts or an HTTP client would. The drill's
 * sessions cannot test these addresses, because the client library learns the members' own addresses and moves there.
 */
export class AddressWatch {
  readonly #all: readonly Watched[]
  readonly #load: Load
  readonly #watch: ClusterWatch
  readonly #patienceMs: number
  #loadEndMs = Number.POSITIVE_INFINITY

  /** @param patienceMs how long an address may stay silent before the drill counts it as dead */
  constructor(endpoints: readonly Endpoint[], load: Load, watch: ClusterWatch, patienceMs: number) {
    this.#load = load
    this.#watch = watch
    this.#patienceMs = patienceMs
    this.#all = endpoints.map((endpoint) => ({
      endpoint,
      waits: new SilenceLog(0),
      triedMs: Number.NEGATIVE_INFINITY,
      answeredMs: 0,
      provedMs: Number.NEGATIVE_INFINITY,
      sinceMs: undefined,
      excusedMs: 0,
    }))
  }

  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for (const one of this.#all) {
        const nowMs = this.#load.now()
        if (this.#isExcused(one)) one.excusedMs = nowMs
        if (nowMs - one.triedMs >= this.#intervalMs(one)) void this.#try(one, signal)
      }
      await pause(limits.lookMs, signal)
    }
  }

  /** True if each address has answered a connection that is newer than the sessions' latest silence, or is dead. */
  get isSettled(): boolean {
    const nowMs = this.#load.now()
    const afterMs = Math.max(0, nowMs - this.#load.sinceSilenceMs)
    return this.#all.every(
      (one) =>
        this.#isDecided(one, afterMs) && (this.#isGivenUp(one) || this.#silentMs(one) < limits.calmMs / 2),
    )
  }

  /** True while an address that should answer has been silent for an unusually long time. */
  get isSilent(): boolean {
    return this.#all.some((one) => this.#silentMs(one) >= limits.calmMs)
  }

  get hasDeadAddress(): boolean {
    return this.#all.some((one) => this.#isDead(one))
  }

  /** Tries each address once more, and waits until it answers or is dead. */
  async finish(signal: AbortSignal): Promise<void> {
    const afterMs = this.#load.now()
    this.#loadEndMs = afterMs
    for (const one of this.#all) one.triedMs = Number.NEGATIVE_INFINITY
    await waitFor(() => this.#all.every((one) => this.#isDecided(one, afterMs)), Infinity, signal)
  }

  /**
   * Returns the long silences of the addresses that follow the leader, and their longest one at each of the `changes`
   * of the leader. A member's own address is silent whenever that member is away, so it is listed only if it is dead.
   */
  silences(changes: readonly Silence[]): AddressSilence[] {
    return this.#all
      .flatMap((one) => {
        const { address, owner, port } = one.endpoint
        const waits = owner === undefined ? one.waits.silences : []
        const atChanges = changes.map(
          ({ atMs, lengthMs }) =>
            waits
              .filter(({ fromMs, toMs }) => toMs >= atMs && fromMs <= atMs + lengthMs + limits.calmMs)
              .toSorted((a, b) => lengthOf(b) - lengthOf(a))[0],
        )
        const silence = (fromMs: number, toMs: number, isDead: boolean): AddressSilence => {
          return { address, port, atMs: Math.round(fromMs), lengthMs: Math.ceil(toMs - fromMs), isDead }
        }
        const listed = waits
          .filter((wait) => lengthOf(wait) >= limits.silenceMinMs || atChanges.includes(wait))
          .map(({ fromMs, toMs }) => silence(fromMs, toMs, false))
        const isOpen = owner === undefined ? this.#silentMs(one) >= limits.silenceMinMs : this.#isDead(one)
        return isOpen ? [...listed, silence(one.sinceMs!, this.#load.now(), this.#isDead(one))] : listed
      })
      .sort((a, b) => a.atMs - b.atMs)
  }

  async #try(one: Watched, signal: AbortSignal): Promise<void> {
    const load = this.#load
    const triedMs = load.now()
    one.triedMs = triedMs
    // The drill's sessions notice a fault first.
    // So an address counts as silent since they are, or since its last answer.
    one.sinceMs ??= Math.max(one.answeredMs, triedMs - load.silentMs)
    if (!(await one.endpoint.isServed(signal))) return
    one.answeredMs = load.now()
    one.provedMs = Math.max(one.provedMs, triedMs)
    if (one.sinceMs !== undefined) one.waits.add(one.sinceMs, one.answeredMs, undefined, undefined)
    one.sinceMs = undefined
  }

  /** Returns the pause between new connections. It is short only around a fault, because each costs a TLS handshake. */
  #intervalMs(one: Watched): number {
    const { fastMs, slowMs } = limits.reconnect
    const { silentMs, sinceSilenceMs } = this.#load
    const isDisturbed = one.sinceMs !== undefined || silentMs >= fastMs || sinceSilenceMs < limits.calmMs
    if (one.endpoint.owner !== undefined || !isDisturbed) return slowMs
    return Math.min(slowMs, Math.max(fastMs, this.#silentMs(one) / 10))
  }

  #silentMs({ sinceMs, excusedMs }: Watched): number {
    return sinceMs === undefined ? 0 : this.#load.now() - Math.max(sinceMs, excusedMs)
  }

  #isDecided(one: Watched, afterMs: number): boolean {
    return one.provedMs >= afterMs || this.#isGivenUp(one)
  }

  #isGivenUp(one: Watched): boolean {
    return this.#isExcused(one) || this.#isDead(one)
  }

  #isDead(one: Watched): boolean {
    // After a long outage of the whole cluster, the address must first get the chance to answer a new connection.
    const servingMs = Math.max(this.#load.sinceSilenceMs, this.#load.now() - this.#loadEndMs)
    return this.#silentMs(one) > this.#patienceMs && servingMs > 2 * limits.reconnect.slowMs
  }

  #isExcused({ endpoint: { owner } }: Watched): boolean {
    return owner !== undefined && !this.#watch.status.members.some(({ alive, id }) => id === owner && alive)
  }
}
