import type { Texts } from '../../texts/index.ts'
import { columnOf, type ReadContracts } from './contract-file.ts'

/**
 * Describes a refused value of an imported file, with its line and column in a table, or its contract and field in
 * JSON.
 *
 * @param refusal the fields of the server's problem document
 * @returns undefined if the refusal is not about one contract
 */
export function importErrorText(
  refusal: Readonly<Record<string, unknown>>,
  file: Extract<ReadContracts, { readonly contracts: unknown }>,
  { contracts: words }: Texts,
): string | undefined {
  const field = String(refusal.field)
  const place = columnOf(field)
  if (place === undefined) return undefined
  const { contract, product = 0, column } = place
  const line = file.lines?.[contract]?.[product]
  const where =
    line === undefined
      ? words.inJson(contract + 1, field.replace(/^[^.]+\./, ''))
      : words.inTable(line, column)
  return wrongValueText(
    where,
    refusal,
    words,
    Object.hasOwn(words.expected, column) ? words.expected[column] : undefined,
  )
}

/** What the server has refused of a JSON file: the field, its value, and what is expected there. */
export function fieldErrorText(
  refusal: Readonly<Record<string, unknown>>,
  { contracts: words }: Texts,
): string {
  const field = String(refusal.field)
  return wrongValueText(['text', '(body)'].includes(field) ? words.file : field, refusal, words)
}

function wrongValueText(
  where: string,
  refusal: Readonly<Record<string, unknown>>,
  words: Texts['contracts'],
  expected = words.otherExpected(String(refusal.expected)),
): string {
  const value = String(refusal.value).replace(/^"(.*)"$/, '$1')
  return `${where}: ${value === 'absent' || value === '' ? words.absent : words.refused(value)} ${expected}`
}
