// This file handles the English text in refusals. The ledger stores answers until their clients acknowledge them, and
// members compare their rows. So a stored refusal must not depend on the wording of one version: older feature levels
// store frozen texts, and newer levels store only a code and its values.
import { expectations } from '@tranca/messages'
import { type AnyCatalog, catalog, dataOf, type SentenceData, sentenceOf } from '@tranca/tool/sentences'
import { CODE_WITHOUT_EXPECTATION, expectedTexts } from './frozen-texts.ts'
import { CODES_ONLY_LEVEL, EXPECTATION_LEVEL } from './levels.ts'
import type { Refusal, Result } from './result.ts'

type Expectation = Pick<SentenceData, 'code' | 'values'>

const frozen: AnyCatalog = catalog(expectedTexts, expectedTexts)
const current: AnyCatalog = { ...expectations, prefix: '' }

/**
 * Returns the result in the form in which a ledger of this feature level answers. Below `CODES_ONLY_LEVEL`, that is
 * also the stored form.
 */
export function resultAtLevel(result: Result, level: number): Result {
  if (result.ok || level >= CODES_ONLY_LEVEL) return result
  const { expectation, ...detail } = result.detail
  if (expectation === undefined) return result
  const expected = wordsOf(expectation as Expectation, frozen) ?? detail.expected
  const hasCode = level >= EXPECTATION_LEVEL && (expectation as Expectation).code !== CODE_WITHOUT_EXPECTATION
  return { ...result, detail: { ...(hasCode ? result.detail : detail), expected } }
}

export function resultToStore(result: Result, level: number): Result {
  if (result.ok || result.detail.expectation === undefined) return result
  if (level < CODES_ONLY_LEVEL) return resultAtLevel(result, level)
  const { expected: _, ...detail } = result.detail
  return { ...result, detail }
}

/**
 * Returns a stored result in the form that the client gets: a refusal that was stored with only a code gets its English
 * text back.
 */
export function withExpectedText(result: Result): Result {
  if (result.ok || result.detail.expectation === undefined || 'expected' in result.detail) return result
  const expectation = result.detail.expectation as Expectation
  const expected = wordsOf(expectation, current) ?? expectation.code
  // Insert `expected` before `expectation`, so that a repeated answer has its fields in the same order as the first
  // answer.
  const fields = Object.entries(result.detail).flatMap((field) =>
    field[0] === 'expectation' ? [['expected', expected], field] : [field],
  )
  return { ...result, detail: Object.fromEntries(fields) } satisfies Refusal
}

function wordsOf({ code, values }: Expectation, texts: AnyCatalog): string | undefined {
  return dataOf(sentenceOf({ code, values, text: '' }, [texts])).text || undefined
}
