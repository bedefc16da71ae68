/** The API for signing in, and for a person's own account. */

/**
 * A person's role at one customer. An `administrator` accepts terms and distributes units. A `technical` person
 * activates clusters and takes emergency keys.
 */
export type CustomerRole = 'administrator' | 'technical' | 'reader'
/**
 * A person's role at the vendor. A `clerk` acts within the limits of contracts, and a `supervisor` may go beyond them.
 */
export type DeskRole = 'clerk' | 'supervisor' | 'reader'
export type Language = 'pt-BR' | 'en'

export interface CompanyChoice {
  readonly taxId: string
  readonly company: string
  readonly customer: string
  readonly customerName: string
  readonly role: CustomerRole
  readonly hasContract: boolean
  /** The last day of its contract. */
  readonly contractUntil?: string
  /** The companies of this customer that have a contract, when this one has none. */
  readonly contractsAt: readonly string[]
}

/** A customer asks the person to join it. */
export interface Invitation {
  readonly customer: string
  readonly customerName: string
  readonly role: CustomerRole
  /** The name of the person who invites. */
  readonly by: string
}

/** A contract that ends within 60 days, or has ended in the last 60. */
export interface ContractEnd {
  readonly contract: string
  /** The last day of the contract. */
  readonly until: string
  /** The days left, including today: 1 on the last day, and 0 or less after it. */
  readonly days: number
  /** The telephone number to call for a renewal. */
  readonly phone: string
}

export interface Me {
  readonly email: string
  readonly name: string
  readonly language: Language
  /** The time of the server. */
  readonly atMs: number
  /** The token that every action must send in the header `Tranca-Page`. */
  readonly page: string
  readonly secondFactor: 'on' | 'off' | 'needed'
  readonly desk?: DeskRole
  readonly companies: readonly CompanyChoice[]
  /** The company whose pages are shown; absent: none was chosen yet. */
  readonly company?: CompanyChoice
  readonly invitations: readonly Invitation[]
  /** True if this customer has not yet accepted the terms of use. */
  readonly eulaPending: boolean
  /** The customer's contracts that end soon or have just ended, the earliest first. Absent if there are none. */
  readonly contractEnds?: readonly ContractEnd[]
  /** True if the service has no mail server, and so sends no e-mail. Absent if it has one. */
  readonly lacksMail?: boolean
}

export interface PersonReads {
  readonly me: { readonly question: Record<never, string>; readonly answer: Me }
}

export interface PersonActions {
  /** Signs a person in. Ask without `code` first, and again with it after the refusal `codeNeeded`. */
  readonly signIn: {
    readonly question: { readonly email: string; readonly password: string; readonly code?: string }
    readonly answer: Me
  }
  readonly signOut: { readonly question: Record<never, string>; readonly answer: undefined }
  readonly switchCompany: { readonly question: { readonly taxId: string }; readonly answer: Me }
  readonly answerInvitation: {
    readonly question: { readonly customer: string; readonly accept: boolean }
    readonly answer: undefined
  }
  readonly chooseLanguage: { readonly question: { readonly language: Language }; readonly answer: undefined }
  /**
   * Creates a second factor, which counts after `confirmSecondFactor`. `uri` is `otpauth://...`, and `qr` is its QR
   * code as SVG.
   */
  readonly beginSecondFactor: {
    readonly question: Record<never, string>
    readonly answer: { readonly secret: string; readonly uri: string; readonly qr: string }
  }
  readonly confirmSecondFactor: { readonly question: { readonly code: string }; readonly answer: Me }
  /**
   * Creates a token for `tranca-vendor` and other programs of the desk, which send `Authorization: Bearer TOKEN`. It is
   * shown once, and is valid for a year.
   */
  readonly makeToken: {
    readonly question: Record<never, string>
    readonly answer: { readonly token: string }
  }
  /** Queues an e-mail with a link for a new password. It answers the same whether the address is known or not. */
  readonly forgotPassword: {
    readonly question: { readonly email: string }
    /** `lacksMail`: the service has no mail server, so the e-mail stays in the queue. */
    readonly answer: { readonly lacksMail?: boolean }
  }
  /** Refuses the token of a link that was used or is too old, as `setPassword` would. It changes nothing. */
  readonly checkLink: { readonly question: { readonly token: string }; readonly answer: undefined }
  /**
   * Sets a password with the token of the link `/portal/password?token=...`, from an invitation or from
   * `forgotPassword`.
   */
  readonly setPassword: {
    readonly question: { readonly token: string; readonly password: string }
    readonly answer: { readonly email: string }
  }
}
