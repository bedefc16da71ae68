/** Signing in, and one's own account. */

/** In one customer: `administrator` accepts terms and distributes, `technical` activates and takes emergency keys. */
export type CustomerRole = 'administrator' | 'technical' | 'reader'
/** At the vendor: `clerk` works within the contracts, `supervisor` beyond them. */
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
  /** Its last day. */
  readonly until: string
  /** With today: 1 on the last day, 0 or less after it. */
  readonly days: number
  /** Whom to call. */
  readonly phone: string
}

export interface Me {
  readonly email: string
  readonly name: string
  readonly language: Language
  /** The time of the server. */
  readonly atMs: number
  /** Goes into the header `Tranca-Page` of every action. */
  readonly page: string
  readonly secondFactor: 'on' | 'off' | 'needed'
  readonly desk?: DeskRole
  readonly companies: readonly CompanyChoice[]
  /** The company whose pages are shown; absent: none was chosen yet. */
  readonly company?: CompanyChoice
  readonly invitations: readonly Invitation[]
  /** The terms of use wait for an answer of this customer. */
  readonly eulaPending: boolean
  /** Of this customer, the earliest first; absent: none. */
  readonly contractEnds?: readonly ContractEnd[]
  /** True if the service has no mail server, and so sends no e-mail. Absent if it has one. */
  readonly lacksMail?: boolean
}

export interface PersonReads {
  readonly me: { readonly question: Record<never, string>; readonly answer: Me }
}

export interface PersonActions {
  /** Without `code` first; with it after `codeNeeded`. */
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
  /** `uri` is `otpauth://...`, `qr` the same as an SVG. It counts after `confirmSecondFactor`. */
  readonly beginSecondFactor: {
    readonly question: Record<never, string>
    readonly answer: { readonly secret: string; readonly uri: string; readonly qr: string }
  }
  readonly confirmSecondFactor: { readonly question: { readonly code: string }; readonly answer: Me }
  /** For `tranca-vendor` and other programs of the desk: `Authorization: Bearer TOKEN`. Shown once, valid for a year. */
  readonly makeToken: {
    readonly question: Record<never, string>
    readonly answer: { readonly token: string }
  }
  /** Always succeeds, whether the address is known or not: an e-mail with a link is queued. */
  readonly forgotPassword: {
    readonly question: { readonly email: string }
    /** `lacksMail`: the service has no mail server, so the e-mail stays in the queue. */
    readonly answer: { readonly lacksMail?: boolean }
  }
  /** Refuses the token of a link that was used or is too old, as `setPassword` would. It changes nothing. */
  readonly checkLink: { readonly question: { readonly token: string }; readonly answer: undefined }
  /** With the token of the link `/portal/password?token=...`, from an invitation or after `forgotPassword`. */
  readonly setPassword: {
    readonly question: { readonly token: string; readonly password: string }
    readonly answer: { readonly email: string }
  }
}
