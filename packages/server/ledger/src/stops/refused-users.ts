import type { CommandRequest, RequestOf, ResultOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { licenseCheckout } from '../license/checkout.ts'
import type { Grant } from '../license/grant.ts'
import type { Refusal } from '../result.ts'
import type { State } from '../state.ts'
import { isForTests, minimalRequestOf, NAMED_MAX } from './refused-requests.ts'

type Figures = NonNullable<NonNullable<ResultOf<'status'>['status']['service']>['refusedUsers']>

export interface RefusedUsersReport {
  readonly figures: Figures
  /** The names of the client programs through which the refused users asked for a license, at most `NAMED_MAX`. */
  readonly programs: readonly string[]
}

interface RefusedUser {
  readonly session: Session
  readonly request: RequestOf<'license.checkout'>
  readonly firstMs: number
  readonly lastMs: number
}

/** The limit on the refused users that are stored, and on the holders of licenses that are counted. */
const USERS_MAX = 256
/** The limit on the grants that are scanned to count the holders of licenses. */
const GRANTS_SCANNED_MAX = 10_000
/** The time after which a refused user who has not tried again is forgotten. */
const RETENTION_MS = 15 * 60_000

/**
 * Tracks the users of production systems who were refused a license at this leader since it last granted one. The
 * health rules use this data to decide whether all users are being refused. Refusals for lack of free units are left
 * out. This state is not replicated.
 */
export class RefusedUsers {
  readonly #state: State
  readonly #all = new Map<string, RefusedUser>()
  #lastGrantClient = ''
  #lastGrantMs: number | undefined

  constructor(state: State) {
    this.#state = state
    state.licenses.grants.onGranted = (grant) => this.#granted(grant)
  }

  /** Stores the user of a refused license request. Returns true if that user was not stored before. */
  note(sessionId: number, command: CommandRequest, refusal: Refusal): boolean {
    if (refusal.cause === 'exhausted') return false
    const { core, sessions } = this.#state
    const session = sessions.table.get(sessionId)
    const request = minimalRequestOf(command, refusal)
    if (session === undefined || request?.op !== 'license.checkout') return false
    if (isForTests(this.#state, session.namespace, session.installation)) return false
    const key = userKeyOf(request, request.owner)
    const known = this.#all.get(key)
    this.#all.delete(key)
    this.#all.set(key, { session, request, firstMs: known?.firstMs ?? core.wallMs, lastMs: core.wallMs })
    if (this.#all.size > USERS_MAX) this.#all.delete(this.#all.keys().next().value!)
    return known === undefined
  }

  /**
   * Counts the recently refused users whose license request would be refused again now, and forgets the others. Returns
   * undefined if no user remains.
   */
  report(wallMs: number): RefusedUsersReport | undefined {
    const byCause = new Map<string, RefusedUser[]>()
    for (const [key, user] of this.#all) {
      const found = licenseCheckout.look(this.#state, user.session, user.request)
      if (found.ok || found.cause === 'exhausted' || wallMs - user.lastMs > RETENTION_MS)
        this.#all.delete(key)
      else if (byCause.has(found.cause)) byCause.get(found.cause)!.push(user)
      else byCause.set(found.cause, [user])
    }
    if (byCause.size === 0) return undefined
    const holders = this.#programsOfHolders()
    const causes = [...byCause].map(([cause, users]) => {
      const programs = programsOf(users)
      const grantMs = programs.has(this.#lastGrantClient) ? undefined : this.#lastGrantMs
      return {
        cause,
        users: users.length,
        sinceMs: Math.floor(Math.min(...users.map(({ firstMs }) => firstMs))),
        programs: programs.size,
        otherHolders: holders.filter((program) => !programs.has(program)).length,
        ...(grantMs !== undefined && { otherGrantAgeMs: Math.max(0, Math.floor(wallMs - grantMs)) }),
      }
    })
    const programs = [...programsOf([...this.#all.values()])].filter((name) => name !== '')
    return { figures: { causes, holders: holders.length }, programs: programs.slice(0, NAMED_MAX) }
  }

  #granted(grant: Grant): void {
    if (!this.#isOfUser(grant)) return
    this.#lastGrantClient = grant.owner.session.client
    this.#lastGrantMs = grant.sinceMs
    if (this.#all.size > 0) this.#all.clear()
  }

  /** Returns the name of the client program of each user who holds a license and is not among the refused users. */
  #programsOfHolders(): string[] {
    const programs = new Map<string, string>()
    let scanned = 0
    for (const grant of this.#state.licenses.grants.table.back()) {
      scanned += 1
      if (scanned > GRANTS_SCANNED_MAX || programs.size === USERS_MAX) break
      const key = userKeyOf(grant.subject, grant.owner.name)
      if (this.#isOfUser(grant) && !this.#all.has(key)) programs.set(key, grant.owner.session.client)
    }
    return [...programs.values()]
  }

  /**
   * Returns true if this license grant shows that a user is working in a production system. These grants do not: one
   * for a test installation, one from a check-out that only asked whether a license is available (`query`), one for a
   * block of units that a client hands out itself, and one that licenses a server's processor cores.
   */
  #isOfUser({ owner: { session }, pool, status, taken }: Grant): boolean {
    if (status === 'query' || taken !== undefined || pool.spec.nature === 'processing') return false
    return !isForTests(this.#state, session.namespace, session.installation)
  }
}

/** Returns the key that tells users apart: the user's name, or the host and the owner if the request names no user. */
function userKeyOf({ user, host }: { readonly user: string; readonly host: string }, owner: string): string {
  return user || `${host}\0${owner}`
}

function programsOf(users: readonly RefusedUser[]): Set<string> {
  return new Set(users.map(({ session }) => session.client))
}
