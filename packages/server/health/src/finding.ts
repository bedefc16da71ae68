import type { SentenceData } from '@tranca/tool/sentences'
import type { en } from './texts/en.ts'

/** The severity of a health finding. `info` is worth reading, but needs no action and raises no alarm. */
export type Severity = 'ok' | 'info' | 'warn' | 'bad'

export type FindingCode = keyof typeof en

/**
 * The values that fill the text of a health finding. Times, durations and counts are plain numbers, which the
 * displaying program formats. An array holds the arguments of a suggested command.
 */
export type Values = Readonly<Record<string, string | number | readonly string[] | undefined>>

/**
 * One result of a health check of the cluster. The text catalogs have a text for its code, which describes the
 * situation and says what to do.
 */
export interface Finding {
  readonly severity: Severity
  readonly code: FindingCode
  readonly values: Values
  /**
   * The structured form (code and values) of `values.reason`, if that reason is a message from a member. Programs
   * should test this code, not the wording of the message.
   */
  readonly problem?: SentenceData
  /** True if the finding is a reason why some or all ERPs are not being served. */
  readonly outage?: true
  /**
   * The operating system on which the finding's advice is to be followed, as `process.platform` names it. Undefined
   * means Linux.
   */
  readonly platform?: string
}

export function ok(code: FindingCode, values: Values = {}): Finding {
  return { severity: 'ok', code, values }
}

export function info(code: FindingCode, values: Values = {}): Finding {
  return { severity: 'info', code, values }
}

export function warn(code: FindingCode, values: Values = {}): Finding {
  return { severity: 'warn', code, values }
}

export function bad(code: FindingCode, values: Values = {}): Finding {
  return { severity: 'bad', code, values }
}

export function outage(code: FindingCode, values: Values = {}): Finding {
  return { severity: 'bad', code, values, outage: true }
}

/**
 * Returns the finding with `problem` attached, which is the structured form of its `values.reason`. Returns the finding
 * unchanged if `problem` is undefined.
 */
export function withProblem(problem: SentenceData | undefined, finding: Finding): Finding {
  return problem === undefined ? finding : { ...finding, problem }
}
