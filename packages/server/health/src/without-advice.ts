import { fill, isSentenceData, type SentenceData, sentenceOf } from '@tranca/tool/sentences'
import { problemCatalogs } from './problems/catalogs.ts'
import type { Style } from './texts/index.ts'

/**
 * Matches the place in a message's template where the fact ends and the advice begins: a new sentence, a colon, or a
 * command in parentheses. A colon before a placeholder does not match, because it only introduces a value.
 */
const END_OF_FACT = /\. |: (?!\{)| \(tranca /

/**
 * Returns a text style that removes the advice from each message inside a finding, and keeps only the fact. It is for
 * findings in the history, whose advice may be out of date.
 */
export function withoutAdvice(style: Style): Style {
  const textOf = (value: unknown): string =>
    isSentenceData(value)
      ? factOf(value)
      : Array.isArray(value)
        ? value.map(textOf).join(', ')
        : String(value)
  const factOf = (problem: SentenceData): string => {
    const map = (change: (name: string) => string) =>
      Object.fromEntries(Object.keys(problem.values).map((name) => [name, change(name)]))
    // Recover the message's template by rendering the message with `{name}` as the value of each placeholder `name`.
    // The result is empty if this release does not know the message's code.
    const blank = sentenceOf(
      { code: problem.code, values: map((name) => `{${name}}`), text: '' },
      problemCatalogs,
    )
    const template = blank.in(style.language, (text) => text)
    if (template === '') return firstSentenceOf(style.said(problem.text, problem))
    return fill(
      template.split(END_OF_FACT)[0]!,
      map((name) => textOf(problem.values[name])),
    )
  }
  return {
    ...style,
    phrase: (text) => text.split(END_OF_FACT)[0]!,
    said: (sentence, problem) => (problem ? factOf(problem) : firstSentenceOf(style.said(sentence))),
  }
}

function firstSentenceOf(text: string): string {
  return text.split('. ')[0]!
}
