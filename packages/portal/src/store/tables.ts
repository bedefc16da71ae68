import type { Clone, Delegation, UsageDay } from '@tranca/license-key'
import type { ActivationMember, Chain, LentUnits } from '@tranca/license-key/activation'
import type { ExtraUnits } from '@tranca/license-key/internal'
import type { Hardlock, OrderProduct, Trust } from '@tranca/vendor'
import type { ColumnType, Generated } from 'kysely'
import type { CustomerRole, DeskRole, Language } from '../api/person.ts'

/** A column of JSON: read as a value, written as text (see `json`). */
type Json<T> = ColumnType<T, string, string>
type Defaulted<T> = ColumnType<T, T | undefined, T>

/** The tables, as `migrations.ts` makes them. */
export interface Tables {
  readonly customers: {
    id: string
    name: string
    salesman: Defaulted<string>
    createdMs: number
    mergedInto: string | null
  }
  readonly companies: { taxId: string; customer: string; name: string }
  readonly people: {
    email: string
    name: string
    language: Language
    /** The hash of the password, or empty if the person has not chosen one. */
    password: Defaulted<string>
    /** The secret of the second factor, in base 32. A new one waits in `totpDraft` until its first right code. */
    totp: Defaulted<string>
    totpDraft: Defaulted<string>
    /** The last time step whose code was used: no code works twice. */
    totpStep: Defaulted<number>
    desk: DeskRole | null
    /** A counter that grows when the password changes, which ends the earlier sign-ins. */
    mark: Defaulted<number>
    lastSignInMs: number | null
  }
  readonly members: { email: string; customer: string; role: CustomerRole }
  /** People who become members when they accept. */
  readonly invitations: {
    customer: string
    email: string
    name: string
    role: CustomerRole
    invitedBy: string
    atMs: number
  }
  /** Sign-ins, links in letters, and tokens of programs. Only hashes are stored. */
  readonly tokens: {
    hash: string
    kind: 'signIn' | 'password' | 'program'
    email: string
    page: string
    taxId: string | null
    mark: number
    endMs: number
    usedMs: number
  }
  readonly contracts: {
    id: string
    customer: string
    taxId: string
    modality: 'current' | 'legacy'
    validUntil: string
    utcOffsetMinutes: number
    salesman: Defaulted<string>
    products: Json<readonly OrderProduct[]>
    terms: Json<ContractTerms>
    /** A counter that grows with each change of the contract or its distribution. */
    version: number
  }
  /** The last warning that was mailed about the end of a contract, such as `2027-02-15 30`. */
  readonly contractWarnings: { contract: string; mark: string }
  readonly installations: InstallationTable
  readonly shares: {
    installation: string
    product: number
    production: number
    development: number
    overdraft: Defaulted<number>
  }
  readonly authorizations: {
    installation: string
    serial: number
    validFrom: string
    validUntil: string
    issuedMs: number
    reason: string
    /** Counted units by product. */
    units: Json<Readonly<Record<string, number>>>
    /** The part of `units` that is for development. */
    development: ColumnType<Readonly<Record<string, number>>, string | undefined, string>
    /** Units for a time, by product. */
    extraUnits: ColumnType<Readonly<Record<string, readonly ExtraUnits[]>>, string | undefined, string>
    /** The signature of the key file, or empty if the key was imported from a register without it. */
    signature: Defaulted<string>
    /** The units that a renewal keeps, after the contract became smaller; null: all. */
    assured: ColumnType<Readonly<Record<string, number>> | null, string | null | undefined, string | null>
    /** False if the key's units are for homologation, which the contract does not count. */
    counted: Defaulted<boolean>
    /** The id of the vendor's key that signed this license key, or empty if it is not known. */
    keyId: Defaulted<string>
    /** True if the key file contained the successions of its signer. */
    hasSuccessions: Defaulted<boolean>
    /** A hash of the hardlocks that the key accepts (see `devicesOf`), or null if they are not known. */
    devices: ColumnType<string | null, string | null | undefined, string | null>
  }
  /** Clusters with an id that only the signing process knows: the store was restored from an older backup. */
  readonly strangers: { installation: string; cluster: string; atMs: number }
  readonly emergencies: {
    installation: string
    day: string
    serial: number
    number: number
    issuedBy: string
    reason: string
    byPhone: boolean
  }
  readonly eulas: {
    id: string
    version: string
    fromMs: number
    texts: Json<readonly EulaText[]>
    /** True if these terms require clusters to send their usage. Missing usage causes an e-mail, and nothing else. */
    needsUsage: Defaulted<boolean>
  }
  readonly acceptances: {
    eula: string
    customer: string
    email: string
    atMs: number
    accepted: boolean
    address: string
    agent: string
    choices: Json<Readonly<Record<string, boolean>>>
    /** The language of the text that was answered; null: not known. */
    language: string | null
    /** Size of the company, if the customer has agreed to tell it. */
    employees: number | null
  }
  readonly usage: {
    installation: string
    day: string
    product: number
    unitMs: number
    checkouts: number
    peak: number
    denied: number
    /** Refusals by cause. */
    causes: Json<Readonly<Record<string, number>>>
    features: ColumnType<Readonly<Record<string, FeatureUsage>>, string | undefined, string>
    /** The use in each hour of the day (UTC), or null if the cluster has reported only the whole day. */
    hours: ColumnType<NonNullable<UsageDay['hours']> | null, string | null, string | null>
  }
  readonly mails: {
    id: Generated<number>
    /** The e-mail's Message-ID, which stays the same in each attempt to send it. */
    messageId: Generated<string>
    recipient: string
    template: string
    language: Language
    data: Json<Readonly<Record<string, string>>>
    /** The customer whose people the e-mail is for. Empty: the vendor's desk. Null: it is personal, or not known. */
    customer: string | null
    state: 'waiting' | 'sent' | 'failed' | 'outdated'
    tries: Defaulted<number>
    nextMs: number
    error: Defaulted<string>
    atMs: number
  }
  readonly deliveries: {
    id: Generated<number>
    url: string
    event: string
    body: string
    state: 'waiting' | 'sent' | 'failed'
    tries: Defaulted<number>
    nextMs: number
    error: Defaulted<string>
    atMs: number
  }
  readonly requests: {
    id: Generated<number>
    customer: string
    kind: 'units' | 'contact' | 'clone'
    text: string
    sentBy: string
    atMs: number
    state: 'open' | 'done' | 'refused'
    answer: Defaulted<string>
    detail: ColumnType<Readonly<Record<string, string>>, string | undefined, string>
    file: Uint8Array | null
  }
  readonly cases: { id: string; takenBy: string; closedMs: number | null; answer: Defaulted<string> }
  readonly catalogs: { version: number; text: string; publishedMs: number; publishedBy: string }
  readonly keys: { keyId: string; publicKey: string; sinceMs: number }
  readonly audit: {
    seq: number
    atMs: number
    doneBy: string
    action: string
    customer: string
    target: string
    /** The details of the action, as canonical JSON. */
    detail: string
    /** SHA-256 over this line and the hash of the one before. */
    hash: string
  }
}

