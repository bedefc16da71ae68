import { counterLabel } from '@tranca/protocol/internal'
import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, warn } from '../finding.ts'

type Database = NonNullable<ReturnType<typeof examinationsOf>[number]['databases']>[number]
type Numbers = Database['missing']

/**
 * The placeholders for the client and the database server that checked an ERP's table of numbers. They are shown if the
 * cluster has not stored these names.
 */
const UNNAMED = { client: '-', server: '-' }

/**
 * Reports what the clients found when they checked the table `tranca_numbers` in the ERP databases, for all namespaces.
 */
export function checkDatabases(facts: Facts): Finding[] {
  const leader = examinationsOf(facts).find(({ name }) => facts.isLed && name === facts.best.name)
  const all = (leader?.databases ?? []).flatMap(findingsOf)
  // Every database of a namespace reports the same `countersUnchecked` finding, so keep only the first.
  const isRepeated = ({ code, values }: Finding, at: number) =>
    code === 'countersUnchecked' &&
    all.findIndex((one) => one.code === code && one.values.name === values.name) < at
  const findings = all.filter((finding, at) => !isRepeated(finding, at))
  const closed = leader?.newCountersHeld
  if (closed !== undefined) findings.push(warn('newCountersHeld', closed))
  // Sort the warnings last, because an alarm message shows only its first lines.
  return findings.sort((a, b) => Number(a.severity === 'warn') - Number(b.severity === 'warn'))
}

function findingsOf(found: Database): Finding[] {
  const { missing, isEmptied, isIncomplete, moreRanges, twinMs, aheadMs, second, other, emptied, unchecked } =
    found
  const [database, namespace] = [String(found.database), found.namespace]
  const about = {
    name: `${found.namespace}/${database}`,
    database,
    namespace,
    ...(found.checkedBy ?? UNNAMED),
  }
  const valuesOf = (ranges: Numbers) =>
    [...byCounter(ranges)].map(([counter, numbers]) => ({
      ...about,
      name: `${about.name}/${counter}`,
      counter,
      count: numbers.reduce((sum, { count }) => sum + count, 0),
      numbers: rangesOf(numbers),
      sequence: numbers[0]!.name,
      from: numbers[0]!.from,
      to: numbers[0]!.to,
      ...numbers[0]!.scope,
    }))
  // Separate the confirmed numbers that the ERP's table lacks from the numbers in doubt. A number in doubt was still
  // open when the table changed, and no client has seen its COMMIT.
  const [lost, held] = [missing.filter(({ inDoubt }) => !inDoubt), missing.filter(({ inDoubt }) => inDoubt)]
  // If the database has lost confirmed numbers, the documents of the numbers in doubt may be lost too. The finding then
  // advises against returning those numbers for reuse.
  const heldCode = lost.length > 0 ? 'numbersMaybeLost' : 'numbersHeld'
  const isLoss = !isEmptied && twinMs === undefined
  const findings = [
    ...valuesOf(isLoss ? lost : []).map((values) => bad('numbersLost', values)),
    ...valuesOf(held).map((values) => warn(heldCode, values)),
    ...valuesOf(emptied?.numbers ?? (isEmptied ? lost : [])).map((values) =>
      warn('tableEmptied', { ...values, ...emptied?.checkedBy }),
    ),
  ]
  // Report the ranges of missing numbers that did not fit into the list. Numbers in doubt are listed last, so if the
  // list has one, all omitted ranges are only in doubt and a warning is enough.
  if (moreRanges > 0)
    findings.push(
      (isLoss && held.length === 0 ? bad : warn)('moreNumbersLost', { ...about, count: moreRanges }),
    )
  if (isIncomplete) findings.push((isLoss ? bad : warn)('lostNumbersUnknown', about))
  if (twinMs !== undefined) {
    const { client: otherClient, server: otherServer } = other?.checkedBy ?? UNNAMED
    const values = { ...about, otherClient, otherServer, numbers: listOf(other?.numbers ?? lost) }
    findings.push(other?.numbers.length === 0 ? warn('tableBehind', values) : bad('databaseTwice', values))
  }
  if (unchecked?.failure === 'memoryExceeded')
    findings.push(warn('countersUnchecked', { name: `${namespace}/checks`, namespace }))
  else if (unchecked !== undefined) findings.push(warn('tableUnchecked', { ...about, ...unchecked }))
  if (found.keepsMarks) findings.push(warn('marksNotDeleted', about))
  if (found.foreignMarkMs !== undefined) findings.push(warn('foreignMark', about))
  if (aheadMs !== undefined) findings.push(bad('tableAhead', about))
  for (const { counter: key, value, client } of found.committed ?? []) {
    const counter = counterLabel(key)
    findings.push(bad('committedAhead', { ...about, name: `${about.name}/${key}`, counter, value, client }))
  }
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
