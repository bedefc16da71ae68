import type { LedgerEvent } from '@tranca/ledger'
import type { RequestOf } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import { PROBE_NAME } from '../environment/probe-endpoint.ts'

export type RefusalReason =
  | 'certificateEnded'
  | 'certificateNotYetValid'
  | 'certificateRevoked'
  | 'revoked'
  | 'unknownAuthority'
  | 'notAClient'
  | 'badToken'
  | 'noCredentials'

/**
 * A client that has connected and sent a request in Tranca's protocol. Port scanners and health checks never get that
 * far.
 */
export interface Arrival {
  /** The client's name according to its credential, usually a certificate. Undefined if no such name is known. */
  readonly certified: string | undefined
  /** The program name that the client reports for itself. It is not verified. */
  readonly client: string
  /** The client's address, as `host:port`. */
  readonly remote: string
}

interface Entry {
  readonly name: string
  readonly client: string
  readonly host: string
  readonly reason: RefusalReason
  readonly count: number
  readonly firstMs: number
  readonly lastMs: number
}

const ENTRIES_MAX = 50
const NAME_LENGTH_MAX = 64
const LASTING_MS = 20_000
const REPEATS_MIN = 3
/**
 * The time for which a refused program is remembered. It is long, because a program may give up after one refusal. A
 * person at the command line or an unknown HTTP caller is forgotten after `SHORT_MEMORY_MS`.
 */
const MEMORY_MS = 3_600_000
const SHORT_MEMORY_MS = 120_000
export const GATEWAY = 'gateway'
const COMMAND_LINE = 'tranca@'
/**
 * The reasons for refusal that apply only to a genuine certificate or token of this cluster, which is revoked or
 * outside its period of validity. So a client that is refused for one of these reasons is not a stranger.
 */
const OWN_CREDENTIAL_REASONS: ReadonlySet<RefusalReason> = new Set([
  'certificateEnded',
  'certificateNotYetValid',
  'certificateRevoked',
  'revoked',
])

/**
 * Tracks the clients that this member has refused for their credentials, for diagnostic reports. A client is removed
 * when any member accepts it, or after some time.
 */
export class RefusedClients {
  readonly #clock: Pick<Clock, 'nowMs'>
  /** The refused clients, by name, host and reason. The client whose last refusal is oldest comes first. */
  readonly #entries = new Map<string, Entry>()

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock
  }

  refused(arrival: Arrival, reason: RefusalReason): void {
    // Ignore a browser that has not signed in yet, and the health probe of a member. Other health checks report
    // problems with a member's own certificate.
    if (arrival.client === GATEWAY && arrival.certified === undefined && reason !== 'badToken') return
    if (arrival.client === PROBE_NAME) return
    const who = whoIs(arrival)
    const key = JSON.stringify([who.name, who.host, reason])
    const lastMs = this.#clock.nowMs()
    this.#forget((entry) => lastMs - entry.lastMs > memoryMsOf(entry))
    const { count = 0, firstMs = lastMs } = this.#entries.get(key) ?? {}
    this.#entries.delete(key)
    this.#entries.set(key, { ...who, reason, count: count + 1, firstMs, lastMs })
    if (this.#entries.size <= ENTRIES_MAX) return
    // The list of refused clients is full. Prefer to evict a client whose credential was not issued by this cluster, so
    // that invented names cannot push out a real client.
    const all = [...this.#entries]
    this.#entries.delete((all.find(([, entry]) => !OWN_CREDENTIAL_REASONS.has(entry.reason)) ?? all[0]!)[0])
  }

  /**
   * Records a client with a revoked credential or a wrong token, which an HTTP gateway has reported for the history
   * (audit trail). Certificates that TLS refuses are reported separately, with their exact reason.
   */
  refusedAtGateway({
    from,
    name,
    reason,
  }: Pick<RequestOf<'history.note'>, 'from' | 'name' | 'reason'>): void {
    if (reason !== 'revoked' && reason !== 'certificateRevoked' && reason !== 'badToken') return
    this.refused({ certified: name || undefined, client: GATEWAY, remote: `${from}:0` }, reason)
  }

  accepted(arrival: Arrival): void {
    if (this.#entries.size === 0) return
    const { client, host, name } = whoIs(arrival)
    this.#forget((entry) =>
      entry.client === GATEWAY
        ? arrival.certified !== undefined && entry.name === name
        : entry.host === host && (entry.name === name || entry.client === client),
    )
  }

  event({ kind, name }: LedgerEvent): void {
    if (this.#entries.size === 0 || (kind !== 'session.opened' && kind !== 'session.resumed')) return
    this.#forget(({ client }) => client === printableName(name) && client !== GATEWAY)
  }

  status(): object {
    const hasEnded = [...this.#entries.values()].some(({ reason }) => reason === 'certificateEnded')
    return hasEnded ? { hasUnservedClients: true } : {}
  }

  examine(): object {
    const nowMs = this.#clock.nowMs()
    this.#forget((entry) => nowMs - entry.lastMs > memoryMsOf(entry))
    const refusedClients = [...this.#entries.values()].map((entry) => {
      const { count, firstMs, host, lastMs, name, reason } = entry
      const isRepeated = count >= REPEATS_MIN && lastMs - firstMs >= LASTING_MS
      const isLasting =
        isRepeated ||
        (isProgram(entry) && (OWN_CREDENTIAL_REASONS.has(reason) || nowMs - firstMs >= LASTING_MS))
      return {
        name,
        host,
        reason,
        count,
        forMs: Math.round(lastMs - firstMs),
        ageMs: Math.round(nowMs - lastMs),
        isLasting,
      }
    })
    return { refusedClients }
  }

  #forget(isOver: (entry: Entry) => boolean): void {
    for (const [key, entry] of this.#entries) if (isOver(entry)) this.#entries.delete(key)
  }
}

function whoIs({ certified, client, remote }: Arrival): Pick<Entry, 'name' | 'client' | 'host'> {
  return {
    name: printableName(certified ?? client),
    client: printableName(client),
    host: remote.replace(/:\d+$/, '').replace(/^::ffff:/, ''),
  }
}

/**
 * Replaces the unprintable characters in a client's name and truncates it, because the name is shown in e-mails and
 * terminals.
 */
function printableName(name: string): string {
  return [...name.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, '?')].slice(0, NAME_LENGTH_MAX).join('')
}

/**
 * Returns true if a refused client is probably an application. It is false for a person at the command line, and for an
 * HTTP caller without a credential from this cluster.
 */
function isProgram({ client, reason }: Entry): boolean {
  return client === GATEWAY ? OWN_CREDENTIAL_REASONS.has(reason) : !client.startsWith(COMMAND_LINE)
}

function memoryMsOf(entry: Entry): number {
  return isProgram(entry) ? MEMORY_MS : SHORT_MEMORY_MS
}
