// Decides which of the columns that are not read may change the result of a comparison.
//
// No list can name every title of a status or a series, or every word for a rejection. So the rule is the reverse: a
// column whose values differ within a counter is in doubt, unless its values or its title show that it is harmless. A
// title that is missing from the lists here costs a question, and never gives a wrong result.
import { HINTS, modelOf, type Role } from './roles.ts'
import { stateOf } from './status.ts'
import type { WatchedColumn } from './watch.ts'

const words = (pattern: string): RegExp => new RegExp(`(?<![a-z])(?:${pattern})s?(?![a-z])`)

/** Titles of the other party of a document, of people, and of dates and amounts. */
const HARMLESS_TITLE = words(
  'cliente|customer|client|destinatario|dest|tomador|comprador|buyer|recipient|vendedor|seller|salesperson|' +
    'transportadora?|carrier|usuario|user|data|dt|date|dia|day|hora|time|mes|month|vencimento|^emissao$|' +
    'valor|vlr?|total|amount|value|price|preco|desconto|discount|base|icms|ipi|iss|pis|cofins|tax|qtde?|quantidade|quantity|peso|weight|volume',
)
/**
 * Column titles that are harmless in most reports, but may also describe the issuer. Such a column is in doubt only if
 * its values separate the document numbers into ranges.
 */
const LIKELY_HARMLESS_TITLE = words(
  'nome|name|razao|tp\\.? ?emis|de emissao|uf|cidade|municipio|city|bairro|cep|cfop|natureza|pagamento|pagto|payment|parcela|frete|pedido|order|produto|product|numero|number|nota|invoice|documento|sequence|sequencia',
)
/** Titles of a column of names. The names are likely to be issuers if a few of them fill many rows. */
const NAME_TITLE = words('nome|name|razao')
const ISSUERS_MAX = 3
const ROWS_OF_ISSUER_MIN = 5
/** Titles of a date or a number that only a rejected or voided number has. */
const UNUSED_TITLE = /inutiliz|rejei|reject|void/
/** Titles of a date or a number that every authorized invoice has, and that other rows may lack. */
const AUTHORIZED_TITLE =
  /autoriz|authori[sz]|protocol|^(?:nprot|data|date|(?:(?:data|dt\.?) (?:de )?)?emissao)$/
/** Matches a cell that begins with a date or a time, such as `05/01/2027`, `5-jan-27`, `Jan 5, 2027` or `10:20`. */
const DATE =
  /^(?:\d{1,4}[-/.]\d{1,2}[-/.]\d{1,4}|\d{1,2}[-/ ](?:de )?\p{L}{3,9}\.?[-/ ](?:de )?\d{2,4}|\p{L}{3,9}\.? \d{1,2}, \d{4}|\d{1,2}:\d\d(?::\d\d)?)(?![\d/-])/u
const AMOUNT = /^[-(]?(?:R?\$ ?)?-?\d[\d.,]*[.,]\d\d(?:\d\d)?[)%]?$/
/** A column with more distinct values than this is unlikely to hold an invoice's status, series or model. */
const CODES_MAX = 12
/**
 * A column is unlikely to hold a status, series or model if it has more distinct values than this, and most rows have
 * their own value.
 */
const DISTINCT_MIN = 6
const HINTED = ['status', 'series', 'model', 'issuer', 'branch', 'item'] as const

/** What is known about a role: a column is `read` for it, a person has said that there is `none`, or it is `open`. */
export type RoleState = 'read' | 'none' | 'open'

export interface Surroundings {
  readonly rows: number
  stateOf(role: Role): RoleState
  /** True if every document has an access key, and all keys of a counter name the same issuer, model and series. */
  readonly isOneNumbering: boolean
  /** Returns true if the value is the company or branch of a counter that is not being compared. */
  isOtherCode(value: string): boolean
}

/**
 * Returns undefined if a column that is not read cannot change the result. Otherwise it returns the role that the column
 * most likely has, or `unknown`.
 *
 * @param title in lower case and without accents
 */
export function doubtAbout(
  title: string,
  column: WatchedColumn,
  table: Surroundings,
): Role | 'unknown' | undefined {
  const filled = [...column.values].filter(Boolean)
  const hint = HINTED.find((role) => HINTS[role].test(title))
  if (filled.length === 0) return undefined
  if (mayBeStatus(title, column, table.stateOf('status'))) return 'status'
  const needsStatus = table.stateOf('status') === 'open'
  if (filled.every((value) => DATE.test(value))) return undefined
  if (hint === 'status' || column.values.values().every(isDocumentWord))
    return column.splitsNumbers && !table.isOneNumbering && hint !== 'status' ? 'unknown' : undefined
  if (hint !== undefined && table.stateOf(hint) === 'none') return undefined
  const likely = hint ?? (filled.every(modelOf) ? 'model' : undefined)
  const role = likely !== undefined && table.stateOf(likely) === 'open' ? likely : 'unknown'
  if (!column.isMixed) return role === 'branch' && filled.some(table.isOtherCode) ? role : undefined
  if (table.isOneNumbering && (!needsStatus || likely !== undefined)) return undefined
  if (likely !== undefined && likely !== 'item') return table.stateOf(likely) === 'none' ? undefined : role
  if (column.hasKeys) return role
  if (HARMLESS_TITLE.test(title) || filled.every((value) => AMOUNT.test(value))) return undefined
  if (
    NAME_TITLE.test(title) &&
    filled.length <= ISSUERS_MAX &&
    filled.length * ROWS_OF_ISSUER_MIN <= table.rows
  )
    return role
  const isVaried =
    filled.length > CODES_MAX || (filled.length > DISTINCT_MIN && filled.length * 2 > table.rows)
  if (isVaried || likely === 'item' || LIKELY_HARMLESS_TITLE.test(title))
    return column.splitsNumbers ? role : undefined
  return role
}

const isDocumentWord = (value: string): boolean => /\p{L}/u.test(value) && stateOf(value) === 'document'

function mayBeStatus(title: string, { values, contradiction }: WatchedColumn, state: RoleState): boolean {
  if (state === 'none') return false
  if (contradiction !== undefined) return true
  if (state === 'read') return false
  if (UNUSED_TITLE.test(title) || (AUTHORIZED_TITLE.test(title) && values.has(''))) return true
  if (HINTS.status.test(title))
    return values.values().some((value) => stateOf(value) !== 'document' && !DATE.test(value))
  // A value that begins with a digit may be an amount or a customer's code.
  return values
    .values()
    .some((value) => /^\p{L}/u.test(value) && (stateOf(value) ?? 'document') !== 'document')
}
