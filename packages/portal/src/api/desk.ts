import type {
  ContractChoice,
  Demand,
  EmergencyEntry,
  EmergencyQuota,
  History,
  Installation,
  InstallationState,
  KeyDownload,
  LackingCluster,
  LicenseRow,
  Licenses,
  PortalPerson,
  ShareChange,
  Undistributed,
} from './customer.ts'
import type { DeskRole } from './person.ts'

/** The pages of the vendor's desk. */

export interface CustomerRow {
  readonly id: string
  readonly name: string
  readonly taxIds: readonly string[]
  readonly salesman: string
  readonly contracts: number
  readonly installations: number
  /** The worst state of the customer's installations. Absent if it has none. */
  readonly worst?: InstallationState
  readonly eula: 'accepted' | 'pending' | 'none'
}

export interface ContractItem {
  readonly id: number
  readonly quantity?: number
  readonly overdraft?: number
  /** Extra units for limited periods. An import without this field keeps the stored ones. */
  readonly extraUnits?: readonly {
    readonly quantity: number
    readonly validFrom: string
    readonly validUntil: string
  }[]
}

export interface DeskContract extends ContractChoice {
  readonly customer: string
  readonly customerName: string
  /** The products of the contract. Only an order can set their `limitPerHost` and `capacity`. */
  readonly products: readonly (ContractItem & {
    readonly limitPerHost?: number
    readonly capacity?: Readonly<Record<string, number>>
  })[]
  /** The contracted units of all counted products together. */
  readonly contracted: number
  readonly distributed: number
  /** Products with more units distributed than contracted: the contract became smaller. */
  readonly over: readonly number[]
}

export interface DeskInstallation extends Installation {
  readonly customer: string
  readonly customerName: string
  /** The count of clones of the installation's hardlock. */
  readonly clones: number
  /** Largest part of a contracted product in use within 7 days, in percent. */
  readonly peakPercent?: number
}

export interface SplitKey extends KeyDownload {
  readonly installation: string
  /** Products of which it gets less than its share now, because another installation may still use the units. */
  readonly waiting: readonly number[]
}

export type CaseKind =
  | 'refreshFailed'
  | 'duplicate'
  | 'stillRunning'
  | 'heldUnits'
  | 'restored'
  | 'refusedActivation'
  | 'notInstalled'
  | 'contractEnding'
  | 'expiring'
  | 'noContact'
  | 'emergency'
  | 'peak'
  | 'mailFailed'
  | 'request'

/** Something that somebody at the desk should look at. */
export interface Case {
  readonly id: string
  readonly kind: CaseKind
  readonly customer: string
  readonly customerName: string
  readonly installation?: string
  readonly alias?: string
  /** The values for the sentence that describes the case. `desk/cases.ts` lists them for each kind. */
  readonly facts: Readonly<Record<string, string | number>>
  readonly sinceMs: number
  /** The person who works on the case. */
  readonly with?: string
  /** The revision of the case, which `closeCase` sends back as `seen`. */
  readonly revision: string
}

export interface HardlockRow {
  readonly installation: string
  readonly customerName: string
  readonly serial: string
  readonly kind: 'dongle' | 'tpm' | 'soft'
  readonly role: 'original' | 'clone' | 'spare'
  readonly term?: string
  readonly state: 'valid' | 'struck'
}

export interface MailRow {
  readonly id: number
  readonly to: string
  readonly template: string
  /** The state of the e-mail. `outdated` means that it was no longer due when a mail server could take it. */
  readonly state: 'waiting' | 'sent' | 'failed' | 'outdated'
  readonly tries: number
  readonly error?: string
  /**
   * True if the vendor's staff may get the link for choosing a password from this e-mail, with `passOnLink`. Absent if
   * the e-mail has no such link, or if the mail server delivers the e-mail.
   */
  readonly canPassOn?: boolean
  readonly atMs: number
}

export interface AuditRow {
  readonly seq: number
  readonly atMs: number
  readonly by: string
  readonly action: string
  readonly customer: string
  readonly target: string
  readonly detail: string
}

export interface CustomerCase extends CustomerRow {
  /** The revision of the customer, which `mergeCustomers` sends back. */
  readonly revision: string
  readonly companies: readonly { readonly taxId: string; readonly name: string }[]
  /** The size of the company, if the customer has agreed to tell it. */
  readonly employees?: number
  readonly contractList: readonly DeskContract[]
  readonly installationList: readonly Installation[]
  readonly people: readonly PortalPerson[]
  readonly history: readonly History[]
}

