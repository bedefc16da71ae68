import { fill } from '@tranca/tool/sentences'
import { splitAdvice } from '../../src/texts/commands.ts'
import { wordsEn } from '../../src/texts/en.ts'
import { wordsPtBr } from '../../src/texts/pt-br.ts'
import { type Both, examplesFor } from './examples.ts'

/** Matches what is shown as code inside a sentence: a command, an option, a setting, or the name of a file or table. */
const CODE = new RegExp(
  [
    /\btranca (?:(?:key|hardlock tpm|hardlock|node|cert|sequence) )?[a-z]+(?: NAME)?(?: --[a-z-]+(?: [A-Z]{4,}| used| inutnfe)?)*/,
    /--[a-z-]+(?: [A-Z]{4,})?|\b(?:http|backup|listen)\.[\w.]*\w|\w+\.yml|tranca[_-]\w+|LimitNOFILE=\d+|\/leader/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
)

/**
 * The words that replace placeholders in the commands that the manual shows, in English and Portuguese. For example,
 * `{site}` becomes SITE or FILIAL. A placeholder that is not listed becomes its own name in capitals.
 */
const ARGUMENTS: Readonly<Record<string, Both>> = {
  name: ['NAME', 'NOME'],
  leader: ['NAME', 'NOME'],
  sequence: ['SEQUENCE', 'SEQUENCIA'],
  value: ['NUMBER', 'NUMERO'],
  want: ['VALUE', 'VALOR'],
  wanted: ['FEATURE', 'FUNCIONALIDADE'],
  ...Object.fromEntries(['first', 'from', 'rangeFrom'].map((name) => [name, ['FIRST', 'PRIMEIRO']])),
  ...Object.fromEntries(['last', 'to', 'rangeTo'].map((name) => [name, ['LAST', 'ULTIMO']])),
  lock: ['LOCK', 'TRAVA'],
  locks: ['LOCKS', 'TRAVAS'],
  session: ['SESSION', 'SESSAO'],
  product: ['PRODUCT', 'PRODUTO'],
  user: ['USER', 'USUARIO'],
  installation: ['INSTALLATION', 'INSTALACAO'],
  site: ['SITE', 'FILIAL'],
  pattern: ['PATTERN', 'PADRAO'],
  directory: ['DIRECTORY', 'DIRETORIO'],
  role: ['ROLE', 'PAPEL'],
}

/**
 * Turns a part of a message's template into Markdown. Sentences get example values in italics. Commands get words in
 * capitals instead, so that nobody runs a command with an example's names or numbers.
 */
export function markdownOf(template: string, heading: string, column: 0 | 1): string {
  const values = examplesFor(heading, column)
  const words: Readonly<Record<string, string>> = [wordsEn, wordsPtBr][column]!
  const italic = (value: string | number) => (value === '' ? '' : `*${String(value).replace('*', '\\*')}*`)
  const formats = {
    ...Object.fromEntries(
      ['plain', 'word', 'number', 'moment', 'date', 'day', 'duration'].map((format) => [format, italic]),
    ),
    said: (value: string | number) => italic(words[value] ?? value),
    missing: (_: unknown, name: string) => {
      throw new Error(`${heading} needs an example for {${name}} in examples.ts`)
    },
  }
  const prose = (text: string) =>
    fill(
      text
        .replace(/'(tranca [^']+)'/g, '$1')
        .replace(CODE, '`$&`')
        .replace(/docs\/(?:pt-BR\/)?([\w-]+\.md)/g, '[$&]($1)'),
      values,
      formats,
    )
  const command = (text: string) =>
    text
      .replace(/\{\w+:options\}/g, '')
      .replace(/\{(\w+)[^}]*\}/g, (_, name: string) => ARGUMENTS[name]?.[column] ?? name.toUpperCase())
  const sentences = splitAdvice(template).map(({ text, runsOn }, at, parts) => {
    if (runsOn) return `\`${command(text)}\`.`
    if (text.includes(':arg}')) throw new Error(`${heading} has a command that does not follow a colon`)
    const isStart = at === 0 || parts[at - 1]!.runsOn !== undefined
    return prose(isStart ? text.replace(/^(?!tranca )\p{Ll}/u, (letter) => letter.toUpperCase()) : text)
  })
  return sentences.join(' ').replace(/[^.]$/, '$&.')
}
