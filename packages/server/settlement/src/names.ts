import type { Scope } from '@tranca/client/internal'
import { looseCode, scopeKey } from '@tranca/client/internal'
import type { Selection } from './types.ts'

export interface CounterName {
  readonly name: string
  readonly scope: Scope
}

export const keyOf = ({ name, scope }: CounterName): string => `${name}\0${scopeKey(scope)}`

/** Returns a map key for a counter's sequence, company and branch. The key is the same for all periods. */
export const branchKeyOf = ({ name, scope }: CounterName): string =>
  keyOf({ name, scope: { ...scope, period: '' } })

/** Returns the counter of the latest period, for each sequence, company and branch. */
export function latestOf(counters: readonly CounterName[]): CounterName[] {
  const sorted = counters.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  return [
    ...new Map(sorted.map(({ name, scope }) => [branchKeyOf({ name, scope }), { name, scope }])).values(),
  ]
}

/** Returns the counter's name as it is shown to the user, such as `nf/01/0101`. */
export function labelOf({ name, scope }: CounterName): string {
  return [name, scope.company, scope.branch, scope.period].filter(Boolean).join('/')
}

export function isSelected({ name, scope }: CounterName, selection: Selection): boolean {
  const isSame = (field: 'company' | 'branch') =>
    looseCode((selection[field] ?? scope[field]).trim()) === looseCode(scope[field].trim())
  return (
    (selection.name ?? name) === name &&
    isSame('company') &&
    isSame('branch') &&
    scope.period.startsWith(selection.period ?? '')
  )
}
