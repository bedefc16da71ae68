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

/** How a terminal or a page writes values. A text asks for a format as in `{endMs:moment}`. */
export interface Style {
  readonly language: Language
  moment(wallMs: number): string
  date(wallMs: number): string
  duration(ms: number): string
  number(value: number): string
  /** @param day YYYY-MM-DD */
  day(day: string): string
  /** Translates a sentence of a member, as in `{reason:said}`: by `problem`, if it came with one. */
  said(sentence: string, problem?: SentenceData): string
}

type Shown = Pick<Finding, 'code' | 'values' | 'problem' | 'platform'>

export interface Description {
  /** What is so: one sentence, without its period. */
  readonly title: string
  /** What to do; may be empty. */
  readonly advice: string
}

/** A line for people. Of what several members say alike, each has a finding, and all of these have the same line. */
export function lineOf(finding: Shown, style: Style): string {
  return write(catalogs[style.language][finding.code], finding, style)
}

/** The same line in two parts, for a page. */
export function describe(finding: Shown, style: Style): Description {
  const [first = '', ...rest] = catalogs[style.language][finding.code].split('. ')
  return {
    title: write(first.replace(/\.$/, ''), finding, style),
    advice: write(rest.join('. '), finding, style),
  }
}

/** One sentence that names the worst finding. One that came without its values is named by its code. */
export function worstLine({ code, values, ...more }: WorstFinding, style: Style): string {
  const title = values ? describe({ ...more, code: code as FindingCode, values }, style).title : code
  return `${worstLabel(style.language)}: ${title}.`
}

/** The advice of {@link describe}, with its commands apart. */
export function adviceOf(finding: Shown, style: Style): AdvicePart[] {
  const [, ...rest] = catalogs[style.language][finding.code].split('. ')
  return splitAdvice(rest.join('. ')).map((part) => ({ ...part, text: write(part.text, finding, style) }))
}

function write(text: string, { values, problem, platform = 'linux' }: Shown, style: Style): string {
  const known = words[style.language]
  return fill(forSystem(text, platform), values, {
    moment: (value) => style.moment(Number(value)),
    date: (value) => style.date(Number(value)),
    duration: (value) => style.duration(Number(value)),
    number: (value) => style.number(Number(value)),
    day: (value) => style.day(String(value)),
    said: (value, name) =>
      Object.hasOwn(known, value)
        ? forSystem(known[value]!, platform)
        : style.said(String(value), name === 'reason' ? problem : undefined),
  })
}
