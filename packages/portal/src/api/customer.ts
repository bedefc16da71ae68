import type { CustomerRole, Language } from './person.ts'

/** The pages of a customer. All of them are about the company that was chosen. */

/** `shared`: one cluster for production and development. */
export type InstallationType = 'production' | 'homologation' | 'development' | 'shared'

/**
 * - `created`: waits for its activation, until `codeUntil`;
 * - `late`: no refresh for three days; `contingency`: 15 days before the end of its authorization;
 * - `duplicate`: two clusters use the id; an administrator chooses;
 * - `released`: it was moved, and the id is blocked permanently.
 */
export type InstallationState =
  'created' | 'active' | 'late' | 'contingency' | 'expired' | 'duplicate' | 'released' | 'revoked'

export interface Installation {
  readonly id: string
  readonly alias: string
  readonly type: InstallationType
  readonly state: InstallationState
  readonly contract: string
  readonly customer: string
  readonly customerName: string
  /** The last day of its contract. No authorization goes beyond it. */
  readonly contractUntil: string
  /** The time zone of its contract. */
  readonly utcOffsetMinutes: number
  /** Clones of its hardlock. */
  readonly clones: number
  /** Absent: it has not been activated. */
  readonly cluster?: string
  readonly version?: string
  readonly lastRefreshMs?: number
  /** What the last failed attempt was refused for. */
  readonly lastRefusal?: { readonly atMs: number; readonly type: string }
  /** The last valid day of the authorization that its cluster has. */
  readonly validUntil?: string
  readonly serial?: number
  /** Since then its cluster asks for authorizations and installs none. */
  readonly missedSinceMs?: number
  /** Units that are distributed to it, of all counted products. */
  readonly units: number
  /** The same by product: users, cores and connections do not add up. */
  readonly products: readonly { readonly product: number; readonly name: string; readonly units: number }[]
  readonly emergency: EmergencyQuota
  readonly revoked?: { readonly reason: string; readonly atMs: number }
  /** The two clusters that use the id. */
  readonly rivals?: readonly Rival[]
  /** The id was given up, and its cluster still has units. */
  readonly held?: HeldUnits
  /** When its cluster asked for more, though the id was given up: it is not gone. */
  readonly heardMs?: number
  /** What sites of its cluster had from it at the last refresh. */
  readonly lent?: readonly {
    readonly site: string
    readonly product: number
    readonly name: string
    readonly units: number
  }[]
}

/** Units that nobody else gets before the last day of an authorization. */
export interface HeldUnits {
  readonly units: number
  readonly until: string
}

/** What happens to the units if the id is given up without its cluster. */
export interface Loss {
  /** How many more times in these twelve months they are free at once. */
  readonly left: number
  /** What the cluster has now; absent: nothing, so this does not count. */
  readonly held?: HeldUnits
}

/** A cluster that is not known to accept the vendor's newest key. */
export interface LackingCluster {
  readonly installation: string
  readonly alias: string
  readonly customer: string
  readonly customerName: string
  /** The keys that it accepts; empty: not known. */
  readonly keyIds: readonly string[]
  /** It accepts no key of the signing process. */
  readonly isCutOff: boolean
  readonly remedy: KeyRemedy
}

/**
 * What a cluster needs to get the vendor's newest key:
 * - `none`: it follows the successions in its next key;
 * - `configure`: no succession leads there from its keys.
 */
export type KeyRemedy = 'none' | 'configure'

export interface Rival {
  /** What `resolveDuplicate` wants. */
  readonly rival: string
  /** Its name and the addresses of its members. */
  readonly cluster: string
  /** `tranca key show` and the monitor of this cluster show the same. */
  readonly mark: string
  /** Its last attempt. */
  readonly lastContactMs: number
}

export interface EmergencyQuota {
  readonly used: number
  readonly left: number
  /** The first day on which one more is free, if none is left. */
  readonly next?: string
}

/** Shown once: the code is not stored. */
export interface NewInstallation {
  readonly id: string
  readonly code: string
  readonly codeUntilMs: number
  /** The line for the cluster: `tranca activate TR-...`. */
  readonly command: string
  /** Units that are distributed to it, of all counted products. */
  readonly units: number
}

/** One column of the grid: units of one kind in one installation. */
export interface ShareColumn {
  readonly installation: string
  readonly alias: string
  readonly use: 'production' | 'development'
  readonly state: InstallationState
}

