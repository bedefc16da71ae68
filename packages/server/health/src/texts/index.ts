import { forSystem } from '@tranca/tool/internal/system-advice'
import { fill, type SentenceData } from '@tranca/tool/sentences'
import type { Finding, FindingCode } from '../finding.ts'
import type { WorstFinding } from '../verdict/types.ts'
import { type AdvicePart, splitAdvice } from './commands.ts'
import { en, wordsEn } from './en.ts'
import { ptBr, wordsPtBr } from './pt-br.ts'
import { worstLabel } from './verdict.ts'

export {
  caveatOf,
  describeVerdict,
  needsPersonText,
  type VerdictDescription,
  verdictLine,
  worksAgainText,
} from './verdict.ts'

export type Language = 'en' | 'pt-BR'

export const catalogs: Readonly<Record<Language, Readonly<Record<FindingCode, string>>>> = {
  en,
  'pt-BR': ptBr,
}
const words: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  en: wordsEn,
  'pt-BR': wordsPtBr,
}

/**
 * The formatters with which a terminal or a web page displays the values of a finding. A text template selects a
 * formatter by name, as in `{endMs:moment}`.
 */
export interface Style {
  readonly language: Language
  moment(wallMs: number): string
  date(wallMs: number): string
  duration(ms: number): string
  number(value: number): string
  /**
   * Formats a calendar day for display.
   * @param day the day as YYYY-MM-DD
   */
  day(day: string): string
  /**
   * Translates a message from a member, for a placeholder such as `{reason:said}`. Uses `problem`, the structured form
   * of the message, if it is given.
   */
  said(sentence: string, problem?: SentenceData): string
  /**
   * An optional hook that edits the text for a code before the text is inserted into a message, for example to cut off
   * its advice. It applies to placeholders such as `{cause:said}`, whose value is a code.
   */
  phrase?(text: string): string
}

type Shown = Pick<Finding, 'code' | 'values' | 'problem' | 'platform'>

export interface Description {
  /** One sentence that describes the finding, without a final period. */
  readonly title: string
  /** The text that says what to do about the finding. It may be empty. */
  readonly advice: string
}

/**
 * Returns the full text of a finding as one line for display. If several members report the same problem, each has its
 * own finding, and all these findings give the same line.
 */
export function lineOf(finding: Shown, style: Style): string {
  return write(catalogs[style.language][finding.code], finding, style)
}

/** Returns the text of a finding split into a title and advice, for a web page. */
export function describe(finding: Shown, style: Style): Description {
  const [first = '', ...rest] = catalogs[style.language][finding.code].split('. ')
  return {
    title: write(first.replace(/\.$/, ''), finding, style),
    advice: write(rest.join('. '), finding, style),
  }
}

/** Matches "4 s ago" in a template, in either language. */
const AGO = /\{ageMs:duration\} ago|há \{ageMs:duration\}/
const PAST_WORDS: Readonly<Record<Language, { readonly at: string; readonly asOf: string }>> = {
  en: { at: 'on {agoMs:moment}', asOf: ' (as of {seenMs:moment})' },
  'pt-BR': { at: 'em {agoMs:moment}', asOf: ' (situação em {seenMs:moment})' },
}

/**
 * Returns the title of a finding for the history, where it is read long after it was made. "4 s ago" becomes a date and
 * time, and any other duration that counts up to the present gets the time at which it was measured.
 *
 * @param seenMs the time at which the finding's values were measured
 */
export function pastTitleOf(finding: Shown, seenMs: number, style: Style): string {
  const { at, asOf } = PAST_WORDS[style.language]
  const [first = ''] = catalogs[style.language][finding.code].split('. ')
  const dated = first.replace(/\.$/, '').replace(AGO, at)
  const isRelative = /\{(age|for|waited)Ms:duration\}/.test(dated) && !dated.includes(':moment}')
  const values = { ...finding.values, seenMs, agoMs: seenMs - Number(finding.values.ageMs ?? 0) }
  return write(isRelative ? dated + asOf : dated, { ...finding, values }, style)
}

/**
 * Returns one sentence that names the worst finding. If the finding arrived without its values, the sentence shows only
 * its code.
 */
export function worstLine({ code, values, ...more }: WorstFinding, style: Style): string {
  const title = values ? describe({ ...more, code: code as FindingCode, values }, style).title : code
  return `${worstLabel(style.language)}: ${title}.`
}

/**
 * Returns the advice on what to do about a finding, as in {@link describe}, split into plain text and shell commands.
 */
export function adviceOf(finding: Shown, style: Style): AdvicePart[] {
  const [, ...rest] = catalogs[style.language][finding.code].split('. ')
  return splitAdvice(rest.join('. ')).map((part) => ({ ...part, text: write(part.text, finding, style) }))
}

function write(text: string, { values, problem, platform = 'linux' }: Shown, style: Style): string {
  const known = words[style.language]
  // If the license key does not list a product, the product's number serves as its name. In that case, shorten "{name}
  // ({product})" to "{name}", so that the message does not read "4000 (4000)".
  const template =
    values.name === String(values.product) ? text.replace('{name} ({product})', '{name}') : text
  return fill(forSystem(template, platform), values, {
    moment: (value) => style.moment(Number(value)),
    date: (value) => style.date(Number(value)),
    duration: (value) => style.duration(Number(value)),
    number: (value) => style.number(Number(value)),
    day: (value) => style.day(String(value)),
    said: (value, name) =>
      Object.hasOwn(known, value)
        ? forSystem(style.phrase?.(known[value]!) ?? known[value]!, platform)
        : style.said(String(value), name === 'reason' ? problem : undefined),
  })
}
