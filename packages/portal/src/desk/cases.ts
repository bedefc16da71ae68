import { addDays, dayOf, dayStartMs } from '@tranca/license-key'
import { optional, record as shape } from '@tranca/license-key/shape'
import { CONTRACT_WARN_DAYS, remedyFor } from '@tranca/vendor/internal'
import type { Case, CaseKind, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { line, sentence } from '../checks.ts'
import { endingContracts } from '../contracts/ends.ts'
import { sharesByInstallation } from '../contracts/shares.ts'
import { type Shown, showInstallations } from '../installations/show.ts'
import { daysUntil, type InstallationRow } from '../installations/state.ts'
import { installationsWithUnknownKeys } from '../installations/unknown-keys.ts'
import { unknown } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import type { Visit } from '../server/visit.ts'
import type { Service } from '../service.ts'
import { digestOf, lockWriters, mustBeAsSeen } from '../versions.ts'

const DAY_MS = 86_400_000
const PEAK_PERCENT = 95
const EXPIRING_DAYS = 15
const REFUSED_DAYS = 7
/**
 * For how many days an id that the store has lost stays a case. Clusters ask daily, so a silent one has another id by
 * now.
 */
const STRANGER_DAYS = 3

/**
 * Returns the cases that the desk should look at, the worst first. Only their assignment is stored, so a case ends by
 * itself when its cause is gone.
 *
 * The `facts` of each kind:
 * - `duplicate`: first, second
 * - `stillRunning`: cluster, until
 * - `heldUnits`: cluster, units, until
 * - `restored`: see `restoredCases`
 * - `refusedActivation`: cause, cluster
 * - `notInstalled`, `expiring`: days
 * - `noContact`: days, cause
 * - `emergency`: reason, number
 * - `peak`: percent
 * - `mailFailed`: to, error
 * - `request`: kind, text
 * - `contractEnding`: contract, until, days, salesman
 * - `refreshFailed`: contract, error
 */
export async function casesOf(service: Service): Promise<readonly Case[]> {
  const { db } = service.store
  const nowMs = service.now()
  const [installations, peaks, emergencies, troubled, mails, requests, taken] = await Promise.all([
    showInstallations(db, nowMs),
    peaksOf(service),
    db
      .selectFrom('emergencies')
      .selectAll()
      .select((e) =>
        e
          .selectFrom('audit')
          .select((line) => line.fn.max('atMs').as('atMs'))
          .whereRef('target', '=', 'emergencies.installation')
          .where('action', '=', 'emergency')
          .as('issuedMs'),
      )
      .where('day', '>=', dayOf(nowMs - DAY_MS, 0))
      .execute(),
    db
      .selectFrom('installations')
      .select(['id', 'refusal', 'releasedMs'])
      .where((e) => e.or([e('refusal', 'is not', null), e('releasedMs', 'is not', null)]))
      .execute(),
    db.selectFrom('mails').selectAll().where('state', '=', 'failed').execute(),
    db
      .selectFrom('requests')
      .innerJoin('customers', 'customers.id', 'requests.customer')
      .select(['requests.id', 'kind', 'text', 'customer', 'customers.name as customerName', 'atMs'])
      .where('state', '=', 'open')
      .execute(),
    db.selectFrom('cases').selectAll().execute(),
  ])
  const byId = new Map(installations.map((one) => [one.id, one]))
  const troubles = new Map(troubled.map((one) => [one.id, one]))
  const cases: Found[] = installations.flatMap((one) =>
    installationCases(one, { ...troubles.get(one.id), peak: peaks.get(one.id) }, nowMs),
  )
  for (const { installation, day, number, reason, issuedMs } of emergencies) {
    const of = byId.get(installation)
    if (of === undefined || day !== dayOf(nowMs, of.utcOffsetMinutes)) continue
    // A key that was imported from a register has no time of issue in the audit, so the start of its day is used.
    const sinceMs = Math.max(issuedMs ?? 0, dayStartMs(day, of.utcOffsetMinutes))
    cases.push(caseOf('emergency', of, { number, reason }, sinceMs, day))
  }
  for (const { id, recipient, error, atMs } of mails) {
    const facts = { to: recipient, error }
    cases.push({
      id: `mailFailed ${id}`,
      kind: 'mailFailed',
      customer: '',
      customerName: '',
      facts,
      sinceMs: atMs,
    })
  }
  for (const { id, kind, text, atMs, ...of } of requests) {
    cases.push({ id: `request ${id}`, kind: 'request', ...of, facts: { kind, text }, sinceMs: atMs })
  }
  for (const { customer, customerName, utcOffsetMinutes, ...facts } of await endingContracts(service)) {
    const id = `contractEnding ${facts.contract} ${facts.until}`
    const sinceMs = dayStartMs(addDays(facts.until, 1 - CONTRACT_WARN_DAYS), utcOffsetMinutes)
    cases.push({ id, kind: 'contractEnding', customer, customerName, facts, sinceMs })
  }
  cases.push(...(await restoredCases(service)))
  const known = new Map(taken.map((one) => [one.id, one]))
  return cases.flatMap((one) => {
    const own = known.get(one.id)
    if (own !== undefined && own.closedMs !== null) return []
    return [{ ...one, ...(own && { with: own.takenBy }), revision: digestOf([one.facts, own?.takenBy]) }]
  })
}

type Found = Omit<Case, 'with' | 'revision'>

/** What the cases of an installation need besides what the pages show of it. */
interface Troubles extends Partial<Pick<InstallationRow, 'refusal' | 'releasedMs'>> {
  readonly peak: Peak | undefined
}

function installationCases(
  one: Shown,
  { peak, refusal, releasedMs }: Troubles,
  nowMs: number,
): readonly Found[] {
  const { state, lastRefusal, validUntil, lastRefreshMs, rivals, missedSinceMs } = one
  if (state === 'revoked') return []
  if (state === 'released') return goneCases(one, releasedMs ?? nowMs, nowMs)
  const cases: Found[] = []
  if (state === 'duplicate' && rivals !== undefined) {
    const [first, second] = rivals
    const facts = { first: first!.cluster, second: second!.cluster }
    cases.push(caseOf('duplicate', one, facts, second!.lastContactMs))
  }
  if (refusal?.fault !== undefined) {
    const { error, sinceMs } = refusal.fault
    cases.push(caseOf('refreshFailed', one, { contract: one.contract, error }, sinceMs, String(sinceMs)))
  } else if (
    lastRefusal !== undefined &&
    nowMs - lastRefusal.atMs < REFUSED_DAYS * DAY_MS &&
    state !== 'duplicate'
  ) {
    cases.push(caseOf('refusedActivation', one, { cause: lastRefusal.type }, lastRefusal.atMs))
  }
  if (missedSinceMs !== undefined) {
    const facts = { days: Math.floor((nowMs - missedSinceMs) / DAY_MS) }
    cases.push(caseOf('notInstalled', one, facts, missedSinceMs, String(missedSinceMs)))
  }
  const days = validUntil === undefined ? undefined : daysUntil(validUntil, one.utcOffsetMinutes, nowMs)
  const helpsToRefresh = validUntil !== undefined && remedyFor(validUntil, one.contractUntil) === 'refresh'
  if (days !== undefined && days <= EXPIRING_DAYS && helpsToRefresh) {
    const sinceMs = dayStartMs(addDays(validUntil, 1 - EXPIRING_DAYS), one.utcOffsetMinutes)
    cases.push(caseOf('expiring', one, { days }, sinceMs, validUntil))
  } else if (state === 'late' && lastRefreshMs !== undefined) {
    const silent = Math.floor((nowMs - lastRefreshMs) / DAY_MS)
    cases.push(caseOf('noContact', one, { days: silent }, lastRefreshMs, String(lastRefreshMs)))
  }
  if (peak !== undefined && peak.percent >= PEAK_PERCENT) {
    cases.push(caseOf('peak', one, { percent: peak.percent }, dayStartMs(peak.day, one.utcOffsetMinutes)))
  }
  return cases
}

/** Returns the cases of an installation whose id was given up while its cluster's authorization is still valid. */
function goneCases(one: Shown, releasedMs: number, nowMs: number): readonly Found[] {
  const { held, heardMs, validUntil, utcOffsetMinutes, cluster = '' } = one
  // The units are still held for this cluster, and the customer may be waiting for them.
  if (held !== undefined) return [caseOf('heldUnits', one, { cluster, ...held }, releasedMs)]
  // The units were freed because somebody declared this cluster gone. It is a case only if the cluster has asked again.
  if (heardMs === undefined || validUntil === undefined) return []
  if (daysUntil(validUntil, utcOffsetMinutes, nowMs) <= 0) return []
  return [caseOf('stillRunning', one, { cluster, until: validUntil }, heardMs)]
}

const NAMES_SHOWN = 5

/**
 * What the portal does not know after its store was restored from a backup. `facts`: count and names of installations with
 * unknown keys; or cluster and id, if the whole installation is unknown.
 */
async function restoredCases({ store, now }: Service): Promise<readonly Found[]> {
  const nowMs = now()
  const unknownKeys = await installationsWithUnknownKeys(store.db, nowMs)
  const strangers = await store.db
    .selectFrom('strangers')
    .selectAll()
    .where('atMs', '>', nowMs - STRANGER_DAYS * DAY_MS)
    .execute()
  const of = { kind: 'restored' as const, customer: '', customerName: '' }
  const cases: Found[] = strangers.map(({ installation: id, cluster, atMs: sinceMs }) => {
    return { ...of, id: `restored ${id}`, facts: { id, cluster }, sinceMs }
  })
  if (unknownKeys.length === 0) return cases
  const sinceMs = Math.max(...unknownKeys.map(({ issuedMs }) => issuedMs))
  const names = unknownKeys.slice(0, NAMES_SHOWN).map(({ alias, customer }) => `${alias} (${customer})`)
  const facts = { count: unknownKeys.length, names: names.join(', ') }
  return [...cases, { ...of, id: `restored ${sinceMs}`, facts, sinceMs }]
}

/**
 * Makes a case about an installation.
 *
 * @param mark distinguishes this case from an earlier, closed one of the same kind
 */
function caseOf(
  kind: CaseKind,
  { id, alias, customer, customerName }: Shown,
  facts: Case['facts'],
  sinceMs: number,
  mark = '',
): Found {
  const key = [kind, id, mark].filter((part) => part !== '').join(' ')
  return { id: key, kind, customer, customerName, installation: id, alias, facts, sinceMs }
}

interface Peak {
  readonly percent: number
  /** The first day on which the peak was reached. */
  readonly day: string
}

/**
 * Returns each installation's highest use of a contracted product within seven days, in percent. Homologation is left
 * out.
 */
export async function peaksOf({ store, now }: Service): Promise<ReadonlyMap<string, Peak>> {
  const rows = await store.db
    .selectFrom('usage')
    .innerJoin('installations', 'installations.id', 'usage.installation')
    .select(['installation', 'product', 'peak', 'day'])
    .where('type', '!=', 'homologation')
    .where('day', '>=', dayOf(now() - 7 * DAY_MS, 0))
    .orderBy('day')
    .execute()
  const shares = await sharesByInstallation(store.db)
  const peaks = new Map<string, Peak>()
  for (const { installation, product, peak, day } of rows) {
    const units = shares.get(installation)?.get(product) ?? 0
    if (units === 0) continue
    const percent = Math.round((peak * 100) / units)
    if (percent > (peaks.get(installation)?.percent ?? -1)) peaks.set(installation, { percent, day })
  }
  return peaks
}

export const caseActions: Pick<ActionRoutes, 'takeCase' | 'closeCase'> = {
  takeCase: {
    for: 'desk.clerk',
    check: shape<Question<'takeCase'>>({ id: line, seen: optional(line) }),
    answer: async (visit, { id, seen }) => {
      await mustBeOpen(visit, id)
      await visit.service.store.change(async (tx) => {
        await lockWriters(tx, 'desk')
        const before = await tx.selectFrom('cases').select('takenBy').where('id', '=', id).executeTakeFirst()
        mustBeAsSeen('the case', 'seen', seen, before?.takenBy ?? 'none', { with: before?.takenBy })
        const row = { takenBy: visit.email }
        await tx
          .insertInto('cases')
          .values({ id, ...row, closedMs: null })
          .onConflict((conflict) => conflict.column('id').doUpdateSet(row))
          .execute()
      })
      return undefined
    },
  },
  closeCase: {
    for: 'desk.clerk',
    check: shape<Question<'closeCase'>>({ id: line, answer: sentence, seen: optional(line) }),
    answer: async (visit, { id, answer, seen }) => {
      const { service, email } = visit
      const { customer, revision, facts, with: worker } = await mustBeOpen(visit, id)
      mustBeAsSeen('the case', 'seen', seen, revision, { cause: facts.cause, with: worker })
      await service.store.change(async (tx) => {
        const [kind, number] = id.split(' ')
        const row = { takenBy: email, closedMs: service.now(), answer }
        const closed = await (kind === 'request'
          ? tx
              .updateTable('requests')
              .set({ state: 'done', answer })
              .where('id', '=', Number(number))
              .where('state', '=', 'open')
              .returning('answer')
          : tx
              .insertInto('cases')
              .values({ id, ...row })
              .onConflict((conflict) =>
                conflict.column('id').doUpdateSet(row).where('cases.closedMs', 'is', null),
              )
              .returning('answer')
        ).execute()
        // A colleague has closed the case at the same moment, and the colleague's answer stays.
        if (closed.length === 0) throw unknown('case', id)
        await record(
          tx,
          { by: email, action: 'closeCase', customer, target: id, detail: { answer } },
          service.now(),
        )
      })
      return undefined
    },
  },
}

async function mustBeOpen({ service }: Visit, id: string): Promise<Case> {
  const found = (await casesOf(service)).find((one) => one.id === id)
  if (found === undefined) throw unknown('case', id)
  return found
}