export interface LicenseRow {
  readonly product: number
  readonly name: string
  readonly nature: 'concurrent' | 'onDemand' | 'processing' | 'enabling' | 'named'
  readonly contracted: number
  /** The share of each column. */
  readonly units: readonly number[]
  /** What the cluster of each column has now; null: it has no valid authorization. */
  readonly installed: readonly (number | null)[]
  /** For each column that gets less than its share at its next refresh: what it gets, and who holds the rest. */
  readonly waiting: readonly (Waiting | null)[]
  /** So many were distributed before the contract became smaller. The shares have shrunk in proportion. */
  readonly reducedFrom?: number
  /** Units that a cluster has by an older authorization, for each column: they are bound until it refreshes, or until the day. */
  readonly bound: readonly ({ readonly units: number; readonly until: string } | null)[]
  readonly distributed: number
  readonly free: number
  /** Homologation gets as many as production, without being counted. */
  readonly homologation: number
}

export interface Waiting {
  readonly units: number
  /** Each of them frees its units with its next refresh, or after the day. */
  readonly holders: readonly { readonly alias: string; readonly until: string }[]
}

/** A share that another version of the contract changes. */
export interface ShareChange {
  readonly installation: string
  readonly alias: string
  readonly product: number
  readonly name: string
  readonly from: number
  readonly to: number
}

/** The units of one product in a contract that are not distributed to any installation. */
export interface Undistributed {
  readonly product: number
  readonly name: string
  readonly units: number
}

export interface ContractChoice {
  readonly contract: string
  readonly company: string
  readonly modality: 'current' | 'legacy'
  readonly validUntil: string
}

export interface Licenses {
  readonly contracts: readonly ContractChoice[]
  readonly contract: ContractChoice
  /** Goes back with `distribute`. */
  readonly version: number
  readonly columns: readonly ShareColumn[]
  readonly rows: readonly LicenseRow[]
  /** Installations of type homologation. They have no column: each gets `homologation` of each row. */
  readonly homologations: readonly { readonly installation: string; readonly alias: string }[]
  /** Installations that were given up, and whose clusters still have units. */
  readonly gone: readonly (HeldUnits & { readonly installation: string; readonly alias: string })[]
  readonly mayDistribute: boolean
  /** The installation that gets all units of the contract, also after the contract changes. Absent if there is none. */
  readonly wholeContract?: { readonly installation: string; readonly alias: string }
  /** The installations that `distribute` accepts as `wholeContractTo`. Absent: none. */
  readonly wholeContractFor?: readonly { readonly installation: string; readonly alias: string }[]
  /** Units for a time that has not ended. They are not in the rows. Absent: none. */
  readonly extraUnits?: readonly {
    readonly product: number
    readonly name: string
    readonly quantity: number
    readonly validFrom: string
    readonly validUntil: string
  }[]
}

export interface Eula {
  readonly id: string
  readonly version: string
  readonly text: string
  readonly mandatory: readonly string[]
  readonly optional: readonly { readonly id: string; readonly text: string }[]
  readonly fromMs: number
}

export interface EulaState {
  readonly eula?: Eula
  /** Of the customer's answer. Goes back with `acceptEula` and `declineEula`. */
  readonly version?: string
  readonly acceptance?: {
    readonly by: string
    readonly atMs: number
    readonly choices: Readonly<Record<string, boolean>>
    /** Size of the company, if the customer has agreed to tell it. */
    readonly employees?: number
  }
  readonly mayAccept: boolean
  /** Who can accept. */
  readonly administrators: readonly string[]
  /** Until then, refreshes go on without acceptance. */
  readonly graceUntilMs?: number
}

export interface PortalPerson {
  readonly email: string
  readonly name: string
  readonly role: CustomerRole
  readonly state: 'invited' | 'active'
  readonly lastSignInMs?: number
  readonly secondFactor: boolean
  /** Tells this second factor from a later one. `resetSecondFactor` names it as `seen`. */
  readonly factor?: string
}

export interface UsageRow {
  readonly day: string
  readonly product: number
  readonly name: string
  readonly contracted: number
  /** Average of the day, in units, with two decimals. */
  readonly average: number
  readonly peak: number
  readonly checkouts: number
  readonly denied: number
  /** The units that refused users and machines lacked. */
  readonly lacking: number
  /** Of the installation; `homologation` also for such sessions in another one. No contract counts these rows. */
  readonly type: InstallationType
  /** Refusals by cause. */
  readonly causes: Readonly<Record<string, number>>
  /** Use by feature, if the cluster has sent it. */
  readonly features?: Readonly<
    Record<
      string,
      { readonly unitMs: number; readonly checkouts: number; readonly peak: number; readonly denied: number }
    >
  >
  readonly installation: string
}

