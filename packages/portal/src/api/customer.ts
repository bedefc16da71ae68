import type { CustomerRole, Language } from './person.ts'

/** The API of a customer's pages. Every request is about the company that the person has chosen. */

/** The type of an installation. `shared` is one cluster for both production and development. */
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
  /** The count of clones of the installation's hardlock. */
  readonly clones: number
  /** The name of the installation's cluster. Absent until it is activated. */
  readonly cluster?: string
  readonly version?: string
  readonly lastRefreshMs?: number
  /** The time and the cause of the last refusal of a request from its cluster. */
  readonly lastRefusal?: { readonly atMs: number; readonly type: string }
  /** The last valid day of the authorization that its cluster has. */
  readonly validUntil?: string
  readonly serial?: number
  /** The time since which its cluster has requested authorizations without installing any. */
  readonly missedSinceMs?: number
  /** Units that are distributed to it, of all counted products. */
  readonly units: number
  /** The distributed units by product, because users, cores and connections cannot be added up. */
  readonly products: readonly { readonly product: number; readonly name: string; readonly units: number }[]
  readonly emergency: EmergencyQuota
  readonly revoked?: { readonly reason: string; readonly atMs: number }
  /** The two clusters that use the id. */
  readonly rivals?: readonly Rival[]
  /** The units that its cluster still has, although the installation's id was given up. */
  readonly held?: HeldUnits
  /** When its cluster last requested an authorization after the id was given up, which shows that it still runs. */
  readonly heardMs?: number
  /** The units that its cluster had lent to sites at the last refresh. */
  readonly lent?: readonly {
    readonly site: string
    readonly product: number
    readonly name: string
    readonly units: number
  }[]
}

/** Units that a given-up installation still holds. Nobody else gets them until its authorization has ended. */
export interface HeldUnits {
  readonly units: number
  readonly until: string
}

/** What happens to an installation's units if the customer gives up its id without the cluster's confirmation. */
export interface Loss {
  /** How many more times in these twelve months the units of a lost cluster become free at once. */
  readonly left: number
  /** The units that the cluster has now. If it has none, this field is absent and the loss does not count. */
  readonly held?: HeldUnits
}

/** A cluster that is not known to accept the vendor's newest key. */
export interface LackingCluster {
  readonly installation: string
  readonly alias: string
  readonly customer: string
  readonly customerName: string
  /** The ids of the vendor's keys that the cluster accepts, or empty if they are not known. */
  readonly keyIds: readonly string[]
  /** True if the cluster accepts none of the signing process's keys. */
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
  /** The value that chooses this cluster in `resolveDuplicate`. */
  readonly rival: string
  /** The cluster's name and the addresses of its members. */
  readonly cluster: string
  /** A mark that identifies the cluster. `tranca key show` and its monitor show the same one. */
  readonly mark: string
  /** The time of the cluster's last request. */
  readonly lastContactMs: number
}

export interface EmergencyQuota {
  readonly used: number
  readonly left: number
  /** If no emergency key is left, the first day on which one is available again. */
  readonly next?: string
}

/** A new installation with its one-time code. The code is shown only once, because it is not stored. */
export interface NewInstallation {
  readonly id: string
  readonly code: string
  readonly codeUntilMs: number
  /** The command that activates the cluster: `tranca activate TR-...`. */
  readonly command: string
  /** Units that are distributed to it, of all counted products. */
  readonly units: number
}

/** One column of the grid of licenses: the production or development units of one installation. */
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
  /** The units that were distributed before the contract became smaller. The shares have shrunk in proportion. */
  readonly reducedFrom?: number
  /**
   * For each column, the units that its cluster still holds by an older authorization. They stay bound until it
   * refreshes, or through the day `until`.
   */
  readonly bound: readonly ({ readonly units: number; readonly until: string } | null)[]
  readonly distributed: number
  readonly free: number
  /**
   * The units of each homologation installation. They equal those of production, and do not count against the contract.
   */
  readonly homologation: number
}

