import { isLeaseSession } from '@tranca/ledger/internal'
import { limits } from '../limits.ts'
import type { Principal } from '../security/access.ts'

interface Opener {
  readonly principal: Principal | undefined
}

/** The two things that are counted separately for each principal: sessions of programs, and lock leases. */
export type QuotaKind = 'sessions' | 'leases'

/** A principal (authenticated client name) that has nearly reached its limit of sessions or of lock leases. */
export interface NearQuota {
  readonly principal: string
  /** The namespace of the session that the principal opened last. */
  readonly namespace: string
  readonly limit: 'principalSessionsMax' | 'principalLeasesMax'
  readonly count: number
  readonly max: number
}

interface Usage {
  readonly principal: string
  readonly kind: QuotaKind
  namespace: string
  count: number
}

const LIMIT_NAMES = { sessions: 'principalSessionsMax', leases: 'principalLeasesMax' } as const
const NEAR_SHARE = 0.8
const LISTED_MAX = 5

export function quotaKindOf({ op, client }: { readonly op: string; readonly client?: string }): QuotaKind {
  return isLeaseSession({ detached: op === 'session.begin', client: client ?? '' }) ? 'leases' : 'sessions'
}

export function quotaMaxOf(kind: QuotaKind): number {
  return limits[LIMIT_NAMES[kind]]
}

/**
 * Limits the number of sessions of each principal (authenticated client name). It counts the sessions that were opened
 * or resumed at this leader, and those that are being opened. Lock leases have a limit of their own, so that they
 * cannot keep a program from connecting.
 * A new leader counts only the sessions of clients that connect to it. The other sessions expire after their time to
 * live.
 */
export class SessionQuota {
  readonly #bySession = new Map<number, Usage>()
  readonly #usages = new Map<string, Usage>()

  /**
   * Counts a session that is about to be opened. Returns false if the principal (authenticated client name) has reached
   * its limit.
   *
   * @param exists true if the request names a session that is open already. Such a request is never refused, so a
   *   principal at its limit can still renew and release its leases.
   */
  begin(opener: Opener, kind: QuotaKind = 'sessions', exists = false): boolean {
    const usage = this.#usageOf(opener, kind)
    // The session limit does not apply to clients without a name, because all anonymous clients of a site share one
    // count. Only the ledger's overall session limit applies to them.
    if (usage.principal !== '' && usage.count >= quotaMaxOf(kind) && !exists) return false
    this.#add(usage, 1)
    return true
  }

  /** Stops counting a pending request to open a session, because the ledger has granted or refused the request. */
  end(opener: Opener, kind: QuotaKind = 'sessions'): void {
    this.#add(this.#usageOf(opener, kind), -1)
  }

  opened(opener: Opener, session: number, kind: QuotaKind = 'sessions', namespace = ''): void {
    if (this.#bySession.has(session)) return
    const usage = this.#usageOf(opener, kind)
    usage.namespace = namespace
    this.#bySession.set(session, usage)
    this.#add(usage, 1)
  }

  closed(session: number): void {
    const usage = this.#bySession.get(session)
    if (usage === undefined) return
    this.#bySession.delete(session)
    this.#add(usage, -1)
  }

  clear(): void {
    this.#bySession.clear()
    this.#usages.clear()
  }

  /** Returns the first few principals (authenticated client names) that have used 80% of a limit. */
  nearLimits(): NearQuota[] {
    return [...this.#usages.values()]
      .filter(({ principal, kind, count }) => principal !== '' && count >= NEAR_SHARE * quotaMaxOf(kind))
      .slice(0, LISTED_MAX)
      .map(({ kind, ...usage }) => ({ ...usage, limit: LIMIT_NAMES[kind], max: quotaMaxOf(kind) }))
  }

  #usageOf({ principal }: Opener, kind: QuotaKind): Usage {
    const name = principal?.name ?? ''
    return this.#usages.get(`${kind} ${name}`) ?? { principal: name, kind, namespace: '', count: 0 }
  }

  #add(usage: Usage, count: number): void {
    const key = `${usage.kind} ${usage.principal}`
    usage.count += count
    if (usage.count > 0) this.#usages.set(key, usage)
    else this.#usages.delete(key)
  }
}
