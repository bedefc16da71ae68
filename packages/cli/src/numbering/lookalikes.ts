import { complaint } from '../errors.ts'
import type { CounterScope, NumberingLine, NumberingTable } from './table.ts'

// A spreadsheet turns branch 0101 into 101. Importing that would create a new counter, and leave the real one behind.
// This file finds such lines.

type Named = CounterScope & { readonly name: string }

/**
 * Normalizes a code for comparison: without leading zeros, a final `.0`, letter case, and wide or invisible characters.
 */
export function loose(text: string): string {
  const visible = text.normalize('NFKC').replace(/\p{Cf}/gu, '')
  return visible.replace(/^0+(?=.)|[.,]0+$/g, '').toLowerCase()
}

const exactKey = ({ name, company, branch }: Named) => `${name}\0${company}\0${branch}`
const looseKey = ({ name, company, branch }: Named) => `${loose(name)}\0${loose(company)}\0${loose(branch)}`
const shown = ({ name, company, branch }: Named) => `${name} ${company || '-'}/${branch || '-'}`
const distinct = <T extends Named>(items: readonly T[]) => [
  ...new Map(items.map((one) => [exactKey(one), one])).values(),
]

/**
 * Refuses a line that may mean another counter than the one it names.
 *
 * @param counters those of the cluster
 * @throws Error that names the line and both counters
 */
export function checkLookalikes({ lines, present }: NumberingTable, counters: readonly Named[]): void {
  const existing = new Set(counters.map(exactKey))
  const listed = new Set(lines.map(exactKey))
  const known = distinct(counters)
  const inCluster = Map.groupBy(known, looseKey)
  const inTable = Map.groupBy(distinct(lines), looseKey)
  const companyKey = ({ name, company }: Named) => exactKey({ name, company, branch: '' })
  const companies = new Set(known.map(companyKey))
  const likeCompany = Map.groupBy(known, (one) => looseKey({ ...one, branch: '' }))
  const missing = (['company', 'branch'] as const).filter((column) => !present.has(column))
  const partialKey = (one: Named) =>
    looseKey({ ...one, ...Object.fromEntries(missing.map((part) => [part, ''])) })
  const likePartial = Map.groupBy(missing.length === 0 ? [] : known, partialKey)
  for (const line of lines) {
    const key = exactKey(line)
    const others = (inCluster.get(looseKey(line)) ?? []).filter((one) => exactKey(one) !== key)
    if (existing.has(key)) {
      // Both spellings exist as counters. Refuse the shorter one, unless the file also has a line for the longer one.
      const meant = others.find((one) => exactKey(one).length > key.length && !listed.has(exactKey(one)))
      if (meant !== undefined) throw lookalike(line, meant)
      continue
    }
    if (/\p{Cc}/u.test(line.name + line.company + line.branch)) {
      throw complaint('controlCharacter', { line: line.line, counter: shown(line) })
    }
    const sibling = companies.has(companyKey(line)) ? [] : likeCompany.get(looseKey({ ...line, branch: '' }))
    const meant =
      others[0] ?? sibling?.[0] ?? inTable.get(looseKey(line))!.find((one) => exactKey(one) !== key)
    if (meant !== undefined) throw lookalike(line, meant)
    const scoped = likePartial.get(partialKey(line))?.[0]
    const column = missing.find((part) => line[part] === '' && scoped?.[part])
    if (column !== undefined) {
      throw complaint('columnMissing', { line: line.line, column, scoped: shown(scoped!) })
    }
  }
}

function lookalike(line: NumberingLine, meant: Named): Error {
  return complaint('lookalike', { line: line.line, counter: shown(line), meant: shown(meant) })
}

/** Returns the first line whose company or branch may have lost its leading zeros, for a warning. */
export function findCutZeros(
  lines: readonly NumberingLine[],
  counters: readonly Named[],
): NumberingLine | undefined {
  const places = counters.map((one) => ({ ...one, name: '' }))
  const exact = new Set(places.map(exactKey))
  const alike = new Set(places.map(looseKey))
  const keepsZeros = lines.some(({ company, branch }) => /^0\d/.test(company) || /^0\d/.test(branch))
  return lines.find(({ company, branch }) => {
    const place = { name: '', company, branch }
    if (exact.has(exactKey(place))) return false
    return (
      alike.has(looseKey(place)) || (!keepsZeros && [company, branch].some((part) => /^[1-9]\d*$/.test(part)))
    )
  })
}
