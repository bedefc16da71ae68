import type { Finding, FindingCode } from '../finding.ts'
import { en, wordsEn } from './en.ts'
import { ptBr, wordsPtBr } from './pt-br.ts'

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
  /** Translates an English sentence of a member, as in `{reason:said}`. */
  said(sentence: string): string
}

export interface Description {
  /** What is so: one sentence, without its period. */
  readonly title: string
  /** What to do; may be empty. */
  readonly advice: string
}

/** A line for people. Of what several members say alike, each has a finding, and all of these have the same line. */
export function lineOf(finding: Pick<Finding, 'code' | 'values'>, style: Style): string {
  return fill(catalogs[style.language][finding.code], finding, style)
}

/** The same line in two parts, for a page. */
export function describe(finding: Pick<Finding, 'code' | 'values'>, style: Style): Description {
  const [first = '', ...rest] = catalogs[style.language][finding.code].split('. ')
  return {
    title: fill(first.replace(/\.$/, ''), finding, style),
    advice: fill(rest.join('. '), finding, style),
  }
}

/** A value that is missing stays visible as `?`. `{count:gap|gaps}` chooses by the number. */
function fill(text: string, { values }: Pick<Finding, 'values'>, style: Style): string {
  return text.replace(/\{(\w+)(?::([^}]+))?\}/g, (_, field: string, format: string | undefined) => {
    const value = values[field]
    if (value === undefined) return '?'
    switch (format) {
      case undefined:
        return String(value)
      case 'moment':
      case 'date':
      case 'duration':
      case 'number':
        return style[format](Number(value))
      case 'day':
        return style.day(String(value))
      case 'said': {
        const known = words[style.language]
        return Object.hasOwn(known, value) ? known[value]! : style.said(String(value))
      }
      default:
        return format.split('|')[value === 1 ? 0 : 1] ?? '?'
    }
  })
}
