/** The roles that a client can have. Each role includes the rights of the roles before it in the list. */
export const roles = ['monitor', 'client', 'keyUser', 'admin'] as const

export type Role = (typeof roles)[number]

/** The roles of people who sign in to the web pages. */
export const personRoles = ['monitor', 'keyUser', 'admin'] as const satisfies readonly Role[]

/** The identity of a client that the HTTP gateway has authenticated, and on whose behalf the gateway sends requests. */
export interface Behalf {
  readonly name: string
  readonly role: Role
  /** The serial number of the certificate that the client presented. */
  readonly serial?: string | undefined
  /**
   * Details of the client's certificate: when it expires, the fingerprint of its certificate authority, and how long
   * ago the client last used it.
   */
  readonly certificate?:
    | {
        readonly endMs: number
        readonly authority: string
        readonly idleMs?: number
        readonly keyId?: string | undefined
      }
    | undefined
}
