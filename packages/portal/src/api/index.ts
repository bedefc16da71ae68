/**
 * What the pages of the portal ask their server, in one list: `reads` are `GET /v1/portal/NAME?...`, `actions` are
 * `POST /v1/portal/NAME` with a JSON body, and `lists` are `GET /v1/portal/list/NAME` with the query of `@tranca/web/server`
 * (`sort`, `page`, `size`, `find`, filters by column; `format=csv` gives all of it, with times in UTC or in a `zone`, and with
 * the words of the pages if it names a `language`).
 *
 * @example
 * // A page, with the server of `@tranca/web`:
 * const answer = await server.ask<RouteAnswer<'licenses'>>('/v1/portal/licenses?contract=C-1')
 *
 * A request is about the company that its header `Tranca-Company` names (the tax id, URL-encoded); a list also takes the query
 * `company`. Without them, it is about the company of the last `switchCompany`.
 *
 * An action that writes over something takes the `version` of the read or preview that showed it, or the value that was `seen`. If that
 * has changed since, it is refused with `changedMeanwhile`, whose field `now` says what is there. Without the field, nothing
 * is compared.
 *
 * Refusals are problem documents (RFC 9457). Their `type` is one of `RefusalType`; `field`, `value` and `expected` say what is
 * wrong. Times are epoch milliseconds, days are `YYYY-MM-DD`. This file holds types only.
 */
import type { ActivationReads } from './activation.ts'
import type { CustomerActions, CustomerLists, CustomerReads } from './customer.ts'
import type { DeskActions, DeskLists, DeskReads } from './desk.ts'
import type { PersonActions, PersonReads } from './person.ts'

export type * from './activation.ts'
export type * from './customer.ts'
export type * from './desk.ts'
export type * from './person.ts'

export interface Reads extends PersonReads, CustomerReads, DeskReads, ActivationReads {}
export interface Actions extends PersonActions, CustomerActions, DeskActions {}
export interface Lists extends CustomerLists, DeskLists {}

/** The answer of a read or an action. */
export type RouteAnswer<Name extends keyof Reads | keyof Actions> = Name extends keyof Reads
  ? Reads[Name]['answer']
  : Name extends keyof Actions
    ? Actions[Name]['answer']
    : never

/** The query of a read (all values are texts), or the body of an action. */
export type Question<Name extends keyof Reads | keyof Actions> = Name extends keyof Reads
  ? Reads[Name]['question']
  : Name extends keyof Actions
    ? Actions[Name]['question']
    : never

export type RefusalType =
  /** 400: `field`, `value`, `expected`. */
  | 'invalid'
  /** 401: nobody has signed in, or the password is wrong (`attemptsLeft`). */
  | 'unauthenticated'
  /** 401 at `signIn`: the password is right; ask again with `code`. */
  | 'codeNeeded'
  /** 401 at `signIn`: the code of the second factor is wrong. */
  | 'wrongCode'
  /** 403: the role does not allow it; `expected` names the roles. */
  | 'denied'
  /** 403: set up the second factor first (`beginSecondFactor`). */
  | 'secondFactorMissing'
  /** 403: the company that was chosen has no contract; `expected` names the one that has it. */
  | 'noContract'
  /** 403: an administrator must accept the terms of use first. */
  | 'eulaPending'
  /** 404: the requested thing does not exist. */
  | 'unknown'
  /** 409: more units than the contract has: `field`, `value`, `expected`. */
  | 'contractExceeded'
  /** 409: somebody else has changed it meanwhile: load it again. */
  | 'changedMeanwhile'
  /** 409: the last administrator of a customer stays. */
  | 'lastAdministrator'
  /** 409: not in this state of an installation: `value` is the state. */
  | 'wrongState'
  /** 409: the contract is of the old kind: its units cannot be distributed. */
  | 'legacyContract'
  | 'linkEnded'
  /** 409: this type and the next four are about hardlocks: see docs/hardlock.md. */
  | 'noHardlock'
  | 'termMissing'
  | 'deviceKnown'
  | 'deviceUnknown'
  | 'lastDevice'
  /** 409: revoked, or the contract has ended. */
  | 'revoked'
  | 'ended'
  /** 429: five emergency keys within three months; `next` is the first day on which one is free. */
  | 'emergencyExceeded'
  /** 409: the quota was raised five times in three months. */
  | 'raisedTooOften'
  /** 429: too many wrong passwords; `remainingMs`. */
  | 'tooManyAttempts'
  /** 503: the process that signs keys does not answer. */
  | 'signingUnavailable'
  /** 500: a fault of the service; its log has the cause. */
  | 'internal'
