// This file handles the English text in refusals. The ledger stores answers until their clients acknowledge them, and
// members compare their rows. So a stored refusal must not depend on the wording of one version: it has only a code and
// its values. Refusals that earlier releases stored may have a text too, which stays as it is.
import { expectations } from '@tranca/messages'
import { type AnyCatalog, dataOf, type SentenceData, sentenceOf } from '@tranca/tool/sentences'
import type { Refusal, Result } from './result.ts'

type Expectation = Pick<SentenceData, 'code' | 'values'>

const texts: AnyCatalog = { ...expectations, prefix: '' }

/** Returns the result in the form that its row stores: a refusal that has a code loses its English text. */
export function resultToStore(result: Result): Result {
  if (result.ok || result.detail.expectation === undefined) return result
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
  const expected = wordsOf(expectation) ?? expectation.code
  // Insert `expected` before `expectation`, so that a repeated answer has its fields in the same order as the first
  // answer.
  const fields = Object.entries(result.detail).flatMap((field) =>
    field[0] === 'expectation' ? [['expected', expected], field] : [field],
  )
  return { ...result, detail: Object.fromEntries(fields) } satisfies Refusal
}

function wordsOf({ code, values }: Expectation): string | undefined {
  return dataOf(sentenceOf({ code, values, text: '' }, [texts])).text || undefined
}