/** An hour of the week with refusals in more than one week. */
export interface Shortage {
  /** 0 Sunday. */
  readonly weekday: number
  /** The hour's begin, at the place of the contract; absent: the cluster has sent only days. */
  readonly hour?: number
  /** The most refusals in such an hour. */
  readonly units: number
  /** The first day. */
  readonly since: string
}

/** What a product would need, from its use in the installations that the contract counts. */
export interface Demand {
  readonly product: number
  readonly name: string
  readonly contracted: number
  readonly peak: number
  readonly denied: number
  /** Refusals by cause. */
  readonly causes: Readonly<Record<string, number>>
  /** Units with which 99 % of the hours with use would have had no refusal. */
  readonly neededFor99: number
  /** How many hours needed so many units, the fewest units first. */
  readonly needs: readonly { readonly units: number; readonly hours: number }[]
  /** When units are short again and again. */
  readonly shortage?: Shortage
  /** Its use in homologation, which is no demand; absent: none. */
  readonly homologation?: { readonly peak: number; readonly denied: number }
  /** Each day with use, the earliest first. `denied`: the units that were lacking. */
  readonly days: readonly { readonly day: string; readonly peak: number; readonly denied: number }[]
  /** The day on which the peak passes the contract if its growth goes on; absent: not within a year. */
  readonly fullOn?: string
  /** The same use by feature, the most used first; empty if no cluster has sent it. */
  readonly features?: readonly {
    readonly feature: string
    readonly name: string
    readonly unitHours: number
    readonly checkouts: number
    readonly peak: number
    readonly denied: number
  }[]
  /** Units of the contract that were idle and would serve those who lacked one. Absent: none. */
  readonly idle?: readonly { readonly product: number; readonly name: string; readonly units: number }[]
}

export interface EmergencyEntry {
  readonly installation: string
  readonly day: string
  readonly number: number
  readonly by: string
  readonly reason: string
  readonly byPhone: boolean
}

export interface KeyDownload {
  readonly fileName: string
  /** The key file, to be saved as it is. */
  readonly text: string
  readonly day?: string
  readonly number?: number
  readonly validUntil?: string
  /** Products of which it gets less than its share now. */
  readonly waiting?: readonly number[]
  /** The order has this later `validFrom`, but its terms and this key apply from today. */
  readonly orderedFrom?: string
}

export interface OwnRequest {
  readonly id: number
  readonly kind: 'units' | 'contact' | 'clone'
  readonly text: string
  readonly by: string
  readonly atMs: number
  readonly state: 'open' | 'done' | 'refused'
  readonly answer?: string
  /** On the last one of a list that is cut: how many earlier ones there are. */
  readonly earlier?: number
}

export interface History {
  /** On the last one of a list that is cut: how many earlier ones there are. */
  readonly earlier?: number
  readonly atMs: number
  readonly by: string
  readonly action: string
  /** The installation, contract or person that it is about. */
  readonly target?: string
  readonly detail: Readonly<Record<string, unknown>>
}

type Nothing = Record<never, string>

/** An installation, and the `revision` of the read that showed it. */
type SeenInstallation = { readonly installation: string; readonly seen?: string }

export interface CustomerReads {
  readonly eula: { readonly question: { readonly language?: Language }; readonly answer: EulaState }
  /** Without `contract`: the first one of the company. */
  readonly licenses: { readonly question: { readonly contract?: string }; readonly answer: Licenses }
  readonly installations: {
    readonly question: Nothing
    readonly answer: { readonly installations: readonly Installation[] }
  }
  readonly installation: {
    readonly question: { readonly installation: string }
    readonly answer: Installation & {
      /** An action on the installation names it as `seen`. */
      readonly revision: string
      readonly history: readonly History[]
      readonly loss: Loss
      /** For how many days the vendor has its usage. `deleteUsage` names this number as `seen`. */
      readonly usageDays: number
    }
  }
  readonly people: {
    readonly question: Nothing
    readonly answer: { readonly people: readonly PortalPerson[] }
  }
  readonly demand: {
    readonly question: { readonly days?: string }
    readonly answer: { readonly products: readonly Demand[] }
  }
  readonly emergencies: {
    readonly question: Nothing
    readonly answer: {
      readonly installations: readonly Installation[]
      readonly issued: readonly EmergencyEntry[]
      /** Whom to call when none is left. */
      readonly phone: string
    }
  }
  readonly requests: {
    readonly question: Nothing
    readonly answer: { readonly salesman: string; readonly requests: readonly OwnRequest[] }
  }
  /** The last authorization, for a cluster without network. */
  readonly authorization: {
    readonly question: { readonly installation: string }
    readonly answer: KeyDownload
  }
  /** The term of responsibility for a clone of the hardlock, to be signed and uploaded with `sendTerm`. */
  readonly term: {
    readonly question: { readonly installation: string; readonly serial: string; readonly use: string }
    readonly answer: { readonly reference: string; readonly text: string }
  }
}

