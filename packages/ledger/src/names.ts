import { NAME_LENGTH_MAX } from './limits.ts'

// Each name belongs to its namespace: every table has the key `namespace \0 name`. A namespace contains no
// \0, so the first \0 always separates the two, with any name.

export function nameKey(namespace: string, name: string): string {
  return `${namespace}\0${name}`
}

export function nameOf(key: string): string {
  return key.slice(key.indexOf('\0') + 1)
}

export function namespaceOf(key: string): string {
  return key.slice(0, key.indexOf('\0'))
}

/** The border counts bytes; here only what would bloat the state is refused. */
export function isName(name: string): boolean {
  return typeof name === 'string' && name.length > 0 && name.length <= NAME_LENGTH_MAX
}

/** An owner may be the empty string: the process itself. */
export function isOwner(owner: string): boolean {
  return typeof owner === 'string' && owner.length <= NAME_LENGTH_MAX
}

export const NAME_EXPECTED = `1 to ${NAME_LENGTH_MAX} characters`
export const OWNER_EXPECTED = `0 to ${NAME_LENGTH_MAX} characters`

export { withoutBlankEnds } from '@tranca/protocol'

/** How much of a list is asked for: names that begin with `prefix`, after `after`. */
interface Asked {
  readonly prefix: string
  readonly after?: string
  readonly limit: number
}

/**
 * The names of `keys` that lie in `namespace` and are asked for, in code-unit order, at most `max`; `next` is set
 * when more follow.
 */
export function page(
  keys: Iterable<string>,
  namespace: string,
  { prefix, after, limit }: Asked,
  max: number,
): { readonly keys: readonly string[]; readonly next: string | undefined } {
  const begin = nameKey(namespace, prefix)
  const afterKey = after === undefined ? undefined : nameKey(namespace, after)
  const found: string[] = []
  for (const key of keys) {
    if (key.startsWith(begin) && (afterKey === undefined || key > afterKey)) found.push(key)
  }
  found.sort(byCodeUnits)
  const size = pageSize(limit, max)
  if (found.length <= size) return { keys: found, next: undefined }
  const cut = found.slice(0, size)
  return { keys: cut, next: nameOf(cut[cut.length - 1]!) }
}

export function pageSize(limit: number, max: number): number {
  return Math.max(1, Math.min(limit, max))
}

export function withNext<V extends object, N>(value: V, next: N | undefined): V & { next?: N } {
  return next === undefined ? value : { ...value, next }
}

export function byCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}
