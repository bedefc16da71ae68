// The exports that only the other packages of this project may use.

export { describeColumn } from './columns/questions.ts'
export {
  type ColumnAnswer,
  type ColumnChoices,
  EMPTY_CELLS,
  type EmptyCells,
  ROLES,
  type TableColumns,
  WORD_STATES,
  type WordState,
} from './columns/roles.ts'
export { say as columnText } from './columns/texts.ts'
export {
  type DocumentInput,
  DocumentList,
  type DocumentListOptions,
  type DocumentRow,
} from './document-list.ts'
export { formatError } from './format-error.ts'
export { type QueryColumns, QueryOutput, type QueryRow } from './query-output.ts'
export type { Language } from './saved/texts.ts'
export { printable } from './table.ts'
