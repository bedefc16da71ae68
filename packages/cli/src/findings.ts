import type { Finding } from '@tranca/health'
import { lineOf, type Style } from '@tranca/health/texts'
import { formatDuration, formatMoment } from './durations.ts'
import type { Texts } from './texts/index.ts'

/** Formats a finding as one line for a terminal or an alarm. */
export function findingText(finding: Finding, texts: Texts): string {
  return lineOf(finding, styleOf(texts))
}

export function styleOf(texts: Texts): Style {
  return {
    language: texts.language,
    moment: formatMoment,
    date: (wallMs) => formatMoment(wallMs).slice(0, 'YYYY-MM-DD'.length),
    duration: formatDuration,
    number: String,
    day: (day) => day,
    said: (sentence, problem) =>
      problem && texts.language !== 'en' ? texts.problem(problem) : texts.phrase(sentence),
  }
}
