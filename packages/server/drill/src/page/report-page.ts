import type { Language } from '@tranca/tool/internal'
import type { DrillReport } from '../report.ts'
import { blindSpots, causeText, lostText, verdictNotes, verdictText } from '../texts.ts'
import { document } from './document.ts'
import { escaped } from './escaped.ts'
import { type PageWords, pageWords } from './page-words.ts'
import { delayFigure } from './report-plot.ts'
import { reportStyle } from './report-style.ts'
import {
  absenceSection,
  addressSection,
  capacitySection,
  faultSection,
  findingSection,
  silenceSection,
} from './report-tables.ts'

/** Returns the report as one HTML page for a manager or an auditor. The page needs no script and no other file. */
export function reportPage(report: DrillReport, language: Language): string {
  const words = pageWords(language)
  const started = words.moment(report.startedAt)
  const parts = [
    `<p class="note">${escaped(words.say('subtitle', { cluster: report.cluster, started }))}</p>`,
    verdictBox(report, words),
    keyFigures(report, words),
    findingSection(report, words),
    delayFigure(report, words),
    silenceSection(report, words),
    addressSection(report, words),
    faultSection(report, words),
    absenceSection(report, words),
    capacitySection(report, words),
    factSection(report, words),
  ]
  return document(words.say('title'), started, parts, { language, moreStyle: reportStyle })
}

function verdictBox(report: DrillReport, words: PageWords): string {
  const { language, say, length } = words
  const longestMs = longestSilenceMs(report)
  const sentences = verdictNotes(report, language)
  if (report.verdict === 'passed') {
    sentences.push(longestMs === 0 ? say('allKept') : say('allKeptAfter', { longest: length(longestMs) }))
    if (report.faults.length === 0) sentences.push(say('withoutFault'))
  }
  sentences.push(...blindSpots(report, language))
  const verdict = `<strong>${escaped(verdictText(report, language))}</strong>`
  return `<p class="verdict ${report.verdict}">${verdict} ${escaped(sentences.join(' '))}</p>`
}

function keyFigures(report: DrillReport, { language, say, number, length }: PageWords): string {
  const longestMs = longestSilenceMs(report)
  const figures = [
    entry(say('lost'), lostText(report, language), report.lost > 0),
    entry(say('twice'), number(report.twice), report.twice > 0),
    entry(
      say('longest'),
      longestMs === 0 ? say('noneSeen') : length(longestMs),
      longestMs > report.maxSilenceMs,
    ),
    entry(say('invoiceRate'), number(report.invoiceRate)),
    entry(say('median'), length(report.medianMs)),
    entry(say('p99'), length(report.p99Ms)),
  ]
  return `<dl class="figures">${figures.join('\n')}</dl>\n<p class="note">${escaped(say('figuresNote'))}</p>`
}

function factSection(report: DrillReport, { language, say, number, moment, seconds }: PageWords): string {
  const { command, leftBehind, machines, product, release, wanted } = report
  const leftovers = leftBehind.map(({ kind, name, cause }) =>
    say(`left.${kind}`, { name, cause: causeText(cause, language) }),
  )
  const facts = [
    entry(say('cluster'), report.cluster),
    entry(say('release'), release.cluster === release.drill ? release.cluster : say('twoReleases', release)),
    entry(say('members'), machines.map(({ address, member }) => `${member} (${address})`).join(', ')),
    entry(say('host'), report.host),
    entry(say('addresses'), report.addresses.join(', ')),
    entry(say('started'), moment(report.startedAt)),
    entry(say('duration'), seconds(report.durationMs)),
    entry(say('mode'), say(`mode.${report.mode}`)),
    ...(command === null ? [] : [entry(say('command'), command)]),
    entry(say('work'), product === null ? say('locksAndNumbers') : say('withLicenses', { product })),
    ...(wanted === null ? [] : [entry(say('wanted'), number(wanted))]),
    entry(say('rate'), number(report.rate)),
    entry(say('answers'), number(report.answers)),
    entry(say('unanswered'), number(report.unanswered)),
    entry(say('unsent'), number(report.unsent)),
    entry(say('namespace'), report.namespace),
    entry(say('history'), say(report.isInHistory ? 'yes' : 'no')),
    entry(say('leftBehind'), leftovers.join('; ') || say('nothing')),
  ]
  return `<h2>${escaped(say('run'))}</h2>\n<dl class="facts">${facts.join('\n')}</dl>`
}

function entry(name: string, value: string, isBad = false): string {
  return `<div><dt>${escaped(name)}</dt><dd${isBad ? ' class="bad"' : ''}>${escaped(value)}</dd></div>`
}

function longestSilenceMs({ addressSilences, silences }: DrillReport): number {
  return Math.max(0, ...[...silences, ...addressSilences].map(({ lengthMs }) => lengthMs))
}