/** A contract with the distribution of its units. */
export interface ContractDetails extends DeskContract {
  /** The version of the contract, which `importContracts` sends back when it imports only this contract. */
  readonly version: string
  readonly taxId: string
  readonly salesman: string
  readonly licenses: Licenses
  readonly history: readonly History[]
}

export interface CatalogEntry {
  readonly id: number
  readonly name: string
  readonly nature: LicenseRow['nature']
}

/** One difference between the register and an import. */
export interface ContractChange {
  readonly contract: string
  readonly kind: 'new' | 'changed' | 'same'
  readonly changes: readonly { readonly field: string; readonly from?: string; readonly to?: string }[]
  /** Products of which more is distributed than the new contract has. */
  readonly over: readonly number[]
  /** The installations that would get other units; absent: none. */
  readonly shares?: readonly ShareChange[]
  /**
   * The units that would not be distributed to any installation after the change. Absent if there are none, or if
   * nothing changes.
   */
  readonly undistributed?: readonly Undistributed[]
}

/** The contract as an ERP exports it: see docs/vendor-service.md. */
export interface ImportedContract {
  readonly contract: string
  /** Without a name, a known customer or company keeps its name. */
  readonly customer: { readonly id: string; readonly name?: string }
  readonly company: { readonly taxId: string; readonly name?: string }
  readonly modality?: 'current' | 'legacy'
  readonly validUntil: string
  readonly utcOffsetMinutes?: number
  readonly salesman?: string
  readonly products: readonly ContractItem[]
}

export interface CatalogState {
  readonly name: string
  readonly version: number
  readonly publishedMs: number
  readonly by: string
  readonly products: number
  readonly features: number
}

/**
 * A contract that would get no keys under a new catalog:
 * - `removed`: the catalog lacks its product;
 * - `nature`: the product's new nature does not fit the contract's quantity or limits;
 * - `size`: the key would be too large for a cluster.
 */
export interface StoppedContract {
  readonly contract: string
  readonly cause: 'removed' | 'nature' | 'size'
  readonly product?: number
}

export interface DeskEula {
  readonly id: string
  readonly version: string
  readonly language: string
  readonly fromMs: number
  readonly accepted: number
  readonly customers: number
}

export interface SigningKey {
  /** The id of the earlier key that has signed this one as its successor. */
  readonly succeeds?: string
  readonly keyId: string
  readonly sinceMs: number
  /**
   * The key's role. An `earlier` key signs for clusters that lack the newest. `unknown` means that the signing process
   * does not answer.
   */
  readonly state: 'signs' | 'earlier' | 'retired' | 'unknown'
  readonly publicKey: string
}

type Nothing = Record<never, string>

export interface DeskReads {
  /** What a customer used in 90 days, and what they would need: for the talk about the contract. */
  readonly customerDemand: {
    readonly question: { readonly customer: string }
    readonly answer: { readonly products: readonly Demand[] }
  }
  readonly customer: { readonly question: { readonly customer: string }; readonly answer: CustomerCase }
  readonly contract: { readonly question: { readonly contract: string }; readonly answer: ContractDetails }
  /** The products of the catalog in force. */
  readonly products: {
    readonly question: Nothing
    readonly answer: { readonly products: readonly CatalogEntry[] }
  }
  /** The signed term that a customer sent, with its file in base64. `request` is the number of the request. */
  readonly signedTerm: {
    readonly question: { readonly request: string }
    readonly answer: {
      readonly installation: string
      readonly reference: string
      readonly signedBy: string
      readonly document: string
      readonly fileName: string
      readonly file: string
    }
  }
  readonly deskInstallation: {
    readonly question: { readonly installation: string }
    readonly answer: DeskInstallation & {
      /** The revision of the installation, which a supervisor's action sends back as `seen`. */
      readonly revision: string
      readonly history: readonly History[]
    }
  }
  readonly catalog: {
    readonly question: Nothing
    readonly answer: {
      readonly current?: CatalogState
      readonly earlier: readonly CatalogState[]
      readonly text: string
    }
  }
  readonly eulas: {
    readonly question: Nothing
    readonly answer: {
      readonly eulas: readonly DeskEula[]
      readonly customers: number
      readonly pending: readonly CustomerRow[]
    }
  }
  readonly keys: {
    readonly question: Nothing
    readonly answer: {
      readonly keys: readonly SigningKey[]
      readonly isUp: boolean
      /** The first 1,000 clusters that lack the newest key, the most urgent first. */
      readonly lacking: readonly LackingCluster[]
      readonly lackingCount: number
      /** The count of the lacking clusters that will follow to the newest key by themselves. */
      readonly followingCount: number
    }
  }
  readonly desk: {
    readonly question: Nothing
    readonly answer: {
      readonly people: readonly {
        readonly email: string
        readonly name: string
        readonly role: DeskRole
        /** True until the person has chosen a password. */
        readonly isInvited?: boolean
        /** An id that distinguishes the person's second factor from a later one. Absent if the person has none. */
        readonly factor?: string
      }[]
    }
  }
  /** Whether no line of the audit was changed or taken out. */
  readonly auditCheck: {
    readonly question: Nothing
    readonly answer: { readonly isWhole: boolean; readonly lines: number; readonly brokenAt?: number }
  }
}

