import { displayWidth, fold } from './fold.ts'

export interface Column {
  readonly title: string
  /** The alignment of the column's cells. Use `right` for numbers. Default: `left`. */
  readonly align?: 'left' | 'right'
}

export interface FittedColumn extends Column {
  /**
   * If set, the column is optional, and is left out when the terminal is too narrow. If only some optional columns fit,
   * those with a lower `minorRank` are shown first.
   */
  readonly minorRank?: number | undefined
  /** True if the column's cells may be wrapped over several lines, as suits sentences and lists. */
  readonly canFold?: boolean
}

type Rows = readonly (readonly string[])[]

const GAP = '  '
/** The minimum width of a column whose sentences are wrapped. A narrower column is hard to read. */
const FOLDED_WIDTH_MIN = 20

/** Formats a table as plain text, with two spaces between the columns and none at the end of a line. */
export function formatTable(columns: readonly Column[], rows: Rows): string {
  return aligned(columns, rows, (text) => [...text].length)
}

/**
 * Formats a table for a terminal without cutting any cell, and also returns the titles of the optional (minor) columns
 * that did not fit. If the other columns alone are too wide, each row becomes a block with one line for every column.
 */
export function fitTable(
  columns: readonly FittedColumn[],
  rows: Rows,
  width: number,
): { readonly text: string; readonly leftOut: readonly string[] } {
  const widths = widthsOf(columns, rows, displayWidth)
  const all = columns.map((column, at) => ({ ...column, at, width: widths[at]! }))
  const shown = new Set(all.filter(({ minorRank }) => minorRank === undefined))
  const room = (): number =>
    [...shown].reduce((left, one) => left - one.width - GAP.length, width + GAP.length)

  for (const column of [...shown].filter(({ canFold }) => canFold).sort((a, b) => b.width - a.width))
    if (room() < 0) column.width = Math.max(column.width + room(), Math.min(column.width, FOLDED_WIDTH_MIN))
  for (const column of all.filter((one) => !shown.has(one)).sort((a, b) => a.minorRank! - b.minorRank!))
    if (column.width + GAP.length <= room()) shown.add(column)

  const kept = all.filter((column) => shown.has(column))
  const lines = rows.flatMap((row) => {
    const cells = kept.map((column) => fold(row[column.at] ?? '', column.width).split('\n'))
    const height = Math.max(...cells.map((cell) => cell.length))
    return Array.from({ length: height }, (_, line) => cells.map((cell) => cell[line] ?? ''))
  })
  const text = aligned(kept, lines, displayWidth)
  if (text.split('\n').some((line) => displayWidth(line) > width))
    return { text: blocks(all, rows, width), leftOut: [] }
  return { text, leftOut: all.filter((column) => !shown.has(column)).map(({ title }) => title) }
}

function blocks(columns: readonly FittedColumn[], rows: Rows, width: number): string {
  const titleWidth = Math.max(...columns.map(({ title }) => displayWidth(title)))
  const indent = ' '.repeat(titleWidth) + GAP
  const line = ({ title, canFold }: FittedColumn, cell: string): string => {
    const value = canFold ? fold(cell, Math.max(width - indent.length, FOLDED_WIDTH_MIN)) : cell
    return `${title}${indent.slice(displayWidth(title))}${value.replaceAll('\n', `\n${indent}`)}\n`
  }
  return rows.map((row) => columns.map((column, at) => line(column, row[at] ?? '')).join('')).join('\n')
}

function aligned(columns: readonly Column[], rows: Rows, widthOf: (text: string) => number): string {
  const widths = widthsOf(columns, rows, widthOf)
  const line = (cells: readonly string[]): string =>
    columns
      .map((column, at) => {
        const cell = cells[at] ?? ''
        const gap = ' '.repeat(widths[at]! - widthOf(cell))
        return column.align === 'right' ? gap + cell : cell + gap
      })
      .join(GAP)
      .trimEnd()
  return [columns.map((column) => column.title), ...rows].map((cells) => `${line(cells)}\n`).join('')
}

function widthsOf(columns: readonly Column[], rows: Rows, widthOf: (text: string) => number): number[] {
  return columns.map((column, at) =>
    rows.reduce((most, row) => Math.max(most, widthOf(row[at] ?? '')), widthOf(column.title)),
  )
}

/** Escapes the control characters of a text, so that a name from a client or a file cannot control the terminal. */
export function printable(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must match control characters
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}
