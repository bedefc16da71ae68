import type { Admin, Session } from '@tranca/client'
import type { Behalf } from '@tranca/client/internal'

/** A person who may sign in with a password. */
export interface Person {
  readonly who: Behalf
  /**
   * A value that changes whenever the person's password changes. A sign-in ends when its stored value differs from the
   * current one.
   */
  readonly mark: string
  /**
   * True if no leader has confirmed the person yet. Until then the person has the role `monitor`, and `People.find`
   * returns the real role.
   */
  readonly isProvisional?: true
  /** Present if the person's account and password are in the company's directory (LDAP). */
  readonly directory?: {
    /**
     * Looks up the person's current data in the company's directory. Returns undefined if the person may no longer sign
     * in.
     */
    find(): Promise<Person | undefined>
    /** A text that tells users of the company's directory where to change their password. */
    readonly passwordHelp?: string | undefined
  }
}

/**
 * One attempt to sign in with a password. For the limit on wrong attempts, the attempt is counted under the name as it
 * was typed.
 */
export interface Attempt {
  /**
   * Counts this sign-in attempt under an additional key. Use this method if several typed names lead to the same
   * account.
   *
   * @throws HttpError 429 if the key has had too many wrong attempts
   */
  count(key: string): void
  /**
   * Reports that an account with this name exists, so the audit trail may record the name. Any other typed name is not
   * recorded, because it may be a password in the wrong field.
   */
  found(name: string): void
}

/**
 * The source of the accounts that may sign in with a password. The parameter `admin` of its methods is a connection to
 * the cluster with the gateway's own rights.
 */
export interface People {
  /** True if passwords are also checked against the company's directory (LDAP). */
  readonly hasDirectory?: boolean
  /** Returns the person with this name and password, or undefined if either is wrong. */
  check(admin: Admin, name: string, password: string, attempt?: Attempt): Promise<Person | undefined>
  /** Returns the current data of the person with this name, or undefined if the person has been removed. */
  find(admin: Admin, name: string): Promise<Person | undefined>
  /** Sets a new password for a person, unless the password has changed since `check` returned that person. */
  setPassword?(session: Session, person: Person, password: string): Promise<Person>
}
