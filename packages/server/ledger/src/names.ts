import { expect } from '@tranca/messages'
import { NAME_LENGTH_MAX } from './limits.ts'

// Returns the table key of a name: its namespace and the name, separated by `\0`. A namespace never contains `\0`, so
// the first `\0` always separates the two, whatever the name contains.

export function nameKey(namespace: string, name: string): string {
  return `${namespace}\0${name}`
}

export function nameOf(key: string): string {
  return key.slice(key.indexOf('\0') + 1)
}

export function namespaceOf(key: string): string {
  return key.slice(0, key.indexOf('\0'))
}

/**
 * Returns whether a name is a string that is neither empty nor too long. The protocol checks the exact size in bytes
 * when a request arrives. This check only refuses names that would bloat the state.
 */
export function isName(name: string): boolean {
  return typeof name === 'string' && name.length > 0 && name.length <= NAME_LENGTH_MAX
}

/** Returns whether an owner name is valid. The empty string is allowed, and means the client process itself. */
export function isOwner(owner: string): boolean {
  return typeof owner === 'string' && owner.length <= NAME_LENGTH_MAX
}

export const NAME_EXPECTED = expect('length', { min: 1, max: NAME_LENGTH_MAX })
export const OWNER_EXPECTED = expect('length', { min: 0, max: NAME_LENGTH_MAX })

export { withoutBlankEnds } from '@tranca/protocol'

export function pageSize(limit: number, max: number): number {
  return Math.max(1, Math.min(limit, max))
}

export function withNext<V extends object, N>(value: V, next: N | undefined): V & { next?: N } {
  return next === undefined ? value : { ...value, next }
}

export function byCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}