export interface DeskActions {
  readonly createCustomer: {
    readonly question: {
      readonly id: string
      readonly name: string
      readonly salesman?: string
      readonly companies: readonly { readonly taxId: string; readonly name: string }[]
    }
    readonly answer: CustomerRow
  }
  /** Moves everything of the customer `from` to the customer `into`. `seen` has the `revision` of both. */
  readonly mergeCustomers: {
    readonly question: {
      readonly from: string
      readonly into: string
      readonly seen?: { readonly from: string; readonly into: string }
    }
    readonly answer: CustomerRow
  }
  /** Names a customer's administrator on a request by telephone. `proof` says how the caller was identified. */
  readonly setFirstAdministrator: {
    readonly question: {
      readonly customer: string
      readonly email: string
      readonly name: string
      readonly proof: string
    }
    readonly answer: PortalPerson
  }
  /**
   * Removes a person who has left a customer. Only a program can remove the last administrator. `proof` says who asked.
   */
  readonly removeCustomerPerson: {
    readonly question: {
      readonly customer: string
      readonly email: string
      readonly proof: string
      readonly seen?: string
    }
    readonly answer: undefined
  }
  readonly importContracts: {
    readonly question: {
      readonly contracts: readonly ImportedContract[]
      readonly preview?: boolean
      /** If true, a product without `overdraft` keeps the stored one. */
      readonly keepOverdraft?: boolean
      /** The version from the preview of the same contracts, or from the read `contract`. */
      readonly version?: string
    }
    readonly answer: {
      readonly changes: readonly ContractChange[]
      /** The version of the contracts before these changes. */
      readonly version: string
    }
  }
  readonly revoke: {
    readonly question: { readonly installation: string; readonly reason: string; readonly seen?: string }
    readonly answer: DeskInstallation
  }
  readonly liftRevocation: {
    readonly question: { readonly installation: string; readonly reason: string; readonly seen?: string }
    readonly answer: DeskInstallation
  }
  /** The first key of an installation with a hardlock, or one for a new contract: the order of `tranca-vendor issue`. */
  readonly issueOrder: { readonly question: { readonly order: object }; readonly answer: KeyDownload }
  /** Keys for several installations with hardlocks that share one contract: order and plan of `tranca-vendor split`. */
  readonly splitOrder: {
    readonly question: { readonly order: object; readonly plan: object }
    readonly answer: { readonly keys: readonly SplitKey[] }
  }
  /** The next key of an installation with a hardlock: four months more, or until the day, within the contract. */
  readonly renew: {
    readonly question: {
      readonly installation: string
      readonly months?: number
      readonly validUntil?: string
    }
    readonly answer: KeyDownload
  }
  /** An authorization until this day, for a cluster that cannot refresh. Supervisors only. */
  readonly extend: {
    readonly question: {
      readonly installation: string
      readonly validUntil: string
      readonly reason: string
      readonly seen?: string
    }
    readonly answer: KeyDownload
  }
  /** Confirms that the cluster of a given-up id is gone, which frees its units. Supervisors only. */
  readonly confirmLoss: {
    readonly question: { readonly installation: string; readonly reason: string; readonly seen?: string }
    readonly answer: DeskInstallation
  }
  /** Lets any cluster activate the id again, and returns the new one-time code. */
  readonly unblock: {
    readonly question: { readonly installation: string; readonly reason: string; readonly seen?: string }
    readonly answer: { readonly code: string; readonly codeUntilMs: number }
  }
  readonly emergencyByPhone: {
    readonly question: {
      readonly installation: string
      readonly caller: string
      readonly proof: string
      readonly reason: string
    }
    readonly answer: KeyDownload & { readonly quota: EmergencyQuota }
  }
  /** Allows an installation one more emergency key in these three months. Supervisors only. */
  readonly raiseEmergency: {
    readonly question: { readonly installation: string; readonly reason: string; readonly seen?: string }
    readonly answer: DeskInstallation
  }
  /** Assigns a case to the caller. `seen` is the address of the person who has it now, or `none`. */
  readonly takeCase: {
    readonly question: { readonly id: string; readonly seen?: string }
    readonly answer: undefined
  }
  readonly closeCase: {
    readonly question: { readonly id: string; readonly answer: string; readonly seen?: string }
    readonly answer: undefined
  }
  /**
   * Publishes a catalog. One that would stop the refreshes of contracts is refused as `invalid`, with their `count` and
   * the first 100 `contracts`.
   */
  readonly publishCatalog: {
    /** `version` is that of the catalog in force, or 0 for the sample catalog. */
    readonly question: { readonly text: string; readonly preview?: boolean; readonly version?: number }
    readonly answer: {
      readonly changes: readonly string[]
      /** Contracts whose authorizations change with the next refresh. */
      readonly contracts: readonly string[]
    }
  }
  readonly publishEula: {
    readonly question: {
      readonly version: string
      readonly fromMs: number
      /** True if the terms require the usage log. A customer whose cluster sends none for 30 days gets an e-mail. */
      readonly needsUsage?: boolean
      readonly texts: readonly {
        readonly language: string
        readonly text: string
        readonly mandatory: readonly string[]
        readonly optional: readonly { readonly id: string; readonly text: string }[]
      }[]
    }
    readonly answer: { readonly eula: string }
  }
  /** For `tranca-vendor hardlock`: the register of one installation, with the seed of its devices. The audit has who saw it. */
  readonly openHardlock: {
    readonly question: { readonly installation: string }
    readonly answer: { readonly register: object; readonly version: string }
  }
  readonly keepHardlock: {
    readonly question: {
      readonly installation: string
      readonly version: string
      readonly hardlock: object
      readonly clones: readonly object[]
    }
    readonly answer: undefined
  }
  /** Chooses one of two clusters that use the same id, for a customer who does not choose. */
  readonly settleDuplicate: {
    readonly question: {
      readonly installation: string
      /** The `rival` that stays. */
      readonly keep: string
      readonly reason: string
      readonly seen?: string
    }
    readonly answer: DeskInstallation
  }
  readonly strikeHardlock: {
    readonly question: { readonly installation: string; readonly serial: string; readonly reason: string }
    readonly answer: HardlockRow
  }
  readonly retryMail: { readonly question: { readonly id: number }; readonly answer: undefined }
  /**
   * Returns the link for choosing a password from the newest e-mail with such a link to this address. That e-mail must be
   * undeliverable: no mail server is set up, or all attempts have failed. The audit log records who saw the link. Only a
   * supervisor may get the link of a person who works at the vendor's desk.
   */
  readonly passOnLink: {
    readonly question: { readonly email: string; readonly mail?: number }
    readonly answer: { readonly link: string; readonly untilMs: number }
  }
  /**
   * Resets the second factor of a person who has lost the telephone. All their sign-ins end, and the next one sets up a
   * new factor.
   */
  readonly resetSecondFactor: {
    readonly question: { readonly email: string; readonly proof: string; readonly seen?: string }
    readonly answer: undefined
  }
  readonly setDeskPerson: {
    readonly question: {
      readonly email: string
      readonly name: string
      readonly role: DeskRole | 'none'
      readonly seen?: DeskRole | 'none'
    }
    readonly answer: undefined
  }
}

export interface DeskLists {
  readonly cases: Case
  readonly customers: CustomerRow
  readonly contracts: DeskContract
  readonly deskInstallations: DeskInstallation
  readonly deskEmergencies: EmergencyEntry & { readonly customerName: string }
  readonly hardlocks: HardlockRow
  readonly mails: MailRow
  readonly audit: AuditRow
}
