import { shellWord } from '@tranca/tool/sentences'
import { flagOf } from '../given-options.ts'
import { COLUMN_FLAGS, type FileFlags } from './column-choices.ts'

/** The options of `sequence reconcile`. */
export interface ReconcileFlags extends FileFlags {
  readonly period?: string
  readonly since?: string
  readonly from?: string
  readonly to?: string
  readonly range?: string
  readonly forget?: boolean
  readonly numberPrefix?: readonly string[]
  readonly grace?: string
  readonly rows?: string
  readonly repair?: boolean
  readonly limit?: string
  readonly settle?: boolean
  readonly answer?: readonly string[]
  readonly reason?: string
  readonly yes?: boolean
  readonly namespace?: string
}

/** The options of `sequence reconcile` that need a list of documents. */
export const LIST_FLAGS = [
  'series',
  'cnpj',
  'model',
  'column',
  ...COLUMN_FLAGS,
  'ignoreColumn',
  'emptyCells',
  'status',
  'sheet',
  'since',
  'from',
  'to',
  'range',
  'numberPrefix',
  'grace',
  'rows',
] as const

/**
 * Returns the command-line options of this `sequence reconcile` run, for a suggested next command. It leaves out
 * `--repair`, `--settle` and `--yes`.
 */
export function repeatedFlags({ namespace, forget, ...options }: ReconcileFlags): string[] {
  const names = ['company', 'branch', 'period', ...LIST_FLAGS, 'reason', 'answer'] as const
  const flags = [['-n', namespace], ...names.map((name) => [flagOf(name), options[name]] as const)] as const
  return [
    ...flags.flatMap(([flag, value = []]) => [value].flat().map((one) => `${flag} ${shellWord(one)}`)),
    ...(forget ? ['--forget'] : []),
  ]
}
