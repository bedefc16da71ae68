import type { KeyBody, LicenseKey } from '@tranca/license-key'
import type { RequestOf } from '@tranca/protocol'
import type { KeyView } from '../contract.ts'
import type { Row, RowKey } from '../rows.ts'

/** The part of a license key file that the ledger stores. It is enough to verify the vendor's signature again. */
export type KeyFile = Pick<RequestOf<'key.installed'>, 'body' | 'signature' | 'keyId'>

const NO_FILE: KeyFile = { body: '', signature: '', keyId: '' }

/** The record of an installed license key or emergency key. Stored as row `i/<order>`. */
export class KeyRecord implements Row {
  readonly order: number
  readonly view: KeyView
  /**
   * The signed content of the license key file. Its fields are emptied when another license key is installed and this
   * key is no longer needed.
   */
  file: KeyFile
  /** The parsed license key. Undefined for an emergency key, and after the content of a replaced key was dropped. */
  license: LicenseKey | undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(order: number, view: KeyView, { body, signature, keyId }: KeyFile, read: KeyBody | undefined) {
    this.order = order
    this.view = view
    this.file = { body, signature, keyId }
    this.license = read?.kind === 'license' ? read : undefined
  }

  dropBody(): void {
    this.file = NO_FILE
    this.license = undefined
  }

  rowKey(): RowKey<'i'> {
    return `i/${this.order}`
  }

  rowValue(): KeyView & KeyFile {
    return { ...this.view, ...this.file }
  }
}
