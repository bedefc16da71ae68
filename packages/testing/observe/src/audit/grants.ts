import type { ConsumerPart } from '@tranca/license-key'
import { doneAs, nameOf } from '../record/history.ts'
import { counted, Findings, type RuleVerdict } from './finding.ts'
import type { License, Licensing } from './licensing.ts'
import type { LicenseState } from './state.ts'
import { isCounted, walk } from './units.ts'

/**
 * No grant is lost: its owner can return it, it exists until then, and the usage report has counted it. No grant is
 * given twice: each grant has its own number, one consumer has one unit of a product, and one unit has one consumer.
 * This is true even if there was a failover during a request, or if a process returned before its old session had
 * expired.
 *
 * The usage report is compared only if no other clients took licenses between the two states.
 */
export function auditGrants(
  licensing: Licensing,
  before: LicenseState | undefined,
  after: LicenseState | undefined,
): RuleVerdict {
  const findings = new Findings('grantsKept')
  const { licenses, lost, queries } = licensing
  const numbers = new Map<number, License>()
  for (const license of [...licenses, ...queries]) {
    const other = numbers.get(license.grant)
    if (other !== undefined) {
      findings.add(`grant ${license.grant} was given to ${nameOf(other.by)} and to ${nameOf(license.by)}`)
    }
    numbers.set(license.grant, license)
  }
  for (const call of lost) {
    findings.add(`${call.request.op} of ${nameOf(call)}: it had the grant, yet was told that it had not`)
  }
  for (const [product, list] of Map.groupBy(licenses, ({ product }) => product)) {
    const state = after?.products.find((each) => each.product === product)
    if (state !== undefined && isCounted(state))
      auditConsumers(list, (license) => consumerOf(license, state.consumerKey, after!), findings)
  }
  if (after !== undefined) {
    auditPresent(licensing, after, numbers, findings)
    auditUsed(after, findings)
  }
  if (before !== undefined && after !== undefined) auditUsage(licensing, before, after, findings)
  return findings.verdict(counted(licenses.length + queries.length, 'grant'))
}

function auditConsumers(
  list: readonly License[],
  consumerOf: (license: License) => string,
  findings: Findings,
): void {
  const unitsOf = new Map<string, Map<number, number>>()
  const consumersOf = new Map<number, Map<string, number>>()
  walk(
    list.filter(({ unit }) => unit !== 0),
    (license, comes) => {
      const consumer = consumerOf(license)
      const { unit, product } = license
      const units = count(unitsOf, consumer, unit, comes)
      const consumers = count(consumersOf, unit, consumer, comes)
      if (!comes) return
      const who = nameOf(license.by)
      if (units.size > 1) {
        const names = [...units.keys()].map((each) => `L${each}`).join(' and ')
        findings.add(`product ${product}: ${who} has units ${names} for one consumer at the same time`)
      }
      if (consumers.size > 1) {
        findings.add(`product ${product}: unit L${unit} of ${who} is with ${consumers.size} consumers`)
      }
    },
  )
}

/** Adds to the count of this key, or subtracts from it, and returns the new count. */
function count<K, E>(counts: Map<K, Map<E, number>>, key: K, each: E, comes: boolean): Map<E, number> {
  const mine = counts.getOrInsert(key, new Map())
  const now = (mine.get(each) ?? 0) + (comes ? 1 : -1)
  if (now === 0) mine.delete(each)
  else mine.set(each, now)
  return mine
}

/** What the key says goes before what the application says. */
function consumerOf(
  { by, grant }: License,
  template: readonly ConsumerPart[],
  { caseSensitiveUsers = false, groups }: LicenseState,
): string {
  const request = doneAs(by, 'license.checkout')?.request
  if (request === undefined || template.length === 0) return `grant ${grant}`
  return template
    .map((part) => {
      if (part === 'session') return by.client.session
      if (part === 'user') return caseSensitiveUsers ? request.user : request.user?.toLowerCase()
      if (part === 'group' && groups !== undefined) {
        const { feature = '', module } = request
        return (module === undefined ? groups.ofFeature.get(feature) : groups.ofModule.get(module)) ?? ''
      }
      return request[part === 'callerGroup' ? 'group' : part]
    })
    .join('\0')
}

/** The cluster has exactly the grants that are still held according to the history. */
function auditPresent(
  { licenses, queries, unseen }: Licensing,
  after: LicenseState,
  numbers: ReadonlyMap<number, License>,
  findings: Findings,
): void {
  const there = new Set(after.grants.map(({ grant }) => grant))
  for (const { grant, product, by, toMs } of [...licenses, ...queries]) {
    if (toMs !== Number.POSITIVE_INFINITY || by.client.end !== undefined || there.has(grant)) continue
    findings.add(`grant ${grant} of product ${product}: ${nameOf(by)} has it, and the cluster has not`)
  }
  const sessions = new Set([...licenses, ...queries].map(({ by }) => by.client.session))
  for (const { grant, product, session, owner } of after.grants) {
    if (!sessions.has(session)) continue
    const license = numbers.get(grant)
    const isOver = license !== undefined && license.toMs !== Number.POSITIVE_INFINITY
    if (license === undefined && unseen > 0) continue
    if (license !== undefined && (!isOver || license.by.client.end !== undefined)) continue
    const why = license === undefined ? 'nobody was told of it' : 'it was given back'
    findings.add(`grant ${grant} of product ${product}: with session ${session}, ${owner}, yet ${why}`)
  }
}

/** If nobody has a grant of a product, none of its units is in use. So no unit stays in use after a crash. */
function auditUsed(after: LicenseState, findings: Findings): void {
  const held = new Set(after.grants.map(({ product }) => product))
  for (const state of after.products) {
    if (!isCounted(state) || held.has(state.product) || state.used <= state.kept) continue
    findings.add(
      `product ${state.product}: ${state.used} units count as used, ${state.kept} of them kept, and nobody has a grant`,
    )
  }
}

function auditUsage(
  { taken, unseen }: Licensing,
  before: LicenseState,
  after: LicenseState,
  findings: Findings,
): void {
  if (before.usageFromMs !== after.usageFromMs) return
  const countOf = ({ usage }: LicenseState, product: number): number =>
    usage.find((each) => each.product === product)?.checkouts ?? 0
  let more = 0
  for (const { product } of after.products) {
    const counts = countOf(after, product) - countOf(before, product)
    const known = taken.get(product) ?? 0
    if (counts < known) {
      findings.add(
        `product ${product}: ${counted(known, 'check-out')} answered, and ${counts} in the usage report`,
      )
    }
    more += Math.max(0, counts - known)
  }
  if (more > unseen) {
    findings.add(
      `${counted(more, 'check-out')} in the usage report that nobody was told of, and ${unseen} without an answer`,
    )
  }
}
