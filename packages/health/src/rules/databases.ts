import { examined, type Facts } from '../facts.ts'
import { bad, type Finding, warn } from '../finding.ts'
import { shellWord } from './command-words.ts'

type Database = NonNullable<ReturnType<typeof examined>[number]['databases']>[number]
type Numbers = Database['missing']

/** What the checks of the tables `tranca_numbers` have found, in all namespaces. */
export function checkDatabases(facts: Facts): Finding[] {
  const leader = examined(facts).find(({ name }) => facts.isLed && name === facts.best.name)
  return (leader?.databases ?? []).flatMap(findingsOf)
}

function findingsOf(found: Database): Finding[] {
  const { missing, isEmptied, isIncomplete, moreRanges, twinMs, aheadMs, second } = found
  const [database, namespace] = [String(found.database), shellWord(found.namespace)]
  const about = { name: `${found.namespace}/${database}`, database, namespace }
  const findings = [...byCounter(missing)].map(([counter, numbers]) =>
    bad(isEmptied ? 'tableEmptied' : 'numbersLost', {
      ...about,
      name: `${about.name}/${counter}`,
      counter,
      count: numbers.reduce((sum, { count }) => sum + count, 0),
      numbers: rangesOf(numbers),
      sequence: argumentsOf(numbers[0]!),
    }),
  )
  if (moreRanges > 0) findings.push(bad('moreNumbersLost', { ...about, count: moreRanges }))
  if (isIncomplete) findings.push(bad('lostNumbersUnknown', about))
  if (twinMs !== undefined) findings.push(bad('databaseTwice', about))
  if (aheadMs !== undefined) findings.push(bad('tableAhead', about))
  if (second !== undefined) {
    const values = { ...about, client: found.client, first: String(second.first) }
    findings.push(
      warn('secondDatabase', { ...values, drawn: listOf(second.drawn), waiting: listOf(second.waiting) }),
    )
  }
  return findings
}

function byCounter(numbers: Numbers): Map<string, Numbers> {
  const counters = new Map<string, Numbers>()
  for (const range of numbers) {
    const { company, branch, period } = range.scope
    const counter = [range.name, company, branch, period].join('/').replace(/\/+$/, '')
    counters.set(counter, [...(counters.get(counter) ?? []), range])
  }
  return counters
}

function rangesOf(numbers: Numbers): string {
  return numbers.map(({ from, to }) => (from === to ? from : `${from}..${to}`)).join(', ')
}

function listOf(numbers: Numbers): string {
  const lists = [...byCounter(numbers)].map(([counter, ranges]) => `${counter} ${rangesOf(ranges)}`)
  return lists.join('; ') || '-'
}

/** The range as the arguments of a command. */
function argumentsOf({ name, scope, from, to }: Numbers[number]): string {
  const options = Object.entries(scope).filter(([, value]) => value !== '')
  return [
    shellWord(name),
    from,
    to,
    ...options.map(([option, value]) => `--${option} ${shellWord(value)}`),
  ].join(' ')
}
