import type { LedgerEvent } from '@tranca/ledger'
import type { Stream } from '../environment/transport.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/**
 * The maximum time between two session expiries that are attributed to the same fault. Sessions have different TTLs, so
 * one fault makes them expire one after the other.
 */
const SAME_FAULT_MS = 120_000
/**
 * The time for which the diagnostic report lists expired sessions, if the cluster still has other sessions of
 * production (not test) installations. If it has none, the expired sessions are listed until a client connects.
 */
const REPORT_DURATION_MS = 3_600_000
const CLIENTS_MAX = 1_000
const NAMES_MAX = 5

type Line = Pick<Stream, 'isSilent' | 'remote'>

/** The expired sessions of one client program. */
interface Loss {
  readonly host: string | undefined
  /**
   * The hosts whose sessions expired without the client closing its connection. Many machines may run a program with
   * the same client name. If a host is unknown, the set has the client name instead.
   */
  readonly silentHosts: Set<string>
  count: number
  silent: number
}

/**
 * Detects network faults between the ERP servers and the leader, which the members' own probes cannot detect.
 *
 * The sign of such a fault is that sessions expire while their connections are still open. A program that exits or is
 * killed closes its connection. Sessions of homologation (test) and development installations are ignored.
 */
export class LostSessions implements Part {
  readonly #context: Pick<NodeContext, 'environment' | 'ledger' | 'replica'>
  readonly #connections = new Map<number, Line>()
  /** The expired sessions, grouped by client name. */
  readonly #losses = new Map<string, Loss>()
  /**
   * The ids of the sessions that were connected to the previous leader, and that this leader expects to reconnect. The
   * set is cleared as soon as any production (not test) client reaches this leader, because the network then works.
   */
  readonly #awaited = new Set<number>()
  #lastExpiryMs = 0
  #sessionsBeforeFault = 0
  /** True if a session has expired since the last timer tick. */
  #hasExpired = false

  constructor(context: Pick<NodeContext, 'environment' | 'ledger' | 'replica'>) {
    this.#context = context
  }

  /** Records the current connection of a session. Sessions of test and development installations are ignored. */
  connected(session: number, line: Line): void {
    if (!this.#context.ledger().sessions.isProductionSession(session)) return
    this.#connections.set(session, line)
    this.#awaited.clear()
    this.#heardFrom(hostOf(line))
  }

  /** Returns true if the session has a connection to this member that its client has not closed. */
  isSilent(session: number): boolean {
    return this.#connections.get(session)?.isSilent === true
  }

  serving(): void {
    this.#connections.clear()
    this.#awaited.clear()
    const ledger = this.#context.ledger()
    for (const { session, detached } of ledger.sessions.liveSessions())
      if (!detached && ledger.sessions.isProductionSession(session)) this.#awaited.add(session)
  }

  tick(): void {
    if (!this.#hasExpired) return
    this.#hasExpired = false
    const { environment, ledger, replica } = this.#context
    const isRecent = environment.clock.nowMs() - this.#lastExpiryMs <= SAME_FAULT_MS
    if (isRecent && this.#hasSilent && !ledger().sessions.hasProductionSessions)
      replica()?.proposeDuty({ op: 'cluster.cutOff' })
  }

  installed(): void {
    this.#connections.clear()
    this.#losses.clear()
  }

  event({ kind, name, session }: LedgerEvent): void {
    if (kind === 'session.opened') {
      // A new session shows that its client reaches the cluster again, so the leader deletes the record of that
      // client's expired sessions. A follower lacks the clients' network addresses and cannot tell which records are
      // still valid, so it deletes them all.
      if (this.#context.replica()?.isServing) this.#losses.delete(name)
      else this.#losses.clear()
    } else if (kind === 'session.expired' || kind === 'session.closed' || kind === 'session.ended') {
      const line = this.#connections.get(session)
      const isAwaited = this.#awaited.delete(session)
      this.#connections.delete(session)
      if (kind === 'session.expired') this.#hasExpired = true
      if (kind === 'session.closed' && line) this.#heardFrom(hostOf(line))
      if (kind === 'session.expired' && (line || isAwaited) && this.#context.replica()?.isServing)
        this.#lost(name, line)
    }
  }

  status(): object {
    return this.#hasSilent ? { hasUnservedClients: true } : {}
  }

  examine(): object {
    return { ...this.#report(), hasProductionSessions: this.#context.ledger().sessions.hasProductionSessions }
  }

  get #hasSilent(): boolean {
    return [...this.#losses.values()].some(({ silent }) => silent > 0)
  }

  #report(): object {
    const { environment, ledger } = this.#context
    const ageMs = Math.round(environment.clock.nowMs() - this.#lastExpiryMs)
    if (ageMs > REPORT_DURATION_MS && ledger().sessions.hasProductionSessions) this.#losses.clear()
    if (this.#losses.size === 0) return {}
    // Hosts that have a live session are left out of the report of expired sessions, because a restarted machine opens
    // new sessions before its old ones expire.
    const living = new Set([...this.#connections.values()].map(hostOf))
    const all = [...this.#losses]
      .filter(([, { host }]) => host === undefined || !living.has(host))
      .toSorted(([, one], [, other]) => other.silent - one.silent)
    if (all.length === 0) {
      if (ageMs > SAME_FAULT_MS) this.#losses.clear()
      return {}
    }
    const sum = (field: 'count' | 'silent') => all.reduce((total, [, loss]) => total + loss[field], 0)
    const names = all.slice(0, NAMES_MAX).map(([name]) => name)
    const count = sum('count')
    const machines = new Set(all.flatMap(([, { silentHosts }]) => [...silentHosts])).size
    return {
      lostSessions: {
        count,
        silent: sum('silent'),
        of: Math.max(count, this.#sessionsBeforeFault),
        names,
        ageMs,
        machines,
      },
    }
  }

  #heardFrom(host: string): void {
    for (const [name, loss] of this.#losses) if ((loss.host ?? host) === host) this.#losses.delete(name)
  }

  #lost(name: string, line: Line | undefined): void {
    const { environment, ledger } = this.#context
    const nowMs = environment.clock.nowMs()
    const isSilent = line === undefined || line.isSilent === true
    const isNewFault = nowMs - this.#lastExpiryMs > SAME_FAULT_MS
    // Ignore this expired session if its client closed the connection (the program was killed) while an earlier network
    // fault is still recorded. Starting a new record would erase the list of clients that are still cut off.
    if (isNewFault && !isSilent && this.#hasSilent) return
    if (isNewFault) this.#losses.clear()
    if (this.#losses.size === 0) this.#sessionsBeforeFault = ledger().counts().sessions + 1
    this.#lastExpiryMs = nowMs
    const key =
      this.#losses.has(name) || this.#losses.size < CLIENTS_MAX ? name : this.#losses.keys().next().value!
    const loss = this.#losses.get(key) ?? {
      host: line && hostOf(line),
      silentHosts: new Set<string>(),
      count: 0,
      silent: 0,
    }
    loss.count++
    if (isSilent) loss.silent++
    if (isSilent && loss.silentHosts.size < CLIENTS_MAX) loss.silentHosts.add(line ? hostOf(line) : name)
    this.#losses.set(key, loss)
  }
}

function hostOf({ remote }: Line): string {
  return remote.replace(/:\d+$/, '')
}
