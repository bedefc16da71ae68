import type { LackingCluster } from './customer.ts'

/** What a cluster must know of this service. */
export interface VendorServiceAnswer {
  readonly url: string
  /** The keys that the service signs with, the newest first: each is the line inside of a PEM file. */
  readonly publicKeys: readonly string[]
  /** The same keys, as the text of the file for `license.vendorPublicKey`. */
  readonly pem: string
}

export interface KeyNotice extends LackingCluster {
  /** The file for `license.vendorPublicKey`, with the newest key and the vendor's keys that the cluster accepts now. */
  readonly pem: string
}

export interface ActivationReads {
  readonly vendorService: { readonly question: Record<never, string>; readonly answer: VendorServiceAnswer }
  /** The customer's clusters that lack the vendor's newest key. Empty also while the signing process does not answer. */
  readonly keyNotices: {
    readonly question: Record<never, string>
    readonly answer: { readonly notices: readonly KeyNotice[] }
  }
}
