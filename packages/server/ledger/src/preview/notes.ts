import type { RequestOf } from '@tranca/protocol'
import type { LicenseRule } from '../contract.ts'
import type { Licenses } from '../license/licenses.ts'
import { PoolRules, subjectOf } from '../license/rules.ts'
import type { Holders } from './holders.ts'
import type { LicenseChange, Note, Steps } from './types.ts'

const GROUPS_SHOWN_MAX = 10
/**
 * An `idle` rule with a time below this value gets a warning, because the administrator probably meant seconds or
 * minutes, not milliseconds.
 */
const SHORT_IDLE_MS = 10_000

/** The codes of the notes (warnings) in the preview of a license change, the most serious first. */
export const NOTE_CODES: readonly string[] = [
  'noKey',
  'siteShort',
  'siteTakes',
  'reserveBeyondTotal',
  'shortIdle',
  'unknownGroup',
  'unknownProduct',
  'sharedMax',
  'unseenGroup',
  'reserved',
]

/**
 * Returns the notes (warnings) about the license keys, rules and site shares after a previewed change. `licenses`
 * belongs to a temporary ledger in which no unit is in use yet.
 */
export function* notesOn(licenses: Licenses, holders: Holders, change: LicenseChange): Steps<Note[]> {
  const { catalog, book, validity } = licenses
  if (validity.refusal() !== undefined) return [{ code: 'noKey' }]
  if (change.op === 'site.delegate') return shareNotes(licenses, change)
  const notes = yield* groupNotes(licenses, holders)
  for (const rule of book.rules) {
    if (rule.product !== 0 && catalog.pool(rule.product, 'production')?.listed !== true)
      notes.push({ code: 'unknownProduct', rule, product: rule.product })
    if (rule.kind === 'max' && rule.amount !== 0 && rule.subject.value.includes('*'))
      notes.push({ code: 'sharedMax', rule })
    if (rule.kind === 'idle' && rule.ms! > 0 && rule.ms! < SHORT_IDLE_MS)
      notes.push({ code: 'shortIdle', rule })
    yield
  }
  for (const { installation, isCounted, rules, product, spec, inForce: total } of catalog.poolList) {
    const units = rules?.unfilled ?? 0
    if (units === 0 || !isCounted || installation !== licenses.mainInstallation) continue
    const code = units > total ? 'reserveBeyondTotal' : 'reserved'
    notes.push({ code, product, name: spec.name, units, total, left: Math.max(0, total - units) })
  }
  return notes
}

/**
 * Returns a warning for each license rule about a business group that matches no known group. The groups come from the
 * license key. If the key has none, the applications name the groups, and only those in use are known.
 */
function* groupNotes(licenses: Licenses, { grants, waiters }: Holders): Steps<Note[]> {
  const { catalog, book } = licenses
  const unmatched = new Set<LicenseRule>(book.rules.filter(({ subject }) => subject.type === 'group'))
  if (unmatched.size === 0) return []
  const known = new Set<string>()
  if (catalog.hasGroups) {
    for (const { group } of [...catalog.modules.values(), ...catalog.features.values()])
      if (group) known.add(group)
  } else {
    for (const { asked } of waiters) known.add(asked.subject.group)
    for (const { subject } of grants) {
      known.add(subject.group)
      yield
    }
  }
  const rules = new PoolRules([...unmatched], (subject) => licenses.subjectOf(subject))
  for (const group of known) {
    for (const { rule } of rules.match(licenses.subjectOf({ ...subjectOf(''), group })))
      unmatched.delete(rule)
    yield
  }
  if (!catalog.hasGroups) return Array.from(unmatched, (rule) => ({ code: 'unseenGroup', rule }))
  const groups = [...known].sort().slice(0, GROUPS_SHOWN_MAX)
  return Array.from(unmatched, (rule) => ({ code: 'unknownGroup', rule, groups }))
}

function shareNotes(
  { catalog, sites }: Licenses,
  { site, product, max }: RequestOf<'site.delegate'>,
): Note[] {
  const pool = catalog.pool(product, 'production')
  const about = { product, name: pool?.spec.name ?? '', units: max }
  const used = sites.find(site)?.used.get(product) ?? 0
  const notes: Note[] = used > max ? [{ code: 'siteShort', ...about, total: used }] : []
  if (max === 0 || pool?.isCounted !== true) return notes
  const shared = sites.list().reduce((sum, { shares }) => sum + (shares.get(product)?.max ?? 0), 0)
  const total = pool.inForce
  return [...notes, { code: 'siteTakes', ...about, total, left: Math.max(0, total - shared) }]
}
