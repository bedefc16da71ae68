import type { KeyBody, LicenseKey } from '@tranca/license-key'
import type { RequestOf } from '@tranca/protocol'
import type { KeyView } from '../contract.ts'
import type { Row, RowKey } from '../rows.ts'

/** The stored part of a key file. It is enough to check the signature of the vendor again. */
export type KeyFile = Pick<RequestOf<'key.installed'>, 'body' | 'signature' | 'keyId'>

const NO_FILE: KeyFile = { body: '', signature: '', keyId: '' }

/** A key that was installed. Row `i/<order>`. */
export class KeyRecord implements Row {
  readonly order: number
  readonly view: KeyView
  /** Without a body: a later license key has taken its place. */
  file: KeyFile
  /** The body of the file, if it is a license. */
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
