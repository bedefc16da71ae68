// The lines that query tools print around their rows, in English and Portuguese.

import { asTyped } from './read-table.ts'

/** `(3 rows)` of psql, `(3 rows affected)` of sqlcmd, `3 rows in set (0.01 sec)` of mysql, and `3 rows selected.` of SQL*Plus. */
export const FOOTER =
  /^\((\d+) (?:rows?|linhas?|registros?|filas?)\b[^()]*(?:\(s\)[^()]*)*\)$|^(\d+) (?:rows? (?:in set|selected)|linhas? selecionadas?)\b/
export const RULE = /^(?=.*-)[-+|,;\s]+$/
/** An error of the database that was written to the same stream as the rows. */
export const FAILURE =
  /^(?:psql:.*?: *)?(?:ERROR?|FATAL|(?:Parse|Runtime) error|Error|Msg \d+|Mensagem \d+|(?:ORA|SP2)-\d+)\b/
/**
 * Matches the first line of the vertical output of `psql -x`, `mysql -E` or `sqlite3 -line`, which has one value in
 * each line.
 */
export const VERTICAL = /^(?:[-+]+\[ \p{L}+ 1 \]|\*+ 1\. row \*|[a-z_]\w* = \w*$)/u
/** The first line of `psql -H`, `mysql -X` or `sqlite3 -json`. */
export const MARKUP = /^(?:<(?:table|tr|\?xml)\b|\[?\{")/i

/**
 * Matches a query tool's status line: the tag of a statement without rows (`BEGIN`), a timing, a notice, or a prompt.
 */
const STATUS =
  /^(?:(?:BEGIN|START TRANSACTION|COMMIT|ROLLBACK|SET|RESET|LOCK TABLE)$|(?:Time|Tempo|Run Time|Elapsed|Decorrido|Completion time|Hor(?:a|ário) d[ae] conclusão|NOTICE|NOTA|WARNING|Warning|AVISO|Aviso): |SQL>)/
/** Matches a query tool's remark about its settings, such as `Timing is on.` */
const REMARK = /^\p{Lu}\p{Ll}* [\p{L} ]+\.$/u
const BOX = /[\u2500-\u257f]/g
const TAB_SIZE = 8
const NULL = /^(?:NULL|\\N|\(null\))$/i

/** Returns true for a query tool's status line or remark, which is never a row of the result. */
export const isStatus = (text: string): boolean => STATUS.test(text) || REMARK.test(text)

/** Replaces the characters that draw a box with `-`, `|` and `+`, and removes the form feed that begins a page. */
export function plainLine(line: string): string {
  return line
    .replace(/^\f/, '')
    .replace(BOX, (character) => ('─━═'.includes(character) ? '-' : '│┃║'.includes(character) ? '|' : '+'))
}

/** Expands the tabs of a line to spaces, because SQL*Plus pads its columns with tabs. */
export function withoutTabs(line: string): string {
  if (!line.includes('\t')) return line
  return line
    .split('\t')
    .reduce((left, part) => left + ' '.repeat(TAB_SIZE - (left.length % TAB_SIZE)) + part)
}

/** Removes the quotes that mark a value as text: `="0001"` for spreadsheets, and `'0001'` of `sqlite3 -quote`. */
export function unquoted(cell: string): string {
  const text = cell.trim()
  return text[0] === '=' || text[0] === "'" ? text.replace(/^="(.*)"$|^'(.*)'$/, '$1$2') : text
}

/**
 * Returns a cell's value without the quotes or the apostrophe that mark it as text: `="0001"` gives `0001`. A
 * database's NULL gives an empty string.
 */
export function cellValue(cell: string): string {
  const text = asTyped(unquoted(cell))
  return NULL.test(text) ? '' : text
}
