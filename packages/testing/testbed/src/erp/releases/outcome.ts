import type { DriverAnswer } from '../drivers/protocol.ts'
import type { Finding } from '../going-back/reports.ts'
import type { SavepointUse } from './program.ts'

/** What one program has seen and left behind on one build. */
export interface Outcome {
  readonly documents: readonly Document[]
  /** Whether the program ended early, because a correct invoice failed in all of its tries. */
  readonly hasStopped: boolean
  /** The errors of processes that did not start or end well. */
  readonly processErrors: readonly string[]
  /** The rows of the table of invoices. Their numbers have no prefix. */
  readonly invoices: readonly { readonly id: number; readonly number: string }[]
  /** The numbers that were stored without Tranca. */
  readonly typedIn: readonly string[]
  /** The largest number that was issued. */
  readonly last: number
  readonly inDoubt: readonly string[]
  readonly gaps: readonly string[]
  /** The findings of `doctor`, by the moment at which it ran. */
  readonly doctor: Readonly<Record<string, readonly Pick<Finding, 'severity' | 'code' | 'values' | 'text'>[]>>
}

export interface Document {
  /** The same document has the same name on each build. */
  readonly name: string
  /** `faulty` documents are meant to fail. */
  readonly kind: 'invoice' | 'faulty' | SavepointUse
  /** Each try has its own process, which closes directly after it. */
  readonly isJob?: boolean
  readonly tries: readonly DriverAnswer[]
}