type FeatureUsage = Pick<UsageDay, 'unitMs' | 'checkouts' | 'peak' | 'denied'>

export interface InstallationTable {
  id: string
  customer: string
  contract: string
  alias: string
  type: 'production' | 'homologation' | 'development' | 'shared'
  state: 'created' | 'bound' | 'duplicate' | 'released'
  createdBy: string
  createdMs: number
  /** Orders installations that were created in the same millisecond. */
  place: Generated<number>
  codeHash: Defaulted<string>
  codeUntilMs: Defaulted<number>
  binding: ColumnType<Binding | null, string | null, string | null>
  /** The serial of the last key that was issued. */
  serial: Defaulted<number>
  /** The serial of the last key that the cluster has reported as installed. */
  installed: Defaulted<number>
  /** The serial of the key that the cluster uses, as reported or assumed. 0 stands for the last license. */
  inUse: Defaulted<number>
  /** The last valid day of the key that the cluster uses. */
  validUntil: string | null
  lastRefreshMs: number | null
  refusal: ColumnType<LastRefusal | null, string | null, string | null>
  revoked: ColumnType<{ reason: string; atMs: number } | null, string | null, string | null>
  releasedMs: number | null
  /** After the id was given up: why its units are free. Empty: its cluster has them until its authorization ends. */
  freed: Defaulted<Freed>
  /** When its cluster last requested an authorization after the id was given up. */
  heardMs: ColumnType<number | null, number | null | undefined, number | null>
  /** The last warning that was mailed about its end, such as `2026-12-24 7`. */
  warned: Defaulted<string>
  /**
   * The end of the installed authorization for which its people were reminded to install a newer one. If the store lacks that
   * authorization, this is the last day that the reminder covers.
   */
  reminded: Defaulted<string>
  /**
   * True if the installation automatically gets all license units of its contract, even when the contract's quantities
   * change. See `contracts/whole-contract.ts`.
   */
  hasWholeContract: Defaulted<boolean>
  /** The last advice that was mailed about the vendor's key. */
  keyNotice: Defaulted<string>
  hardlock: ColumnType<Hardlock | null, string | null, string | null>
  clones: ColumnType<readonly Clone[], string | undefined, string>
  /** Days on which the desk allowed one more emergency key. */
  raised: ColumnType<readonly string[], string | undefined, string>
  /** Earlier ids of the installation. Their emergency keys count against its quota. */
  formerIds: ColumnType<readonly string[], string | undefined, string>
}

