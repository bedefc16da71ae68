import type { DrillReport } from '../report.ts'
import { causeText } from '../texts.ts'
import { table } from './document.ts'
import { escaped } from './escaped.ts'
import type { PageWords } from './page-words.ts'

// Each of the following functions returns one section of the HTML report that has a table. `limits.ts` bounds the
// number of rows.

export function silenceSection({ silences, maxSilenceMs }: DrillReport, words: PageWords): string {
  const { say, length, seconds } = words
  const note = say('silencesNote', { limit: length(maxSilenceMs) })
  if (silences.length === 0)
    return section(say('silences'), [paragraph(say('noSilence')), paragraph(note, 'note')])
  const head = [
    say('number'),
    say('time'),
    say('length'),
    say('oldLeader'),
    say('newLeader'),
    say('hardlock'),
  ]
  const rows = silences.map(({ atMs, lengthMs, oldLeader, newLeader, hardlock }, at) => [
    String(at + 1),
    seconds(atMs),
    lengthMs > maxSilenceMs ? say('tooLong', { length: length(lengthMs) }) : length(lengthMs),
    oldLeader ?? say('unknown'),
    newLeader ?? say('unknown'),
    say(`hardlock.${hardlock}`),
  ])
  return section(say('silences'), [table(head, rows), paragraph(note, 'note')])
}

export function faultSection({ faults }: DrillReport, { language, say, seconds }: PageWords): string {
  if (faults.length === 0) return ''
  const rows = faults.map(({ atMs, kind, member, error }) => [
    seconds(atMs),
    member ?? say('unknown'),
    error === undefined ? say(`fault.${kind}`) : say('faultFailed', { error: causeText(error, language) }),
  ])
  return section(say('faults'), [table([say('time'), say('member'), say('fault')], rows)])
}

export function findingSection(report: DrillReport, { say, number, seconds }: PageWords): string {
  const { findings, namespace } = report
  if (findings.length === 0) return ''
  const count = report.lost + report.twice
  const rows = findings.map(({ atMs, kind, thing, name, value }) => [
    seconds(atMs),
    say(`finding.${kind}`),
    say(`thing.${thing}`),
    name.replace(`${namespace}.`, ''),
    value,
  ])
  return section(say('findings'), [
    table([say('time'), say('finding'), say('thing'), say('name'), say('value')], rows),
    count > rows.length
      ? paragraph(say('onlyFirst', { shown: rows.length, count: number(count) }), 'note')
      : '',
  ])
}

export function capacitySection({ steps, capacity }: DrillReport, words: PageWords): string {
  if (steps.length === 0) return ''
  const { say, number, length, seconds } = words
  const rows = steps.map(({ atMs, wanted, rate, medianMs, p99Ms }) => [
    seconds(atMs),
    number(wanted),
    number(rate),
    length(medianMs),
    length(p99Ms),
  ])
  return section(say('capacity'), [
    paragraph(capacity === null ? say('noCapacity') : say('capacityFound', { rate: number(capacity) })),
    table([say('time'), say('wanted'), say('rate'), say('median'), say('p99')], rows),
  ])
}

function section(title: string, parts: readonly string[]): string {
  return [`<h2>${escaped(title)}</h2>`, ...parts].join('\n')
}

function paragraph(text: string, kind?: 'note'): string {
  return `<p${kind === undefined ? '' : ` class="${kind}"`}>${escaped(text)}</p>`
}
