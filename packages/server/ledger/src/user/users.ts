import type { RequestOf } from '@tranca/protocol'
import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'

type UserRole = RequestOf<'user.set'>['role']
export type UserRow = Pick<User, 'role' | 'password' | 'passwordMs'>
export type PolicyRow = Omit<RequestOf<'policy.set'>, 'op'>

/** A person who may sign in to the web pages. Row `U/<name>`. */
export class User implements Row {
  readonly name: string
  role: UserRole
  /** The hash of the user's password, as the client computed it. */
  password: string
  passwordMs: number
  dirtyAt = -1
  stored = false
  gone = false

  constructor(name: string, { role, password, passwordMs }: UserRow) {
    this.name = name
    this.role = role
    this.password = password
    this.passwordMs = passwordMs
  }

  rowKey(): RowKey<'U'> {
    return `U/${this.name}`
  }

  rowValue(): UserRow {
    const { role, password, passwordMs } = this
    return { role, password, passwordMs }
  }
}

/** The settings for what the web pages show to users who were refused a license. Stored as row `P/policy`. */
class Policy implements Row {
  value: PolicyRow = { version: 0, holders: 'names', helpDesk: '', telephone: '', publicUrl: '' }
  dirtyAt = -1
  stored = false
  gone = false

  rowKey(): RowKey<'P'> {
    return 'P/policy'
  }

  rowValue(): PolicyRow {
    return this.value
  }
}

/**
 * The users who may sign in to the web pages, and the administrator's settings for the page that explains a refused
 * license.
 */
export class Users {
  readonly core: Core
  readonly table = new Map<string, User>()
  readonly policy = new Policy()

  constructor(core: Core) {
    this.core = core
  }

  /**
   * Adds a user of the web pages, or changes the user's role and password.
   *
   * @param password the hash of the new password, or empty to keep the current one
   */
  set(name: string, role: UserRole, password: string): void {
    const { wallMs, rows } = this.core
    const user = this.table.getOrInsertComputed(
      name,
      () => new User(name, { role, password, passwordMs: wallMs }),
    )
    user.role = role
    if (password !== '') {
      user.password = password
      user.passwordMs = wallMs
    }
    rows.mark(user)
  }

  remove(name: string): boolean {
    const user = this.table.get(name)
    if (user === undefined) return false
    this.table.delete(name)
    this.core.rows.remove(user)
    return true
  }

  setPolicy(value: PolicyRow): void {
    this.policy.value = value
    this.core.rows.mark(this.policy)
  }
}
