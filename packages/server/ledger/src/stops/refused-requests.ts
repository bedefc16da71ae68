import type { CommandRequest, RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { licenseCheckout } from '../license/checkout.ts'
import { checkoutOfSeat } from '../license/timed-grants.ts'
import { nameKey } from '../names.ts'
import type { Found, Refusal } from '../result.ts'
import { heldFromOf } from '../sequence/holds.ts'
import { sequenceNext } from '../sequence/next.ts'
import { sequenceReserve } from '../sequence/reserve.ts'
import type { State } from '../state.ts'

type Request = RequestOf<'sequence.next' | 'sequence.reserve' | 'license.checkout'>

export interface RefusedRequest {
  readonly session: Session
  readonly request: Request
  readonly refusal: Refusal
  readonly firstMs: number
  readonly lastMs: number
  readonly clients: Set<string>
}

/**
 * The maximum number of counters, products or clients that are listed in one stop (a report that a service is blocked).
 */
export const NAMED_MAX = 10
const REQUESTS_MAX = 256
const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
/**
 * The time after which a chained sequence is reported as stuck, if one unfinished document keeps blocking the next one.
 * A short block is normal, because a chained sequence handles one document at a time.
 */
const CHAIN_STUCK_MS = 5 * MINUTE_MS

/**
 * The refusal causes that only an administrator can fix, each with the time for which a refusal is reported if the
 * request is not repeated. The time is limited because the ERP may have switched to another invoice series. Refusals
 * for a full license pool, a license rule or a programming mistake are not listed.
 */
const RETENTION_MS_BY_CAUSE: Readonly<Partial<Record<Refusal['cause'], number>>> = {
  sequenceHeld: 24 * HOUR_MS,
  unknownSequence: 15 * MINUTE_MS,
  unsettled: HOUR_MS,
  overflow: HOUR_MS,
  rangeExhausted: HOUR_MS,
  rangeExpired: HOUR_MS,
  chainOpen: HOUR_MS,
  doubtsExceeded: HOUR_MS,
  namesExceeded: HOUR_MS,
  memoryExceeded: HOUR_MS,
  notLicensed: HOUR_MS,
  expired: HOUR_MS,
  restricted: HOUR_MS,
  noHardlock: HOUR_MS,
  notDistributed: HOUR_MS,
  metricExceeded: HOUR_MS,
}

/**
 * The recent requests for numbers and licenses that this leader has refused. They show that a client really needs the
 * blocked service. This state is not replicated.
 */
export class RefusedRequests {
  readonly #state: State
  /**
   * The refused requests, by the counter or license that they asked for. The least recently repeated request comes
   * first.
   */
  readonly #all = new Map<string, RefusedRequest>()

  constructor(state: State) {
    this.#state = state
  }

  /**
   * Stores a refused request for a number or license if only an administrator can fix the cause. Requests from test
   * installations and test namespaces are ignored. Returns true if the refusal was stored and does not repeat a known
   * one.
   */
  note(sessionId: number, command: CommandRequest, refusal: Refusal): boolean {
    if (RETENTION_MS_BY_CAUSE[refusal.cause] === undefined) return false
    const { core, sequences, sessions } = this.#state
    const session = sessions.table.get(sessionId)
    const request = minimalRequestOf(command, refusal)
    if (session === undefined || request === undefined) return false
    if (isForTests(this.#state, session.namespace, session.installation)) return false
    const key = keyOf(session, request)
    const known = this.#all.get(key)
    const before = known && isSame(known, refusal, core.wallMs) ? known : undefined
    // An unknown sequence is reported only if a restore may have lost it. In any other case, the client has simply used
    // a wrong name.
    const mayBeLost =
      before !== undefined || heldFromOf(sequences, nameKey(session.namespace, ''), undefined) > 0
    if (refusal.cause === 'unknownSequence' && !mayBeLost) return false
    const { clients = new Set<string>(), firstMs = core.wallMs } = before ?? {}
    if (clients.size < NAMED_MAX && session.client !== '') clients.add(session.client)
    this.#all.delete(key)
    this.#all.set(key, { session, request, refusal, firstMs, lastMs: core.wallMs, clients })
    if (this.#all.size > REQUESTS_MAX) this.#all.delete(this.#all.keys().next().value!)
    return before === undefined
  }

  /**
   * Returns the stored refused requests that would be refused again now for the same cause. Deletes the requests that
   * would not, and those that have expired. A refusal because a chained sequence has an unfinished document is returned
   * only after it has been repeated for `CHAIN_STUCK_MS`.
   */
  lasting(wallMs: number): RefusedRequest[] {
    for (const [key, refused] of this.#all) {
      const found = recheckRequest(this.#state, refused)
      if (found.ok || !isSame(refused, found, wallMs)) this.#all.delete(key)
    }
    return [...this.#all.values()].filter(
      ({ refusal, firstMs, lastMs }) => refusal.cause !== 'chainOpen' || lastMs - firstMs >= CHAIN_STUCK_MS,
    )
  }
}

/**
 * Returns true if a namespace or installation type is only for tests, so that its refusals are not reported as an
 * outage. If the cluster's license key covers only a test installation, that installation counts as production, because
 * the cluster serves nothing else.
 */
export function isForTests(
  { licenses, sequences }: State,
  namespace: string,
  installation = licenses.installationOf(namespace, 'production'),
): boolean {
  if (installation !== 'production' && installation !== licenses.mainInstallation) return true
  return sequences.testCopies.isTestNamespace(namespace)
}

/**
 * Returns the smallest form of a refused request, for checking it again later: a request for one number, or a license
 * query that takes no unit. A block of numbers may be refused while single numbers are still available. Returns
 * undefined for requests that are not tracked.
 */
export function minimalRequestOf(command: CommandRequest, { detail }: Refusal): Request | undefined {
  const request = (
    command.op === 'bundle' ? { ...command.parts[Number(detail.part)], owner: command.owner } : command
  ) as CommandRequest
  switch (request.op) {
    case 'sequence.next':
      return { ...request, count: 1 }
    case 'sequence.reserve': {
      const { confirm: _confirm, others: _others, ...draw } = request
      return draw
    }
    case 'license.checkout':
      return request.mode === 'query' ? undefined : { ...request, mode: 'query', waitMs: 0, priority: 0 }
    case 'seat.acquire':
      return { ...checkoutOfSeat(request), mode: 'query' }
    default:
      return undefined
  }
}

function keyOf({ namespace }: Session, request: Request): string {
  if (request.op === 'license.checkout') return [request.feature, request.product, request.module].join('\0')
  const { company, branch, period } = request.scope
  return [namespace, request.name, company, branch, period].join('\0')
}

function isSame({ refusal, lastMs }: RefusedRequest, { cause, detail }: Refusal, wallMs: number): boolean {
  return (
    cause === refusal.cause &&
    detail.id === refusal.detail.id &&
    wallMs - lastMs <= RETENTION_MS_BY_CAUSE[cause]!
  )
}

/**
 * Checks whether a refused request would be refused again, without executing it. The check must change no state,
 * because only the leader runs it. A refused license query is not recorded as a denial, so the check is safe for
 * licenses too.
 */
function recheckRequest(state: State, { session, request }: RefusedRequest): Found | Refusal {
  if (request.op === 'license.checkout') return licenseCheckout.look(state, session, request)
  if (request.op === 'sequence.next') return sequenceNext.look(state, session, request)
  return sequenceReserve.look(state, session, request)
}
