export { ReconcileError } from './error.ts'
export { reconcile } from './reconcile.ts'
export type { NumberState } from './states.ts'
export type {
  Difference,
  DocumentNumber,
  DocumentSource,
  Documents,
  ListPart,
  MissingRows,
  OldDoubt,
  ReconcileOptions,
  Reconciliation,
} from './types.ts'
