import { examined, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, outage, warn } from '../finding.ts'
import { worst } from './worst.ts'

const NEARLY_USED_UP = 0.95
/** A tax authority waits for gaps until the 10th. Before the last days there is no hurry. */
const GAPS_SOON_MS = 10 * 86_400_000
/** A daily comparison may fail once. */
const RECONCILED_AGE_MAX_MS = 50 * 3_600_000

export function checkStoppedNumbers({
  best: { held, inDoubt, issuedTwice, unsettled, setBack },
}: Facts): Finding[] {
  const findings: Finding[] = []
  if (setBack !== undefined) {
    const { atMs, proof, witness } = setBack
    findings.push(bad(proof === 'less' ? 'setBackLess' : 'setBackAhead', { atMs, witness: witness || '?' }))
  }
  if (held > 0) findings.push(outage('sequencesHeld', { count: held }))
  if (issuedTwice > 0) findings.push(bad('issuedTwice', { count: issuedTwice }))
  if (unsettled > 0) findings.push(outage('unsettled', { count: unsettled }))
  // Every invoice is in doubt while it is being sent. The members warn of those that stay.
  if (inDoubt > 0) findings.push(info('inDoubt', { count: inDoubt }))
  return findings
}

export function checkCounters({ numbering }: Pick<Facts, 'numbering'>): Finding[] {
  const found = (numbering?.counters ?? []).flatMap(
    ({ name: sequence, namespace, scope, left, capacity }) => {
      if (left === undefined || !capacity) return []
      const share = 1 - left / capacity
      if (share < NEARLY_USED_UP) return []
      const name = nameOf(sequence, scope.company, scope.branch)
      return [
        (left === 0 ? bad : warn)('sequenceEnds', {
          left,
          name,
          percent: Math.floor(share * 100),
          ...(namespace && { namespace }),
        }),
      ]
    },
  )
  return worst(found, 'moreSequences')
}

export function checkGaps({ numbering, nowMs }: Facts): Finding[] {
  const due = numbering?.gapsDue
  if (due === undefined || due.count === 0) return []
  const values = { ...due }
  if (due.overdue > 0) return [bad('gapsOverdue', values)]
  return [(due.nextMs - nowMs < GAPS_SOON_MS ? warn : info)('gapsDue', values)]
}

export function checkStranded({ numbering }: Pick<Facts, 'numbering'>): Finding[] {
  const found = (numbering?.counters ?? []).flatMap(
    ({ name: sequence, namespace, scope, stranded: count }) => {
      const name = nameOf(sequence, scope.company, scope.branch, scope.period)
      return count === undefined
        ? []
        : [warn('numbersStranded', { count, name, sequence, namespace, ...scope })]
    },
  )
  return worst(found, 'moreStranded')
}

export function checkFailingNumbers({ numbering }: Pick<Facts, 'numbering'>): Finding[] {
  const found = (numbering?.counters ?? []).flatMap(
    ({ name: sequence, namespace, scope, next, setAside, isFailing, passedOver }) => {
      const name = nameOf(sequence, scope.company, scope.branch, scope.period)
      const values = { name, sequence, namespace, ...scope }
      return [
        ...(isFailing ? [warn('counterFailing', { ...values, value: next })] : []),
        ...(passedOver ? [warn('numbersPassedOver', { ...values, ...passedOver })] : []),
        ...(setAside ? [warn('numberSetAside', { ...values, ...setAside })] : []),
      ]
    },
  )
  return worst(found, 'moreFailingNumbers')
}

export function checkReconciliations({ numbering, nowMs }: Facts): Finding[] {
  const results = numbering?.reconciliations ?? []
  const found = results.flatMap(
    ({ name: sequence, namespace, company, branch, differences: count, wallMs, hasMoved }) => {
      const values = {
        name: nameOf(sequence, company, branch),
        sequence,
        namespace,
        ageMs: Math.max(0, nowMs - wallMs),
      }
      if (count > 0) return [bad('documentsDiffer', { ...values, count })]
      return isReconciledLongAgo({ hasMoved, wallMs }, nowMs) ? [warn('reconciledLongAgo', values)] : []
    },
  )
  const agreed = [...results, ...(numbering?.agreed ? [numbering.agreed] : [])]
  if (found.length > 0 || agreed.length === 0 || numbering?.unread) return worst(found, 'moreReconciliations')
  const count = agreed.reduce((sum, { documents }) => sum + documents, 0)
  const oldestMs = agreed.reduce((oldest, { wallMs }) => Math.min(oldest, wallMs), nowMs)
  return [ok('reconciled', { count, ageMs: nowMs - oldestMs })]
}

export function isReconciledLongAgo(
  { hasMoved, wallMs }: { readonly hasMoved: boolean; readonly wallMs: number },
  nowMs: number,
): boolean {
  return hasMoved && nowMs - wallMs > RECONCILED_AGE_MAX_MS
}

/** Only a comparison finds a number that a program's mistake has put on two documents. A new cluster has had none. */
export function checkNeverReconciled(facts: Facts): Finding[] {
  const never = examined(facts).find(({ name }) => facts.isLed && name === facts.best.name)?.neverReconciled
  return never === undefined ? [] : [info('neverReconciled', never)]
}

/** The counters of all companies have the name of the sequence. */
export function nameOf(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('/')
}
