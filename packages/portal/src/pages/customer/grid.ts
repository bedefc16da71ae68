import { homologationUnits } from '@tranca/vendor/shares'
import type { LicenseRow, ShareColumn } from '../../api/index.ts'

/** What was typed into cells, by {@link keyOf}. */
export type Edits = ReadonlyMap<string, string>

export const keyOf = ({ product }: LicenseRow, { installation, use }: ShareColumn): string =>
  `${product} ${installation} ${use}`

/** Units of a cell as typed; undefined: what was typed is no number of units. */
export function unitsOf(row: LicenseRow, column: ShareColumn, at: number, edits: Edits): number | undefined {
  const text = edits.get(keyOf(row, column))
  if (text === undefined) return row.units[at]!
  // An emptied cell means none.
  if (text.trim() === '') return 0
  return /^\d{1,9}$/.test(text.trim()) ? Number(text) : undefined
}

export interface RowSums {
  readonly distributed: number
  readonly homologation: number
  readonly changes: number
  /**
   * The reason why the row cannot be saved. An unedited row has none, even if it exceeds a contract that became
   * smaller.
   */
  readonly problem?: 'over' | 'noNumber'
}

export function sumsOf(row: LicenseRow, columns: readonly ShareColumn[], edits: Edits): RowSums {
  const units = columns.map((column, at) => unitsOf(row, column, at, edits))
  const sum = (of: (column: ShareColumn) => boolean) =>
    units.reduce<number>((total, one, at) => total + (of(columns[at]!) ? (one ?? 0) : 0), 0)
  const distributed = sum(() => true)
  const production = sum(({ use }) => use === 'production')
  const changes = units.filter((one, at) => one !== row.units[at]).length
  const isNoNumber = units.includes(undefined)
  const isOver = changes > 0 && distributed > row.contracted
  return {
    distributed,
    homologation: homologationUnits(row.contracted, [{ production, development: distributed - production }]),
    changes,
    ...((isNoNumber || isOver) && { problem: isNoNumber ? 'noNumber' : 'over' }),
  }
}
