import type { DriverAnswer } from '../drivers/protocol.ts'
import type { Commit } from './erp.ts'
import type { Finding } from './reports.ts'

/**
 * `commits`: each database loses some. `history`: the cluster loses them too, so its gap records name them. `open`: no COMMIT
 * is lost, but the server changes, so open numbers may stay in doubt.
 */
export type Loss = 'commits' | 'history' | 'open' | 'nothing'

/** What is known of one ERP after a fault. */
export interface Evidence {
  /** The log of all COMMITs that its programs saw. */
  readonly commits: readonly Commit[]
  /** The acts that this fault has broken. */
  readonly broken: readonly DriverAnswer[]
  /** What earlier faults have lost. */
  readonly declared: ReadonlySet<string>
  readonly invoices: readonly Commit[]
  /** The cluster has checked the table since the fault. */
  readonly isChecked: boolean
  /** Numbers of before the end of the fault that clients have yet to settle. */
  readonly unsettled: readonly string[]
  /** Confirmed numbers that the cluster reports as lost. */
  readonly reported: readonly string[]
  /** Numbers that it keeps in doubt, because they may be lost. */
  readonly held: readonly string[]
  /** Numbers that its gap records show as not used. */
  readonly unused: readonly string[]
}

export interface GoingBackVerdict {
  /** Seen COMMITs that the database lacks. */
  readonly gone: number
  readonly lost: number
  readonly doubts: number
  /** Violations that time cannot mend. */
  readonly wrong: readonly string[]
  /** Violations, if they last. */
  readonly awaited: readonly string[]
}

export function verdictOn(evidence: Evidence, loss: Loss): GoingBackVerdict {
  const { commits, broken, declared, invoices, reported, held } = evidence
  const stored = new Set(numbersOf(invoices))
  const acts = new Set(invoices.map(({ act }) => act))
  const gone = numbersOf(commits.filter(({ act, number }) => !acts.has(act) && !declared.has(number)))
  const named = new Set([...reported, ...held])
  const inGaps = new Set(loss === 'history' ? evidence.unused : [])
  const losesCommits = loss === 'commits' || loss === 'history'
  const seen = new Set(gone)
  const maybeCommitted = new Set([...gone, ...broken.flatMap(({ numbers = [] }) => numbers)])
  // A draw that fails does not tell its number, so only the count of the broken acts limits the doubts.
  const unseen = held.filter((number) => !seen.has(number))
  const hasTooManyDoubts = unseen.length > (loss === 'nothing' ? 0 : broken.length)
  const wrong = [
    ...listed('on two documents', repeated([...invoices, ...commits])),
    ...listed('issued again after it was declared as lost', [...declared].filter(among(stored))),
    ...listed('reported as lost, but in the database', [...named].filter(among(stored))),
    ...listed('an unused gap, but in the database', evidence.unused.filter(among(stored))),
    ...listed('gone, although this fault loses no COMMIT', losesCommits ? [] : gone),
    ...(losesCommits && gone.length === 0 ? ['the fault has lost no COMMIT, so it shows nothing'] : []),
  ]
  const awaited = [
    ...listed('lost, and not reported', gone.filter(outside(named)).filter(outside(inGaps))),
    ...listed('reported as lost, but never committed', reported.filter(outside(maybeCommitted))),
    ...listed('in doubt, although no act was broken for it', hasTooManyDoubts ? unseen : []),
    ...listed('not settled', evidence.unsettled),
    ...(evidence.isChecked ? [] : ['no client has checked the table']),
  ]
  return { gone: gone.length, lost: reported.length, doubts: held.length, wrong, awaited }
}

/** `doctor` must name as many lost and held numbers of a namespace as the cluster lists, and the alarm must say the same. */
export function unreported(
  namespace: string,
  { lost, doubts }: Pick<GoingBackVerdict, 'lost' | 'doubts'>,
  findings: readonly Finding[],
  alarms: readonly string[],
): string[] {
  const counts = { numbersLost: lost, [lost > 0 ? 'numbersMaybeLost' : 'numbersHeld']: doubts }
  return Object.entries(counts).flatMap(([code, count]) => {
    const own = findings.filter((one) => one.code === code && one.values.namespace === namespace)
    const named = own.reduce((sum, { values }) => sum + Number(values.count), 0)
    return [
      ...(named === count ? [] : [`${code}: doctor names ${named} numbers, expected ${count}`]),
      ...(own.every(({ text }) => alarms.includes(text)) ? [] : [`${code}: no alarm was sent`]),
    ]
  })
}

/**
 * What `doctor` must not say after the cure: anything bad, anything of a database, or that a program has made a mistake.
 *
 * @param earlier what it said after the last ordinary day: its warning of a new or emptied table lasts a day
 */
export function uncured(findings: readonly Finding[], earlier: readonly Finding[] = []): string[] {
  const isEarlier = ({ severity, code, values }: Finding) =>
    severity === 'warn' && earlier.some((one) => one.code === code && one.values.name === values.name)
  return findings
    .filter((finding) => !isEarlier(finding))
    .filter(
      ({ severity, values, problem }) =>
        severity === 'bad' || 'database' in values || problem?.code === 'transactionLost',
    )
    .map(({ text }) => `after the cure, doctor says: ${text}`)
}

const among = (numbers: ReadonlySet<string>) => (number: string) => numbers.has(number)
const outside = (numbers: ReadonlySet<string>) => (number: string) => !numbers.has(number)

export function numbersOf(commits: readonly Commit[]): string[] {
  return commits.map(({ number }) => number)
}

/** The numbers that more than one act has. */
export function repeated(commits: readonly Commit[]): string[] {
  const numbers = [...new Map(commits.map(({ act, number }) => [`${act} ${number}`, number])).values()]
  return numbers.sort().filter((number, at) => number === numbers[at - 1])
}

export function listed(problem: string, numbers: readonly string[]): string[] {
  if (numbers.length === 0) return []
  return [
    `${problem}: ${numbers.slice(0, 5).join(', ')}${numbers.length > 5 ? `... (${numbers.length})` : ''}`,
  ]
}
