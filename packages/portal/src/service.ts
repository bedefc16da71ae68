import type { Log } from '@tranca/http/log'
import type { Signer } from '@tranca/vendor/signing'
import type { Language } from './api/index.ts'
import type { Store } from './store/store.ts'

/** What every part of the vendor's service works with. */
export interface Service {
  readonly store: Store
  readonly signer: Signer
  /** Wall clock, epoch ms. */
  readonly now: () => number
  readonly settings: Settings
  readonly hooks: readonly Hook[]
  /** The log, for events that an administrator of the service should see. */
  readonly log: Log
}

export interface Settings {
  /** Where customers find the portal: `https://licenses.vendor.example`. It stands in letters and authenticator programs. */
  readonly url: string
  readonly vendor: string
  /** Whom customers call when the portal does not help. */
  readonly phone: string
  /** Of letters to people whose language is not known. */
  readonly language: Language
  /** True if the portal has no mail server configured, so its outgoing e-mails stay queued and are not sent. */
  readonly lacksMail?: boolean
}

/** A program of the vendor that wants to know what happens. */
export interface Hook {
  readonly url: string
  /** Signs each body: header `Tranca-Signature`, HMAC-SHA256 in hexadecimal. */
  readonly secret: string
  /** Empty: all. */
  readonly events: readonly HookEvent[]
}

export const hookEvents = [
  'activated',
  'duplicate',
  'blocked',
  'ending',
  'ended',
  'emergency',
  'revoked',
  'released',
] as const
export type HookEvent = (typeof hookEvents)[number]
