import type { ReaderOptions } from '../documents/file-reader.ts'
import type { Sentence } from '../sentences.ts'
import { type ColumnChoices, ROLES, type TableColumns, type WordState } from './roles.ts'
import { flagOf, say } from './texts.ts'

export interface TableOptions extends ReaderOptions {
  /** True if a column `sequence` names the sequence of each row, and has no other meaning. */
  readonly hasSequences?: boolean
  /** The columns that a person has named beforehand. `columns.number` means the same as `column`. */
  readonly columns?: ColumnChoices | undefined
  /** The meanings that a person has given to words of the status column. */
  readonly statuses?: Readonly<Record<string, WordState>> | undefined
  /** True if the rows will change the cluster. A doubt is then a question, or a refusal without an answer. */
  readonly isChanging?: boolean | undefined
  /** Shows a table's columns before its rows are read. It returns changes and is then called again, or undefined to go on. */
  readonly review?: ((table: TableColumns) => Promise<ColumnChoices | undefined>) | undefined
  /** Returns the company and branch codes of the cluster. A cell such as `01 - SP` stays whole if it is one of them. */
  readonly knownCodes?: (() => Promise<ReadonlySet<string>>) | undefined
  /** The sequence, company and branch that are compared. The rows of others cause no doubt. */
  readonly name?: string | undefined
  readonly company?: string | undefined
  readonly branch?: string | undefined
}

/** Returns a warning for each option that applies to none of the files. */
export function uselessOptions(
  options: TableOptions,
  { isInvoices, hasWorkbook }: { readonly isInvoices: boolean; readonly hasWorkbook: boolean },
): Sentence[] {
  const { cnpj, sheet, column, statuses = {} } = options
  const columns = { ...options.columns, number: options.columns?.number ?? column }
  const ofTables = [
    ...ROLES.filter((role) => columns[role] !== undefined).map(flagOf),
    ...(Object.keys(statuses).length > 0 ? ['--status'] : []),
  ]
  return [
    ...(isInvoices ? ofTables.map((flag) => say('onlyTables', { flag })) : []),
    ...(!isInvoices && cnpj !== undefined ? [say('onlyInvoices', { flag: '--cnpj' })] : []),
    ...(!hasWorkbook && sheet !== undefined ? [say('onlyWorkbooks', { flag: '--sheet' })] : []),
  ]
}
