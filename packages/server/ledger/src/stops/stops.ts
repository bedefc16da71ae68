import type { ResultOf } from '@tranca/protocol'
import type { Namespace } from '../capacity/namespace.ts'
import type { LicenseTried } from '../contract.ts'
import { hasLeaseEnded } from '../license/site-leases.ts'
import { nameOf, namespaceOf } from '../names.ts'
import { locateCounter, scopeOf } from '../sequence/locate.ts'
import { nextFree } from '../sequence/next-value.ts'
import { endOfPeriodMs } from '../sequence/period.ts'
import type { Counter } from '../sequence/sequence.ts'
import { sessionCountsOf } from '../session/counts.ts'
import type { State } from '../state.ts'
import { isStuck } from './failing-counters.ts'
import { isForTests, NAMED_MAX, type RefusedRequest } from './refused-requests.ts'

export type Stop = NonNullable<ResultOf<'node.examine'>['examination']['stops']>[number]
type CounterName = NonNullable<Stop['counters']>[number]

/**
 * Returns the stops: the conditions in which the ledger refuses numbers, locks or licenses until a person acts. There
 * is one stop for each service and cause. The function does not scan all counters.
 */
export function stopsOf(state: State, refused: readonly RefusedRequest[], wallMs: number): Stop[] {
  const stops = new Map<string, Stop>()
  for (const stop of [
    ...hardlockStops(state),
    ...keyStops(state),
    ...leaseStops(state),
    ...heldStops(state, wallMs),
    ...unsettledStops(state),
    ...failingStops(state, wallMs),
    ...limitStops(state),
    ...refused.flatMap((one) => refusalStops(state, one, wallMs)),
  ]) {
    const key = `${stop.service} ${stop.cause}`
    const known = stops.get(key)
    stops.set(key, known === undefined ? stop : joined(known, stop))
  }
  return [...stops.values()]
}

function joined(one: Stop, other: Stop): Stop {
  const sinceMs = Math.min(...[one, other].flatMap((stop) => stop.sinceMs ?? []))
  const both = <T>(first: readonly T[] = [], second: readonly T[] = []) =>
    [...new Map([...first, ...second].map((each) => [JSON.stringify(each), each])).values()].slice(
      0,
      NAMED_MAX,
    )
  return {
    ...one,
    ...(Number.isFinite(sinceMs) && { sinceMs }),
    ...(one.count !== undefined && { count: one.count + (other.count ?? 0) }),
    // When two outage reports are merged, list the counters of `other` first. Reports from refused requests are merged
    // last, so the counters that clients have asked for come first.
    ...(other.counters && { counters: both(other.counters, one.counters) }),
    ...(other.products && { products: both(one.products, other.products) }),
    ...(other.clients && { clients: both(one.clients, other.clients) }),
  }
}

function hardlockStops({ core, hardlocks }: State): Stop[] {
  if (!hardlocks.isOver) return []
  const stop = {
    cause: 'noHardlock',
    isTotal: true,
    ...since(core.wallMs - core.timeMs + hardlocks.missingEndsMs),
  }
  return ['numbers', 'locks'].map((service) => ({ service, ...stop }))
}

/**
 * Reports the license service as stopped if the license key allows no check-outs, for example because it has expired. A
 * missing key is reported only after a refused check-out, because a cluster without a key may be meant only for locks
 * and numbers.
 */
function keyStops({ core, hardlocks, licenses: { validity } }: State): Stop[] {
  const cause = validity.refusal()
  if (cause === undefined || cause === 'notLicensed') return []
  const missingMs = hardlocks.isMissing ? core.wallMs - core.timeMs + hardlocks.missingSinceMs : 0
  return [
    { service: 'licenses', cause, isTotal: true, ...since(cause === 'expired' ? validity.endMs : missingMs) },
  ]
}

/**
 * Reports the products for which this site's lease of license units from the central cluster has ended. The stop is
 * total if no product has a unit left.
 */
function leaseStops({ licenses }: State): Stop[] {
  const pools = licenses.catalog.poolList.filter(
    ({ installation, listed }) => installation === 'production' && listed,
  )
  const products = pools.filter((pool) => hasLeaseEnded(licenses, pool)).map(({ spec }) => spec.name)
  if (products.length === 0) return []
  const isTotal = pools.every(({ isCounted, total }) => !isCounted || total === 0)
  return [{ service: 'licenses', cause: 'leaseEnded', isTotal, products: products.slice(0, NAMED_MAX) }]
}

function heldStops(state: State, wallMs: number): Stop[] {
  const { core, sequences } = state
  const named: Counter[] = []
  let count = 0
  for (const group of sequences.heldCounters.groups()) {
    if (!isWorthReporting(state, group.values().next().value!, wallMs)) continue
    count += group.size
    for (const counter of group) {
      if (named.length === NAMED_MAX) break
      named.push(counter)
    }
  }
  if (count === 0) return []
  const { loss } = core
  const of = sequences.counters.size
  const stop = { service: 'numbers', cause: 'sequenceHeld', isTotal: count === of, count, of }
  // The outage of the held counters is dated from the restore that put them on hold. If a later check of a database put
  // the first listed counter on hold, the time is unknown, and 0 is used.
  const sinceMs = loss !== undefined && named[0]!.heldFrom <= loss.index ? loss.wallMs : 0
  return [{ ...stop, ...since(sinceMs), counters: named.map(counterNameOf) }]
}

