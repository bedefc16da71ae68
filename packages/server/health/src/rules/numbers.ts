import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, outage, warn } from '../finding.ts'
import { worst } from './worst.ts'

const NEARLY_USED_UP = 0.95
/**
 * The warning period before the deadline for declaring numbering gaps to the tax authority (the 10th of the month).
 * Before this period, undeclared gaps are not urgent and are only a note.
 */
const GAPS_SOON_MS = 10 * 86_400_000
/**
 * The age after which the last comparison of a sequence with the ERP's documents causes a warning. It allows the daily
 * comparison to fail once.
 */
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
  // Numbers in doubt are only a note, because every invoice number is in doubt while the invoice is being sent. The
  // members themselves warn about numbers that stay in doubt.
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

/**
 * Reports the sequences that were never compared with the ERP's documents. Only such a comparison finds a number that a
 * faulty program has put on two documents. The finding is only a note, because a new cluster has had no comparison yet.
 */
export function checkNeverReconciled(facts: Facts): Finding[] {
  const never = examinationsOf(facts).find(
    ({ name }) => facts.isLed && name === facts.best.name,
  )?.neverReconciled
  return never === undefined ? [] : [info('neverReconciled', never)]
}

/**
 * Joins the non-empty parts of a counter's name with `/`. The sequence name alone is ambiguous, because the counters of
 * all companies share it.
 */
export function nameOf(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('/')
}
