import type { ResultOf } from '@tranca/client'
import { RefusedError } from '@tranca/client'
import { collect, type Reader } from '@tranca/client/internal'
import { counterKey } from '@tranca/protocol'

export type ListedCounter = ResultOf<'sequence.list'>['sequences'][number] & { readonly namespace: string }

/** The full name of the counter that a counter key in the table `tranca_numbers` stands for. */
export type CounterName = Pick<ListedCounter, 'namespace' | 'name' | 'scope'>

/**
 * Returns the sorted names of all namespaces, always including `own`. Returns only `own` if the credentials are limited
 * to one namespace.
 */
export async function listNamespaces(reader: Reader, own: string): Promise<string[]> {
  try {
    const { rows } = await collect(reader, { op: 'namespace.list' }, 'namespaces')
    return [...new Set([...rows, own])].sort()
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'denied') return [own]
    throw error
  }
}

export async function listCountersOf(
  reader: Reader,
  namespaces: readonly string[],
  filter: { readonly prefix?: string; readonly only?: 'held' } = {},
): Promise<ListedCounter[]> {
  const counters: ListedCounter[] = []
  for (const namespace of namespaces) {
    const { rows } = await collect(reader, { op: 'sequence.list', namespace, ...filter }, 'sequences')
    for (const row of rows)
      if (filter.only === undefined || row.heldFrom !== undefined) counters.push({ namespace, ...row })
  }
  return counters
}

/**
 * Maps the counter keys in the table `tranca_numbers` back to counter names, even for counters that the cluster does
 * not have. A key contains the names with `_` in place of unusual characters, and ends with a hash of the real names.
 * So each likely spelling is tried until the hash matches.
 */
export class CounterKeys {
  readonly #namespaces: readonly string[]
  readonly #known = new Map<string, CounterName>()
  /**
   * The real sequence names, companies and branches in the cluster, indexed by their simplified spelling in counter
   * keys.
   */
  readonly #spellings = new Map<string, Set<string>>()

  constructor(namespaces: readonly string[], counters: readonly CounterName[]) {
    this.#namespaces = namespaces
    for (const { namespace, name, scope } of counters) {
      const key = counterKey(namespace, name, scope)
      this.#known.set(key, { namespace, name, scope })
      const shown = partsOf(key)
      for (const [at, part] of [name, scope.company, scope.branch].entries()) {
        const text = shown[at]
        if (text !== undefined) this.#spellings.set(text, (this.#spellings.get(text) ?? new Set()).add(part))
      }
    }
  }

  /**
   * Returns the name of the counter that has this key. Returns undefined if the key belongs to another namespace, or if
   * its readable part is not enough to recover the names.
   */
  find(key: string): CounterName | undefined {
    const known = this.#known.get(key)
    const [names = [], companies = [], branches = [], [period] = []] = partsOf(key).map((shown) => [
      ...new Set([
        shown,
        ...[' ', '/', ':'].map((character) => shown.replaceAll('_', character)),
        ...(this.#spellings.get(shown) ?? []),
      ]),
    ])
    if (known !== undefined || period === undefined) return known
    const scopes = companies.flatMap((company) => branches.map((branch) => ({ company, branch, period })))
    return this.#namespaces
      .flatMap((namespace) => names.flatMap((name) => scopes.map((scope) => ({ namespace, name, scope }))))
      .find(({ namespace, name, scope }) => counterKey(namespace, name, scope) === key)
  }
}

/**
 * Returns the sequence name, company, branch and period from the readable part of a counter key. The last of these are
 * missing if the key was shortened to its maximum length.
 */
export function partsOf(key: string): string[] {
  return key.slice(0, key.lastIndexOf('#')).split('/')
}
