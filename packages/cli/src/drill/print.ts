import {
  blindSpots,
  causeText,
  type DrillReport,
  isKept,
  lostText,
  portText,
  verdictNotes,
  verdictText,
} from '@tranca/drill/internal'
import { formatTable, printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { paragraphFor } from '../numbering/wrapped.ts'
import type { TextKey, TextValues } from '../texts/index.ts'

/**
 * Prints the report of `tranca drill` for people. It ends with the verdict, and with the counts of numbers, locks and
 * licenses that the cluster has lost or given out twice.
 */
export function printReport({ io, out, texts }: Context, report: DrillReport): void {
  const { language } = texts
  const number = (value: number) => value.toLocaleString(language, { maximumFractionDigits: 1 })
  const ms = (value: number | null) => (value === null ? '-' : `${number(value)} ms`)
  const seconds = (valueMs: number) => `${number(valueMs / 1_000)} s`
  const name = (member: string | null) => member ?? texts.get('drill.unknown')
  const paragraph = (key: TextKey, values?: TextValues) => paragraphFor(io.stdout, texts.get(key, values))
  const table = (left: readonly TextKey[], right: readonly TextKey[], rows: readonly string[][]) =>
    formatTable(
      [
        ...left.map((key) => ({ title: texts.get(key), align: 'right' as const })),
        ...right.map((key) => ({ title: texts.get(key), align: 'left' as const })),
      ],
      rows.map((row) => row.map((cell) => printable(cell))),
    )
  const { absences, addressSilences, capacity, faults, findings, silences, steps } = report

  const figures =
    paragraph('drill.summary', {
      cluster: report.cluster,
      duration: seconds(report.durationMs),
      answers: number(report.answers),
    }) +
    paragraph('drill.figures', {
      rate: number(report.rate),
      invoices: number(report.invoiceRate),
    }) +
    paragraph('drill.delays', { median: ms(report.medianMs), p99: ms(report.p99Ms) }) +
    (report.unanswered > 0 ? paragraph('drill.unanswered', { count: number(report.unanswered) }) : '') +
    (report.unsent > 0 ? paragraph('drill.unsent', { count: number(report.unsent) }) : '') +
    blindSpots(report, language)
      .map((text) => paragraphFor(io.stdout, text))
      .join('')
  const best = steps.find((step) => step.wanted === capacity && isKept(step))
  const stepsPart =
    steps.length > 0 &&
    table(
      [
        'drill.column.wanted',
        'drill.column.rate',
        'drill.column.unsent',
        'drill.column.median',
        'drill.column.p99',
      ],
      ['drill.column.kept'],
      steps.map((step) => [
        ...[step.wanted, step.rate, step.unsent].map(number),
        ms(step.medianMs),
        ms(step.p99Ms),
        texts.get(isKept(step) ? 'drill.kept' : 'drill.notKept'),
      ]),
    ) +
      (best === undefined
        ? paragraph(capacity === null ? 'drill.noCapacity' : 'drill.noneKept')
        : paragraph('drill.capacity', { rate: number(best.wanted), invoices: number(best.invoiceRate) }))
  const faultsPart = faults
    .map(({ atMs, error, kind, member }) =>
      paragraph(error === undefined ? `drill.fault.${kind}` : 'drill.fault.failed', {
        at: seconds(atMs),
        member: name(member),
        error: error && causeText(error, language),
      }),
    )
    .join('')
  const silencesPart =
    silences.length === 0
      ? paragraph('drill.noSilence')
      : table(
          ['drill.column.at', 'drill.column.silence'],
          ['drill.column.oldLeader', 'drill.column.newLeader', 'drill.column.hardlock'],
          silences.map((one) => [
            seconds(one.atMs),
            ms(one.lengthMs),
            name(one.oldLeader),
            name(one.newLeader),
            texts.get(`drill.hardlock.${one.hardlock}`),
          ]),
        )
  const addressesPart =
    addressSilences.length > 0 &&
    table(
      ['drill.column.at', 'drill.column.silence'],
      ['drill.column.address'],
      addressSilences.map((one) => [
        seconds(one.atMs),
        ms(one.lengthMs),
        one.isDead ? texts.get('drill.addressDead', { address: portText(one) }) : portText(one),
      ]),
    )
  const absencesPart = absences
    .map(({ isBack, lengthMs, member }) =>
      paragraph(isBack ? 'drill.wasAway' : 'drill.stillAway', { member, duration: seconds(lengthMs) }),
    )
    .join('')
  const findingsPart = findings
    .map(({ atMs, kind, name, thing, value }) =>
      paragraph(`drill.finding.${kind}`, {
        at: seconds(atMs),
        what: texts.get(`drill.thing.${thing}`, { name: name.replace(`${report.namespace}.`, ''), value }),
      }),
    )
    .join('')
  const traces = [
    ...report.cleaned.map((namespace) => paragraph('drill.cleaned', { namespace })),
    ...report.leftBehind.map(({ cause, kind, name }) =>
      paragraph(cause === 'denied' && kind === 'namespace' ? 'drill.left.noRight' : `drill.left.${kind}`, {
        name,
        cause: causeText(cause, language),
      }),
    ),
  ].join('')
  const verdict = [verdictText(report, language), ...verdictNotes(report, language)]
    .map((text) => paragraphFor(io.stdout, text))
    .join('')
  const end =
    verdict + paragraph('drill.end', { lost: lostText(report, language), twice: number(report.twice) })
  out.raw(
    [figures, stepsPart, faultsPart + absencesPart, silencesPart, addressesPart, findingsPart, traces, end]
      .filter(Boolean)
      .join('\n'),
  )
}
