import { InvalidRequestError } from '../errors.ts'

/**
 * The company, or the company and branch, to which a lock applies. The same lock name in different scopes means
 * different locks, as with sequences.
 */
export interface NameScope {
  readonly company?: string | undefined
  readonly branch?: string | undefined
}

/**
 * Returns the full name of a lock within a company and branch, like the ERP's `LockByName(name, byCompany, byBranch)`.
 * The clients in all languages build this name in the same way (docs/protocol.md), so that they use the same lock.
 * Spaces around the company and the branch are removed, because ERPs pad their fields with spaces.
 *
 * @example scopedName('MATA410', { company: '01', branch: '0101' }) // 'MATA410@01/0101'
 */
export function scopedName(name: string, { company, branch }: NameScope): string {
  if (company === undefined && branch === undefined) return name
  return `${name}@${withoutBlankEnds(company)}/${withoutBlankEnds(branch)}`
}

function withoutBlankEnds(part = ''): string {
  return part.replace(/^ +| +$/g, '')
}

/** Returns one lock name, or several, as an array. @throws InvalidRequestError if `names` is not iterable */
export function listOfNames(operation: string, names: string | readonly string[]): string[] {
  if (typeof names === 'string') return [names]
  if (typeof names?.[Symbol.iterator] === 'function') return [...names]
  const detail = { field: 'names', value: String(names), expected: 'a text or an array of texts' }
  throw new InvalidRequestError(operation, `names: ${detail.value} given, expected ${detail.expected}`, {
    detail,
  })
}
