import { AndFilter, type Entry, EqualityFilter, type Filter, OrFilter } from 'ldapts'

/** What differs between Active Directory and other servers, on one connection. */
export interface Dialect {
  /** The attribute that holds the name by which the cluster knows a person. */
  readonly nameAttribute: string
  /** The attributes of a person's entry that the other methods need. */
  readonly attributes: readonly string[]
  /** The attribute whose value changes with the password, on servers that keep it. */
  readonly passwordTimeAttribute: string
  /** The entries that a typed name may mean; two are enough to refuse it. */
  find(name: string, attributes: readonly string[]): Promise<Entry[]>
  /**
   * Returns true if an administrator has disabled the account. A lock-out does not count, because anybody can cause
   * one.
   */
  isDisabled(person: Entry): boolean
  /** Tests whether the person is in a group, also through other groups. The server compares the DNs, in any spelling. */
  membership(person: Entry): Promise<(group: string) => Promise<boolean>>
}

export const equal = (attribute: string, value: string): Filter => new EqualityFilter({ attribute, value })
export const allOf = (...filters: Filter[]): Filter => new AndFilter({ filters })
export const anyOf = (...filters: Filter[]): Filter => new OrFilter({ filters })
