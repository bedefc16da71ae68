import type { Stop } from './types.ts'

/** Such as `nf/01/2026`, or `shop:nf` outside of the default namespace. The number at which it stands follows. */
export function counterNames(counters: Stop['counters'] = []): string[] {
  return counters.map(({ namespace, name, company, branch, period, value }) => {
    const path =
      [name, company, branch, period].filter((part) => part !== '').join('/') + (value ? ` ${value}` : '')
    return namespace === 'production' ? path : `${namespace}:${path}`
  })
}

/** @param count how many there are, with those that are not named */
export function listOf(names: readonly string[], count: number): string {
  return [...names, ...(count > names.length ? [`+${count - names.length}`] : [])].join(', ')
}
