import { DATABASE_BEHIND } from '@tranca/client/internal'
import { dueMs, isOpenGap, isToFile } from '@tranca/health/internal/gap-filing'
import type { SettlementPlan } from '@tranca/settlement'
import type { Listing } from '@tranca/web/server'
import type { OpenRow } from '../../api/numbers.ts'
import type { Doubt, Gap } from '../names.ts'
import { rowId } from '../row-id.ts'
import { inBothLanguages } from './plan-view.ts'

/**
 * The age below which a number in doubt is not listed. Every transaction puts its number in doubt, and its client
 * settles it.
 */
const TRANSACTION_MS = 60_000
const NO_SCOPE = { company: '', branch: '', period: '' }

type OfCounter = Partial<Pick<OpenRow, 'name' | 'scope'>>

export const counterKey = (namespace: string, { name = '', scope = NO_SCOPE }: OfCounter): string =>
  JSON.stringify([namespace, name, scope.company, scope.branch, scope.period])

const ranks: Readonly<Record<OpenRow['kind'], number>> = {
  held: 0,
  twice: 1,
  planned: 2,
  doubt: 3,
  unused: 4,
  toDeclare: 4,
  sent: 5,
  closed: 6,
}

export const openListing: Listing<OpenRow> = {
  key: ({ id }) => id,
  sort: 'urgency',
  keepsOrder: true,
  counted: ['status', 'month'],
  columns: {
    urgency: { of: ({ kind }) => ranks[kind] },
    status: {
      of: (row) => (row.kind !== 'closed' ? 'open' : row.gap.filing?.state === 'used' ? 'used' : 'closed'),
      match: 'whole',
    },
    namespace: { of: ({ namespace }) => namespace },
    name: { of: ({ name }) => name },
    company: { of: ({ scope }) => scope.company },
    branch: { of: ({ scope }) => scope.branch },
    month: { of: ({ month }) => month, match: 'whole' },
  },
}

/**
 * Returns the numbering tasks: each doubt, each gap, and what the plans leave open. The earliest deadline comes first.
 */
export function openRows(
  plans: readonly SettlementPlan[],
  doubts: readonly Doubt[],
  gaps: readonly Gap[],
  nowMs: number,
): OpenRow[] {
  const single = [
    ...doubts
      .filter(
        ({ document, database, sinceMs }) =>
          document !== DATABASE_BEHIND && (database === undefined || nowMs - sinceMs > TRANSACTION_MS),
      )
      .map(doubtRow),
    // Gaps of held counters, and those whose use is unknown since a restore, are left out. The plans have rows for
    // them.
    ...gaps
      .filter(({ withheld, kind }) => withheld !== 'held' && (withheld !== 'unknown' || kind === 'jump'))
      .map(gapRow),
    ...plans.flatMap(heldRows),
  ]
  const listed = new Set(single.map((row) => row.kind + counterKey(row.namespace, row)))
  return [...single, ...plans.flatMap((plan) => plannedRows(plan, listed))].sort(
    (one, other) => (one.dueMs ?? Number.MAX_SAFE_INTEGER) - (other.dueMs ?? Number.MAX_SAFE_INTEGER),
  )
}

/** For some items of a plan, the kind of row that already shows them. */
const sameAs: Readonly<Record<string, OpenRow['kind']>> = {
  held: 'held',
  heldNew: 'held',
  doubt: 'doubt',
  sent: 'doubt',
  idle: 'unused',
}

function plannedRows({ namespace, open }: SettlementPlan, listed: ReadonlySet<string>): OpenRow[] {
  return open
    .filter((item) => !listed.has(sameAs[item.code] + counterKey(namespace, item)))
    .map((item) => {
      const { code, name = '', scope = NO_SCOPE } = item
      const text = inBothLanguages(item)
      return {
        kind: 'planned',
        id: rowId(namespace, JSON.stringify(item)),
        namespace,
        name,
        scope,
        month: '',
        code,
        text,
      }
    })
}

function heldRows({ namespace, held }: SettlementPlan): OpenRow[] {
  return held.map((one) => {
    const key = counterKey(namespace, one)
    return {
      kind: 'held',
      id: rowId(key),
      namespace,
      name: one.name,
      scope: one.scope,
      month: '',
      held: one,
    }
  })
}

function doubtRow(doubt: Doubt): OpenRow {
  const { id, namespace, name, scope } = doubt
  return { kind: 'doubt', id: `doubt-${id}`, namespace, name, scope, month: '', doubt }
}

function gapRow(gap: Gap): OpenRow {
  const { id, namespace, name, scope, wallMs, utcOffsetMinutes } = gap
  const month = new Date(wallMs + utcOffsetMinutes * 60_000).toISOString().slice(0, 7)
  const row = { id: `gap-${id}`, namespace, name, scope, month, ...(isToFile(gap) && { dueMs: dueMs(gap) }) }
  const isBlocked = gap.withheld === 'document' || (gap.withheld === 'unknown' && isToFile(gap))
  if (!isBlocked) return { kind: kindOf(gap), ...row, gap }
  const code = gap.withheld === 'document' ? 'withheld.document' : 'withheld.unknown'
  return { kind: 'planned', ...row, code, text: inBothLanguages({ ...gap, code }) }
}

function kindOf(gap: Gap): Extract<OpenRow, { gap: Gap }>['kind'] {
  if (gap.filing?.code === 'twice') return 'twice'
  if (gap.kind === 'free') return 'unused'
  if (isOpenGap(gap)) return 'toDeclare'
  return gap.filing?.state === 'filed' ? 'sent' : 'closed'
}
