import { DRIVER_ENDED } from '../drivers/driver.ts'
import type { DriverAnswer } from '../drivers/protocol.ts'
import { type Commit, GIVEN_UP, WIDTH } from '../going-back/erp.ts'
import type { Finding } from '../going-back/reports.ts'
import { type GoingBackVerdict, listed, numbersOf, repeated } from '../going-back/verdict.ts'

/** What is known of one ERP in the evening. */
export interface Evidence {
  /** The log of all COMMITs that its programs saw. */
  readonly commits: readonly Commit[]
  readonly invoices: readonly Commit[]
  /** The holes that faults of `going-back` have left before this day. */
  readonly excused: ReadonlySet<string>
  /** The largest number that was issued when the day ended. */
  readonly last: number
  readonly gaps: readonly string[]
  /** Numbers that are reserved or in doubt. */
  readonly open: readonly string[]
  /** Numbers that the cluster misses in a table. */
  readonly missing: readonly string[]
  /** The cluster has checked the table since the day ended. */
  readonly isChecked: boolean
}

export function verdictOn(evidence: Evidence): Pick<GoingBackVerdict, 'wrong' | 'awaited'> {
  const { commits, invoices, excused, last } = evidence
  const stored = new Set(numbersOf(invoices))
  const isNew = (number: string) => !excused.has(number)
  const isAbsent = (number: string) => isNew(number) && !stored.has(number)
  const issued = Array.from({ length: last }, (_, at) => String(at + 1).padStart(WIDTH, '0'))
  return {
    wrong: [
      ...listed('on two documents', repeated([...invoices, ...commits])),
      ...listed('committed, but not in the database', numbersOf(commits).filter(isAbsent)),
      ...listed('made a gap', evidence.gaps.filter(isNew)),
    ],
    awaited: [
      ...listed('a hole', issued.filter(isAbsent)),
      ...listed(
        'somebody must settle',
        evidence.open.filter((number) => Number(number) <= last),
      ),
      ...listed('reported as missing', evidence.missing),
      ...(evidence.isChecked ? [] : ['no client has checked the table']),
    ],
  }
}

/** What the users must not see. An ended session is never excused. */
export function harmTo(answers: readonly DriverAnswer[], excused: readonly string[]): string[] {
  const texts = answers.flatMap(({ error = GIVEN_UP, message = '', isLost }) => {
    if (isLost) return ['a healthy session has ended']
    if (error === DRIVER_ENDED) return ['a program has crashed']
    const isExcused = error === GIVEN_UP || excused.includes(error)
    return isExcused ? [] : [`a program got ${error}: ${message}`]
  })
  return [...new Set(texts)]
}

/** The drill has no timer, and runs the alarm job only on some days. So `alarmJobIdle` is true. */
export function falseAlarms(findings: readonly Finding[]): string[] {
  return findings
    .filter(({ severity, code }) => severity === 'bad' && code !== 'alarmJobIdle')
    .map(({ code, text }) => `BAD ${code}: ${text}`)
}