export interface Waiting {
  readonly units: number
  /** The installations that hold the missing units. Each frees them with its next refresh, or after the day `until`. */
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
  /** The version of the contract, which the action `distribute` sends back. */
  readonly version: number
  readonly columns: readonly ShareColumn[]
  readonly rows: readonly LicenseRow[]
  /** The homologation installations. They have no column, because each gets the `homologation` units of every row. */
  readonly homologations: readonly { readonly installation: string; readonly alias: string }[]
  /** Installations that were given up, and whose clusters still have units. */
  readonly gone: readonly (HeldUnits & { readonly installation: string; readonly alias: string })[]
  readonly mayDistribute: boolean
  /** The installation that gets all units of the contract, also after the contract changes. Absent if there is none. */
  readonly wholeContract?: { readonly installation: string; readonly alias: string }
  /** The installations that `distribute` accepts as `wholeContractTo`. Absent: none. */
  readonly wholeContractFor?: readonly { readonly installation: string; readonly alias: string }[]
  /** The extra units whose period has not ended. The rows do not include them. Absent if there are none. */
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
  /** The version of the customer's answer, which `acceptEula` and `declineEula` send back. */
  readonly version?: string
  readonly acceptance?: {
    readonly by: string
    readonly atMs: number
    readonly choices: Readonly<Record<string, boolean>>
    /** Size of the company, if the customer has agreed to tell it. */
    readonly employees?: number
  }
  readonly mayAccept: boolean
  /** The administrators who can accept the terms of use. */
  readonly administrators: readonly string[]
  /** The time until which clusters can refresh although the terms are not accepted. */
  readonly graceUntilMs?: number
}

export interface PortalPerson {
  readonly email: string
  readonly name: string
  readonly role: CustomerRole
  readonly state: 'invited' | 'active'
  readonly lastSignInMs?: number
  readonly secondFactor: boolean
  /**
   * An id that distinguishes the person's second factor from a later one. `resetSecondFactor` sends it back as `seen`.
   */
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
  /**
   * The installation's type, or `homologation` for homologation sessions in another installation. No contract counts
   * homologation.
   */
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
  /** The day of the week, from 0 for Sunday. */
  readonly weekday: number
  /** The start of the hour in the contract's time zone. Absent if the cluster has reported only whole days. */
  readonly hour?: number
  /** The most refusals in such an hour. */
  readonly units: number
  /** The first day on which this hour had refusals. */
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
  /** For each number of units, how many hours needed that number. The fewest units come first. */
  readonly needs: readonly { readonly units: number; readonly hours: number }[]
  /** The hour of the week in which units are repeatedly short. */
  readonly shortage?: Shortage
  /** The product's use in homologation, which does not count as demand. Absent if there was none. */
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
  /** The products of which the key has fewer units than the installation's share. */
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
  /** On the last entry of a shortened list, the count of earlier entries that were left out. */
  readonly earlier?: number
}

export interface History {
  /** On the last entry of a shortened list, the count of earlier entries that were left out. */
  readonly earlier?: number
  readonly atMs: number
  readonly by: string
  readonly action: string
  /** The installation, contract or person that the action was about. */
  readonly target?: string
  readonly detail: Readonly<Record<string, unknown>>
}

type Nothing = Record<never, string>

/** An installation, and the `revision` of the read that showed it. */
type SeenInstallation = { readonly installation: string; readonly seen?: string }

export interface CustomerReads {
  readonly eula: { readonly question: { readonly language?: Language }; readonly answer: EulaState }
  /** The distribution of one contract's units. Without `contract`, the company's first contract is read. */
  readonly licenses: { readonly question: { readonly contract?: string }; readonly answer: Licenses }
  readonly installations: {
    readonly question: Nothing
    readonly answer: { readonly installations: readonly Installation[] }
  }
  readonly installation: {
    readonly question: { readonly installation: string }
    readonly answer: Installation & {
      /** The revision of the installation, which an action on it sends back as `seen`. */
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
      /** The telephone number to call when no emergency key is left. */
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
  /**
   * Accepts the terms of use. `choices` has the optional lines by id. `language` is that of the text that was shown,
   * and the person gets a copy of that text.
   */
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
  /**
   * Sets the shares of the named cells, and keeps all others. With `preview`, it gives the same answer and changes
   * nothing.
   */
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
  /** Chooses one of two clusters that use the same id. The other one is refused from now on. */
  readonly resolveDuplicate: {
    readonly question: SeenInstallation & { readonly keep: string }
    readonly answer: Installation
  }
  readonly emergency: {
    readonly question: { readonly installation: string; readonly reason: string }
    readonly answer: KeyDownload & { readonly quota: EmergencyQuota }
  }
  /**
   * Renews a cluster without network, and returns a file for `tranca key install`. The question has the text of the
   * file that `tranca request` wrote. If no file may leave the site, it has the installation and the code that the
   * command showed. A QR code opens `/portal/offline#ID/CODE`.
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
  /** Uploads a signed term of responsibility, as a file in base64. */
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
  /** The daily use, with the filters `product`, `installation` and `day`. The query `days` is 30, 90 (default) or 365. */
  readonly usage: UsageRow
  /** The products of the read `demand`, with the same query `days`. */
  readonly demand: Demand
}
