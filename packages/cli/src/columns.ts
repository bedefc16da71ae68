// How the columns of all tables are aligned, and which of them a narrow terminal leaves out.

import type { FittedColumn } from '@tranca/tool/internal/table'
import type { TextKey, Texts } from './texts/index.ts'

type ColumnKey = Extract<TextKey, `column.${string}`>
export type ColumnName = ColumnKey extends `column.${infer Name}` ? Name : never

export type Cell = string | number | undefined

/** What a table shows in place of an empty cell. */
export const NO_VALUE = '-'

const numeric: ReadonlySet<string> = new Set([
  'id',
  'term',
  'applied',
  'lag',
  'starts',
  'token',
  'queued',
  'count',
  'rules',
  'total',
  'used',
  'inForce',
  'most',
  'atEntry',
  'free',
  'reserved',
  'gaps',
  'session',
  'locks',
  'codes',
  'permits',
  'reservations',
  'waiting',
  'revision',
  'product',
  'available',
  'waived',
  'queries',
  'peak',
  'units',
  'unit',
  'overdraft',
  'borrowed',
  'unitHours',
  'average',
  'checkouts',
  'connections',
  'denied',
  'grant',
  'grants',
  'serial',
  'amount',
  'documents',
  'differences',
  'unused',
])

/**
 * The optional (minor) columns, which a narrow terminal may leave out, the most useful first. A table's first column is
 * always shown, even if it is listed here.
 */
const minor: readonly ColumnName[] = [
  'document',
  'next',
  'mode',
  'owner',
  'client',
  'since',
  'until',
  'validUntil',
  'reserved',
  'free',
  'host',
  'group',
  'wait',
  'session',
  'locks',
  'grants',
  'reservations',
  'codes',
  'permits',
  'peak',
  'available',
  'causes',
  'kind',
  'token',
  'count',
  'up',
  'clock',
  'sync',
  'version',
  'address',
  'credentials',
  'opened',
  'checkouts',
  'average',
  'connections',
  'nature',
  'overdraft',
  'waived',
  'queries',
  'explicit',
  'validFrom',
  'installed',
  'assigned',
  'runsOutOn',
  'attachment',
  'certSerial',
  'model',
  'peer',
  'starts',
  'lifetimeLeft',
  'seenBy',
  'sessions',
  'committed',
  'incarnation',
  'atEntry',
  'userName',
  'module',
  'routine',
  'unit',
  'thread',
]

/** The columns that count problems. A narrow terminal leaves such a column out only if all its counts are zero. */
const troubleCounts: readonly ColumnName[] = ['queued', 'waiting', 'gaps', 'denied']

/** The columns whose cells are sentences or lists, and may therefore be wrapped onto several lines. */
const foldable: ReadonlySet<ColumnName> = new Set([
  'reason',
  'finding',
  'holders',
  'cause',
  'causes',
  'rule',
  'outcome',
  'names',
  'added',
  'removed',
  'takeOver',
  'mayLead',
])

/**
 * Returns the layout of a table's columns: title, alignment, and which of them a narrow terminal may leave out.
 *
 * @param ownMinor further columns that may be left out of this table, the most useful first. They get room before the
 *   usual optional columns.
 */
export function columnsOf(
  texts: Texts,
  names: readonly ColumnName[],
  rows: readonly (readonly string[])[],
  ownMinor: readonly ColumnName[],
): FittedColumn[] {
  // The ranking lists the columns that a narrow terminal may leave out. If the table has the column `product`, its
  // column `name` is among them, because the product's number is enough to identify a row.
  const ranking = [...ownMinor, ...(names.includes('product') ? ['name'] : []), ...minor]
  const rankOf = (name: ColumnName, at: number): number | undefined => {
    if (at === 0) return undefined
    // A narrow terminal first leaves out a column without values, and then an optional column that has only zeros.
    if (rows.every((row) => row[at] === NO_VALUE)) return ranking.length + 1
    const isZero = rows.every((row) => row[at] === '0')
    if (isZero && (ranking.includes(name) || troubleCounts.includes(name))) return ranking.length
    return ranking.includes(name) ? ranking.indexOf(name) : undefined
  }
  return names.map((name, at) => ({
    title: texts.get(`column.${name}`),
    align: numeric.has(name) ? 'right' : 'left',
    minorRank: rankOf(name, at),
    canFold: foldable.has(name),
  }))
}
