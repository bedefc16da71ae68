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
  /** The portal's public address, such as `https://licenses.vendor.example`. E-mails and authenticator apps show it. */
  readonly url: string
  readonly vendor: string
  /** The telephone number that customers call when the portal does not help. */
  readonly phone: string
  /** The language of e-mails to people whose own language is not known. */
  readonly language: Language
  /** True if the portal has no mail server configured, so its outgoing e-mails stay queued and are not sent. */
  readonly lacksMail?: boolean
}

/** A webhook: a program of the vendor that receives the service's events. */
export interface Hook {
  readonly url: string
  /** The key that signs each body. The header `Tranca-Signature` has the HMAC-SHA256 in hexadecimal. */
  readonly secret: string
  /** The events that the webhook receives, or empty for all. */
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