/**
 * Returns true if a stopped counter is worth reporting. A counter of a past period or of a test namespace is not,
 * unless all counters are on hold.
 */
function isWorthReporting(state: State, counter: Counter, wallMs: number): boolean {
  if (state.sequences.held === state.sequences.counters.size) return true
  const endMs = endOfPeriodMs(scopeOf(counter).period, counter.sequence.spec.utcOffsetMinutes)
  return endMs >= wallMs && !isForTests(state, namespaceOf(counter.key))
}

function unsettledStops(state: State): Stop[] {
  const all = state.emergencies.unsettled().filter(({ namespace }) => !isForTests(state, namespace))
  if (all.length === 0) return []
  const counters = all
    .slice(0, NAMED_MAX)
    .map(({ namespace, name, company, branch }) => ({ namespace, name, company, branch, period: '' }))
  return [{ service: 'numbers', cause: 'unsettled', isTotal: false, count: all.length, counters }]
}

function failingStops(state: State, wallMs: number): Stop[] {
  return [...state.sequences.withFailing]
    .filter((counter) => isStuck(counter, wallMs) && isWorthReporting(state, counter, wallMs))
    .map((counter) => {
      const { value, sinceMs } = counter.failing!
      // Report the counter's next free number if it is smaller than the number whose failures were counted. When a
      // block of numbers is rolled back, only the failures of its last number are counted, although the block begins
      // earlier.
      const next = nextFree(counter) ?? value
      const counters = [{ ...counterNameOf(counter), value: next < value ? next : value }]
      return {
        service: 'numbers',
        cause: 'numberFails',
        isTotal: false,
        count: 1,
        ...since(sinceMs),
        counters,
      }
    })
}

function limitStops({ codes, core, licenses, locks, semaphores, sessions }: State): Stop[] {
  const { limits, namespaces } = core
  const tables = [locks.table, codes.table, semaphores.table]
  const isReached = (max: number, total: number, countIn: (namespace: Namespace) => number) =>
    total >= max && [...namespaces.byName.values()].some((one) => countIn(one) >= max)
  const services = ['numbers', 'locks', ...(licenses.validity.key ? ['licenses'] : [])]
  const isFullOf = (kind: 'programs' | 'leases') =>
    isReached(limits.sessionsMax, sessions.table.size, (one) => sessionCountsOf(one)[kind])
  const withoutSessions = isFullOf('programs') ? services : isFullOf('leases') ? ['locks'] : []
  const lacksMemory = [...namespaces.byName.values()].some(({ name, bytes }) =>
    (['locks', 'codes'] as const).some((kind) => bytes[kind] > 0 && namespaces.check(name, kind)),
  )
  return [
    ...(lacksMemory ? [{ service: 'locks', cause: 'memoryExceeded', isTotal: false }] : []),
    ...(tables.some((table) => isReached(limits.namesMax, table.size, ({ name }) => table.in(name).size))
      ? [{ service: 'locks', cause: 'namesExceeded', isTotal: false }]
      : []),
    ...withoutSessions.map((service) => ({ service, cause: 'sessionsExceeded', isTotal: false })),
  ]
}

function refusalStops(state: State, refused: RefusedRequest, wallMs: number): Stop[] {
  const { licenses, sequences } = state
  const { request, session } = refused
  const { cause, detail } = refused.refusal
  const stop = { cause, isTotal: false, ...since(refused.firstMs), clients: [...refused.clients] }
  if (request.op === 'license.checkout') {
    if (cause === licenses.validity.refusal()) return [{ ...stop, service: 'licenses', isTotal: true }]
    if (detail.leaseEnded === true) return [{ ...stop, service: 'licenses', cause: 'leaseEnded' }]
    // A check-out of a feature that the customer has not bought is not reported as an outage.
    if (cause === 'notLicensed') return []
    const products = ((detail.tried ?? []) as readonly LicenseTried[])
      .filter(({ outcome }) => outcome === cause)
      .slice(0, NAMED_MAX)
      .map(
        ({ product }) => licenses.catalog.pool(product, session.installation)?.spec.name ?? String(product),
      )
    return [{ ...stop, service: 'licenses', products }]
  }
  if (cause === 'unsettled') return [{ ...stop, service: 'numbers' }]
  const place = locateCounter(sequences, session, request)
  const counter = place.ok ? place.counter : undefined
  const { company, branch, period = '' } = place.ok ? scopeOf(place) : request.scope
  const counters = [{ namespace: session.namespace, name: request.name, company, branch, period }]
  const ofCounter = { ...stop, service: 'numbers', count: 1, counters }
  if (cause !== 'sequenceHeld' && cause !== 'unknownSequence') return [ofCounter]
  if (counter === undefined) return [{ ...ofCounter, cause: 'counterMissing' }]
  // The report of this refused request adds 0 to the count of stopped counters if `heldStops` already counts its
  // counter, so that the counter is not counted twice.
  return [
    { ...ofCounter, count: isWorthReporting(state, counter, wallMs) ? 0 : 1, of: sequences.counters.size },
  ]
}

function counterNameOf(counter: Counter): CounterName {
  const { key } = counter.sequence
  return { namespace: namespaceOf(key), name: nameOf(key), ...scopeOf(counter) }
}

function since(wallMs: number): Pick<Stop, 'sinceMs'> {
  return wallMs > 0 ? { sinceMs: Math.floor(wallMs) } : {}
}
