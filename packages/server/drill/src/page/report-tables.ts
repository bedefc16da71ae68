import { isKept } from '../capacity.ts'
import type { DrillReport } from '../report.ts'
import { causeText, portText } from '../texts.ts'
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

export function addressSection({ addressSilences, maxSilenceMs }: DrillReport, words: PageWords): string {
  if (addressSilences.length === 0) return ''
  const { say, length, seconds } = words
  const rows = addressSilences.map((one) => {
    const remark = one.isDead ? 'notBack' : one.lengthMs > maxSilenceMs ? 'tooLong' : undefined
    const silence = length(one.lengthMs)
    return [seconds(one.atMs), portText(one), remark ? say(remark, { length: silence }) : silence]
  })
  return section(say('newConnections'), [
    table([say('time'), say('address'), say('number')], rows),
    paragraph(say('newConnectionsNote'), 'note'),
  ])
}

export function absenceSection({ absences }: DrillReport, { say, seconds }: PageWords): string {
  if (absences.length === 0) return ''
  const rows = absences.map(({ atMs, isBack, lengthMs, member }) => [
    seconds(atMs),
    member,
    isBack ? seconds(lengthMs) : say('notBack', { length: seconds(lengthMs) }),
  ])
  return section(say('absences'), [table([say('time'), say('member'), say('length')], rows)])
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
  const { say, number, length } = words
  const rows = steps.map((step) => [
    isKept(step) ? number(step.wanted) : say('notKept', { rate: number(step.wanted) }),
    number(step.rate),
    number(step.invoiceRate),
    number(step.unsent),
    length(step.medianMs),
    length(step.p99Ms),
  ])
  const best = steps.find((step) => step.wanted === capacity && isKept(step))
  return section(say('capacity'), [
    paragraph(
      best === undefined
        ? say(capacity === null ? 'noCapacity' : 'noneKept')
        : say('capacityFound', { rate: number(best.wanted), invoices: number(best.invoiceRate) }),
    ),
    table([say('wanted'), say('rate'), say('invoiceRate'), say('unsent'), say('median'), say('p99')], rows),
  ])
}

function section(title: string, parts: readonly string[]): string {
  return [`<h2>${escaped(title)}</h2>`, ...parts].join('\n')
}

function paragraph(text: string, kind?: 'note'): string {
  return `<p${kind === undefined ? '' : ` class="${kind}"`}>${escaped(text)}</p>`
}
