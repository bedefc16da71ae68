import { checkHistory, explain, type Operation } from '@tranca/history-checker'
import { counted, Findings, type RuleVerdict } from './finding.ts'

/** Locks and numbers are linearizable: there is an order of effects that explains all answers. */
export function auditOrderOfEffects(operations: readonly Operation[]): RuleVerdict {
  const findings = new Findings('linearizable')
  const result = checkHistory(operations)
  if (result.verdict === 'violation') for (const finding of result.findings) findings.add(explain(finding))
  const objects = new Set(operations.map(({ args }) => args.lock ?? args.seq)).size
  const verdict = findings.verdict(
    `${counted(operations.length, 'operation')} on ${counted(objects, 'lock or sequence')}`,
  )
  return result.verdict === 'undecided' ? { ...verdict, undecided: result.objects } : verdict
}
