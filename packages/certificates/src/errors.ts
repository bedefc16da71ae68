import { type Sentence, SentenceError } from '@tranca/tool/sentences'

/** A certificate or key that is of no use for a cluster; the message says which, and why. */
export class CertificateError extends SentenceError {
  readonly code = 'CERT_UNUSABLE'
  readonly detail: Readonly<Record<string, unknown>>

  constructor(message: Sentence | string) {
    super(message)
    this.name = 'CertificateError'
    this.detail = { message: this.message }
  }
}