export interface CustomerActions {
  /** `choices`: the optional lines by id. `language`: as in the read `eula` that showed the text; the copy has that text. */
  readonly acceptEula: {
    readonly question: {
      readonly eula: string
      readonly choices: Readonly<Record<string, boolean>>
      readonly employees?: number
      readonly version?: string
      readonly language?: Language
    }
    readonly answer: EulaState
  }
  readonly declineEula: {
    readonly question: { readonly eula: string; readonly version?: string; readonly language?: Language }
    readonly answer: EulaState
  }
  /** Only the cells that change. `preview` answers the same and changes nothing. */
  readonly distribute: {
    readonly question: {
      readonly contract: string
      readonly version: number
      readonly preview?: boolean
      /**
       * The installation that is to get all units of the contract, also after the contract changes, until somebody
       * distributes units by hand.
       */
      readonly wholeContractTo?: string
      readonly cells: readonly {
        readonly installation: string
        readonly use: 'production' | 'development'
        readonly product: number
        readonly units: number
      }[]
    }
    readonly answer: Licenses
  }
  readonly createInstallation: {
    readonly question: {
      readonly contract: string
      readonly alias: string
      readonly type: InstallationType
      /** True if the new installation gets all units that are undistributed now, and none that are bought later. */
      readonly takesFreeUnits?: boolean
      /**
       * True if the new installation gets all of the contract's undistributed license units. If no other installation
       * has units, the new one also gets units that are bought later, until somebody distributes units by hand.
       */
      readonly takesWholeContract?: boolean
    }
    readonly answer: NewInstallation
  }
  /** A new one-time code for an id that was not activated yet. */
  readonly newCode: { readonly question: SeenInstallation; readonly answer: NewInstallation }
  readonly renameInstallation: {
    readonly question: { readonly installation: string; readonly alias: string; readonly seen?: string }
    readonly answer: Installation
  }
  /** Blocks the id permanently, and makes a new one with the same units: see `Loss`. */
  readonly moveInstallation: {
    readonly question: SeenInstallation
    readonly answer: NewInstallation
  }
  /** Gives the units of an installation back, see `Loss`; its id is blocked permanently. */
  readonly releaseInstallation: {
    readonly question: SeenInstallation
    readonly answer: Installation
  }
  /** The other cluster is refused from now on. */
  readonly resolveDuplicate: {
    readonly question: SeenInstallation & { readonly keep: string }
    readonly answer: Installation
  }
  readonly emergency: {
    readonly question: { readonly installation: string; readonly reason: string }
    readonly answer: KeyDownload & { readonly quota: EmergencyQuota }
  }
  /**
   * For a cluster without network: the text of the file that `tranca request` wrote, or the installation and the code that it
   * showed, if no file may leave the place. A QR code opens `/portal/offline#ID/CODE`. The answer is a file for
   * `tranca key install`.
   */
  readonly offlineRequest: {
    readonly question: { readonly request: string } | { readonly installation: string; readonly code: string }
    readonly answer: KeyDownload
  }
  /** Removes the usage that the vendor has of an installation. */
  readonly deleteUsage: {
    readonly question: { readonly installation: string; readonly seen?: number }
    readonly answer: undefined
  }
  readonly invite: {
    readonly question: {
      readonly email: string
      readonly name: string
      readonly role: CustomerRole
      readonly seen?: CustomerRole | 'none'
    }
    readonly answer: PortalPerson
  }
  readonly changeRole: {
    readonly question: {
      readonly email: string
      readonly role: CustomerRole
      readonly seen?: CustomerRole | 'none'
    }
    readonly answer: PortalPerson
  }
  readonly removePerson: {
    readonly question: { readonly email: string; readonly seen?: CustomerRole }
    readonly answer: undefined
  }
  readonly sendRequest: {
    readonly question: { readonly kind: 'units' | 'contact'; readonly text: string }
    readonly answer: OwnRequest
  }
  /** The signed term, as a file in base64. */
  readonly sendTerm: {
    readonly question: {
      readonly reference: string
      readonly signedBy: string
      readonly document: string
      readonly fileName: string
      readonly file: string
    }
    readonly answer: OwnRequest
  }
}

export interface CustomerLists {
  /** Filters `product`, `installation`, `day`. The query `days` is 30, 90 (default) or 365. */
  readonly usage: UsageRow
  /** The products of the read `demand`, with the same query `days`. */
  readonly demand: Demand
}
