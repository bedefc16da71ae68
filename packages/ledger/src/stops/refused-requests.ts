import type { CommandRequest, RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { licenseCheckout } from '../license/checkout.ts'
import { nameKey } from '../names.ts'
import type { Found, Refusal } from '../result.ts'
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

/** Of counters, products or clients in one stop. */
export const NAMED_MAX = 10
const REQUESTS_MAX = 256
const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
/** A chain is open with every document. It is stuck if one document keeps the next one out for this time. */
const CHAIN_STUCK_MS = 5 * MINUTE_MS

/**
 * The causes that only an administrator can end, and how long a refusal counts if nobody asks again: the ERP may have gone on
 * to another series. A full pool, a rule and a program's mistake are not among them.
 */
const MEMORY_MS: Readonly<Partial<Record<Refusal['cause'], number>>> = {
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

/** The draws and check-outs that a leader has refused. They prove that somebody wants what is stopped. Nothing here is replicated. */
export class RefusedRequests {
  readonly #state: State
  /** By what was asked for. The one that was not repeated for the longest time comes first. */
  readonly #all = new Map<string, RefusedRequest>()

  constructor(state: State) {
    this.#state = state
  }

  /** Returns whether this refusal is a new one. */
  note(sessionId: number, command: CommandRequest, refusal: Refusal): boolean {
    if (MEMORY_MS[refusal.cause] === undefined) return false
    const { core, sequences, sessions } = this.#state
    const session = sessions.table.get(sessionId)
    const request = smallestOf(command, refusal)
    if (session === undefined || request === undefined) return false
    if (isForTests(this.#state, session.namespace, session.installation)) return false
    const key = keyOf(session, request)
    const known = this.#all.get(key)
    const before = known && isSame(known, refusal, core.wallMs) ? known : undefined
    // Only a restore can have lost a sequence. Otherwise the name is wrong.
    const mayBeLost =
      before !== undefined || sequences.heldFrom(nameKey(session.namespace, ''), undefined) > 0
    if (refusal.cause === 'unknownSequence' && !mayBeLost) return false
    const { clients = new Set<string>(), firstMs = core.wallMs } = before ?? {}
    if (clients.size < NAMED_MAX && session.client !== '') clients.add(session.client)
    this.#all.delete(key)
    this.#all.set(key, { session, request, refusal, firstMs, lastMs: core.wallMs, clients })
    if (this.#all.size > REQUESTS_MAX) this.#all.delete(this.#all.keys().next().value!)
    return before === undefined
  }

  /** Those that would be refused again now. The others are forgotten. */
  lasting(wallMs: number): RefusedRequest[] {
    for (const [key, refused] of this.#all) {
      const found = look(this.#state, refused)
      if (found.ok || !isSame(refused, found, wallMs)) this.#all.delete(key)
    }
    return [...this.#all.values()].filter(
      ({ refusal, firstMs, lastMs }) => refusal.cause !== 'chainOpen' || lastMs - firstMs >= CHAIN_STUCK_MS,
    )
  }
}

/** A cluster whose key is only for tests serves nothing else, so its tests count as its work. */
export function isForTests(
  { licenses, sequences }: State,
  namespace: string,
  installation = licenses.installationOf(namespace, 'production'),
): boolean {
  if (installation !== 'production' && installation !== licenses.catalog.soleInstallation) return true
  return [...sequences.testDatabases.values()].includes(namespace)
}

/** The request for one number, or as a mere question. A block may be refused while single numbers are left. */
function smallestOf(command: CommandRequest, { detail }: Refusal): Request | undefined {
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
  return cause === refusal.cause && detail.id === refusal.detail.id && wallMs - lastMs <= MEMORY_MS[cause]!
}

/** It must change nothing, because only the leader does it. A refused question is not written down. */
function look(state: State, { session, request }: RefusedRequest): Found | Refusal {
  if (request.op === 'license.checkout') return licenseCheckout.look(state, session, request)
  if (request.op === 'sequence.next') return sequenceNext.look(state, session, request)
  return sequenceReserve.look(state, session, request)
}
