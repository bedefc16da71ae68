import type { Stop } from './types.ts'

/**
 * Returns a display name for each counter, such as `nf/01/2026`, or `shop:nf` outside the default namespace. If the
 * counter is stuck at a number, that number is appended.
 */
export function counterNames(counters: Stop['counters'] = []): string[] {
  return counters.map(({ namespace, name, company, branch, period, value }) => {
    const path =
      [name, company, branch, period].filter((part) => part !== '').join('/') + (value ? ` ${value}` : '')
    return namespace === 'production' ? path : `${namespace}:${path}`
  })
}

/**
 * Joins names with commas, and appends `+N` if N more items are not named.
 * @param count the total number of items, including those that are not named
 */
export function listOf(names: readonly string[], count: number): string {
  return [...names, ...(count > names.length ? [`+${count - names.length}`] : [])].join(', ')
}
