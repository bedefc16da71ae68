import { count, ms, oneOf, rowOf, text } from '../row-shape.ts'
import type { Table } from '../table.ts'
import { type PolicyRow, User, type UserRow } from './users.ts'

export const userTable: Table<'U', UserRow> = {
  shape: rowOf({ role: oneOf('monitor', 'keyUser', 'admin'), password: text, passwordMs: ms }),
  rows: ({ users }) => users.table.values(),
  restore({ users }, rows) {
    for (const { key, value } of rows) {
      const user = new User(key, value)
      user.stored = true
      users.table.set(key, user)
    }
  },
}

/**
 * The table with the single row `P/policy`, which stores what the web pages show to users who were refused a license.
 */
export const policyTable: Table<'P', PolicyRow> = {
  shape: rowOf({
    version: count,
    holders: oneOf('names', 'count', 'nothing'),
    helpDesk: text,
    telephone: text,
    publicUrl: text,
  }),
  rows: ({ users: { policy } }) => (policy.value.version > 0 ? [policy] : []),
  restore({ users: { policy } }, rows) {
    for (const { value } of rows) {
      policy.value = value
      policy.stored = true
    }
  },
}
