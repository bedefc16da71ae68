// Generates the manual page that lists all findings (the results of the cluster's health checks), in English and
// Portuguese, from the product's own messages. `npm run generate` runs this file.
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { reports } from '@tranca/node/texts'
import { sentenceOf } from '@tranca/tool/sentences'
import type { FindingCode } from '../../src/finding.ts'
import { catalogs } from '../../src/texts/index.ts'
import { silences } from '../../src/texts/silence.ts'
import { texts as verdicts } from '../../src/texts/verdict.ts'
import { cures, labels, meanings } from './additions.ts'
import type { Both } from './examples.ts'
import { markdownOf } from './markdown.ts'
import { problems, reasons } from './other-codes.ts'
import { type Severities, topics } from './topics.ts'

/**
 * The marker line in each page of the manual. The text above it is written by hand, and the text below it is generated.
 */
const MARK =
  '<!-- npm run generate writes the rest of this page, from packages/server/health/test/findings-page -->'

/** Matches the end of a clause. A colon before a placeholder only introduces a value. */
const CLAUSE_END = /\. |: (?!\{)/g
/** Matches the clause at which the advice begins in an English health message, such as "Check the disk". */
const ADVICE =
  /, so check |^(The page|This command|It must|It cannot connect|Nobody gets a license until|If(?! one more| it fails| it leads| its disk is lost)|To|Unless|When (you|all)|Before each|For|At the|On \{names|First|tranca key refresh|Add|Agree|Ask|Begin|Bring|Check|Compare|Confirm|Copy|Correct|Create|Decide|Declare|Distribute|Do not|Every day|Find|Finish|Give|Grant|Keep|Let|Look|Make|Move|Note|Open|Plug|Read|Remove|Renew|Repair|Run|See|Set|Settle|Start|Stop|Switch|Try|Upgrade|Use|Write)\b/i

interface Entry {
  readonly heading: string
  readonly template: Both
  readonly severities?: Severities
  /** The codes of related health findings. The manual refers the reader to them for the remedy or for details. */
  readonly see?: readonly string[]
}

/**
 * Splits a health message into the part that says what is wrong and the part that says what to do. The first clause of
 * advice is found in the English text, and the Portuguese text is split at the same clause.
 */
function halvesOf({ heading, template, severities }: Entry, column: 0 | 1): [string, string] {
  const at = template[0].split(CLAUSE_END).findIndex((clause, index) => index > 0 && ADVICE.test(clause))
  const text = template[column]
  if (at < 0 || severities === 'ok') return [text, '']
  const [english, own] = [template[0], text].map((each) => [...each.matchAll(CLAUSE_END)].slice(0, at))
  if (english!.join() !== own!.join()) throw new Error(`${heading} has other clauses in Portuguese`)
  const { index } = own!.at(-1)!
  return [text.slice(0, index), text.slice(index + 2)]
}

function entryText(entry: Entry, column: 0 | 1): string {
  const { heading, severities, see = [] } = entry
  const [fact, advice] = halvesOf(entry, column).map((half) => half && markdownOf(half, heading, column))
  const links = see.map((code) => `[${code}](#${code.toLowerCase()})`).join(', ')
  const steps = [advice, cures[heading]?.[column], links && `${labels.see[column]} ${links}.`].filter(Boolean)
  const otherwise = severities === 'ok' || severities === 'info' ? labels.nothing[column] : ''
  const levels = severities?.split(' ').map((one) => `\`${labels[one as 'ok'][column]}\``)
  return [
    `### ${heading.replace(/^(problem|reason)(?=:)/, (kind) => labels[kind as 'problem'][column])}`,
    [levels && `${levels.join(' / ')} –`, fact].filter(Boolean).join(' '),
    meanings[heading]?.[column],
    `**${labels.cure[column]}** ${steps.join(' ') || otherwise}`,
  ]
    .filter(Boolean)
    .join('\n\n')
}

/**
 * Builds the manual's entry for a problem that a member reports. The entry needs the message's template in both
 * languages, but a message catalog exposes only the English one. So the templates are recovered by rendering the
 * message with each placeholder as its own value.
 */
function problemEntry(
  catalog: typeof reports | typeof silences,
  code: string,
  see: readonly string[] = [],
): Entry {
  const names = (catalog.texts as Record<string, string>)[code]!.match(/(?<=\{)\w+/g) ?? []
  const values = Object.fromEntries(names.map((name) => [name, `{${name}:said}`]))
  const sentence = sentenceOf({ code: catalog.prefix + code, values, text: '' }, [catalog])
  const template = [sentence.in('en', String), sentence.in('pt-BR', String)] as const
  return { heading: `problem: ${catalog.prefix}${code}`, template, see }
}

export const sections: readonly { title: Both; about?: Both; guides?: readonly Both[]; entries: Entry[] }[] =
  [
    ...topics.map(({ codes, ...topic }) => ({
      ...topic,
      entries: (Object.keys(codes) as FindingCode[]).map((code) => ({
        heading: code,
        template: [catalogs.en[code], catalogs['pt-BR'][code]] as const,
        severities: codes[code]!,
      })),
    })),
    {
      title: labels.problems,
      about: labels.aboutProblems,
      entries: Object.entries(problems).map(([code, see]) => problemEntry(reports, code, see)),
    },
    {
      title: labels.silences,
      about: labels.aboutSilences,
      entries: Object.keys(silences.texts).map((code) => problemEntry(silences, code)),
    },
    {
      title: labels.reasons,
      about: labels.aboutReasons,
      entries: (Object.keys(reasons) as (keyof typeof reasons)[]).map((code) => ({
        heading: `reason: ${code}`,
        template: [verdicts.en.reasons[code], verdicts['pt-BR'].reasons[code]] as const,
        see: reasons[code],
      })),
    },
  ]

export const findingPages = ([0, 1] as const).map((column) => {
  const folder = new URL(`../../../../../../docs/${['', 'pt-BR/'][column]}`, import.meta.url)
  const file = ['findings.md', 'diagnosticos.md'][column]!
  const guideLink = (guide: Both) => `[${guide[column]}](${guide[column]})`
  const anchorOf = (title: string) =>
    title
      .toLowerCase()
      .replace(/[^\p{L} ]/gu, '')
      .replaceAll(' ', '-')
  const parts = [
    `${readFileSync(new URL(file, folder), 'utf8').split(MARK)[0]}${MARK}`,
    sections.map(({ title }) => `- [${title[column]}](#${anchorOf(title[column])})`).join('\n'),
    ...sections.flatMap(({ title, about, guides = [], entries }) => [
      `## ${title[column]}`,
      ...(about ? [about[column]] : []),
      ...(guides.length > 0 ? [`${labels.guides[column]} ${guides.map(guideLink).join(', ')}.`] : []),
      ...entries.map((entry) => entryText(entry, column)),
    ]),
  ]
  return { path: fileURLToPath(new URL(file, folder)), text: `${parts.join('\n\n')}\n` }
})

if (import.meta.main) for (const { path, text } of findingPages) writeFileSync(path, text)
