import { type Sentence, SentenceError } from '@tranca/tool/sentences'
import { say } from './texts.ts'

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

/** The name constraints of the authority leave these hosts out: verifiers would refuse a certificate for them. */
export class HostNotPermittedError extends SentenceError {
  readonly code = 'HOST_NOT_PERMITTED'
  readonly detail: { readonly hosts: string; readonly permitted: string }

  constructor(hosts: readonly string[], permitted: readonly string[]) {
    const detail = { hosts: hosts.join(','), permitted: permitted.join(', ') }
    super(say('notPermitted', detail))
    this.name = 'HostNotPermittedError'
    this.detail = detail
  }
}
