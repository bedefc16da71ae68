import type { Distribution } from '@tranca/license-key'
import type { InstallationType } from '../../src/api/index.ts'

/** The installations of the contract, by their place. */
export const TYPES: readonly InstallationType[] = ['production', 'shared', 'production', 'development']
export const PRODUCT = 10
export const FIRST_DAY = '2026-12-01'

/** A license key, as a cluster sees it. */
export interface Key extends Distribution {
  readonly serial: number
  readonly validUntil: string
  /** The number of the vendor's key that signed it. */
  readonly signer: number
}

export interface Request {
  readonly reported: number
  readonly trusted: readonly number[] | undefined
  readonly isCarried: boolean
}

/** What the portal says of an installation. */
export interface Shown {
  readonly share: Distribution
  /** What its next key would have. */
  readonly gets: Distribution
  readonly holders: number
  readonly installed: Distribution | undefined
  readonly validUntil: string | undefined
}

/** The vendor's service with one contract of one product. */
export interface Vendor {
  setContract(quantity: number): Promise<void>
  distribute(shares: readonly Distribution[]): Promise<void>
  /** @param signers the newest first */
  setSigners(signers: readonly number[]): void
  /** The first request activates. */
  request(at: number, request: Request): Promise<Key>
  /** The cluster has installed the last answer. */
  settle(at: number, key: Key, confirms: boolean): Promise<void>
  /** @returns the installations whose people got a letter about an end */
  nextDay(): Promise<readonly number[]>
  show(): Promise<readonly Shown[]>
  backUp(): Promise<void>
  restore(): Promise<void>
}