/** Why the last request of a cluster got no key. */
interface LastRefusal {
  readonly atMs: number
  readonly type: string
  readonly cluster: string
  /** For the type `serviceFault`: the last error, and the time of the first one. Only the desk sees them. */
  readonly fault?: { readonly error: string; readonly sinceMs: number }
}

/**
 * Why the units of a given-up id are free:
 * - `returned`: its cluster gave the id back, or had no units;
 * - `lost`: an administrator of the customer said that the cluster is gone;
 * - `confirmed`: the desk has confirmed the loss.
 */
export type Freed = '' | 'returned' | 'lost' | 'confirmed'

/** The facts about the cluster that an installation's id is bound to. */
export interface Binding {
  readonly clusterUuid: string
  readonly publicKey: string
  readonly cluster: string
  readonly members: readonly ActivationMember[]
  readonly version: string
  readonly boundMs: number
  /** The chain of the cluster's refreshes, by which a copy of the cluster is detected. */
  readonly chain: Chain
  /** True if people carried the cluster's last request, so that no daily refresh is expected. */
  readonly isCarried?: boolean
  /** The vendor's keys that the cluster accepts. */
  readonly trust?: Trust
  /** The time since which the cluster has requested authorizations without installing any. */
  readonly missedSinceMs?: number | undefined
  /** The units that the cluster has lent to its sites. */
  readonly lent?: readonly LentUnits[]
  /** Copies that an administrator has refused, by the hash of their last nonce. */
  readonly refused: readonly string[]
}

export interface ContractTerms {
  /** Days for which an authorization is valid after a refresh. */
  readonly validDays: number
  /** The days for which an authorization is valid if its request came as a file. */
  readonly offlineDays: number
  readonly toleranceDays?: number
  readonly features?: readonly string[]
  readonly namespaces?: readonly {
    readonly namespace: string
    readonly installation: 'production' | 'homologation' | 'development'
  }[]
  /** Set if the installation is a site, to which another cluster of the customer lends units. */
  readonly delegation?: Delegation
}

export interface EulaText {
  readonly language: string
  readonly text: string
  readonly mandatory: readonly string[]
  readonly optional: readonly { readonly id: string; readonly text: string }[]
}
