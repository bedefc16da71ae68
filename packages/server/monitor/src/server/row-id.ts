import { createHash } from 'node:crypto'

/** A short id for a row that only has names, which may be long and contain anything. */
export function rowId(...names: readonly (string | number)[]): string {
  return createHash('sha1').update(names.join('\0')).digest('base64url').slice(0, 12)
}
