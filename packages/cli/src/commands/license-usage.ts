import type { ResultOf } from '@tranca/client'
import { isCounted } from '@tranca/license-key/internal'
import { formatCsv } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, type LeafSpec, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { complaint } from '../errors.ts'
import { collectFor } from '../lists.ts'
import { wholeNumber } from '../numbers.ts'
import { rowLimit, warnOfMore } from '../pages.ts'
import {
  coverageOf,
  type QueryOptions,
  queryOf,
  readHomologation,
  readUsage,
  sayPart,
  type Usage,
  warnOfCoverage,
} from './usage-query.ts'
import { sayValidity } from './validity-line.ts'

type Row = ResultOf<'license.usage'>['rows'][number]

const HOUR_MS = 3_600_000
const TOP_DEFAULT = 10
const TOP_MAX = 10_000
const views = ['product', 'feature', 'user', 'company', 'companyProduct', 'hour'] as const
type By = (typeof views)[number]

interface ExportOptions {
  readonly export?: string
  readonly limit?: string
}

const periodOptions: NonNullable<LeafSpec['options']> = [
  ['--from <moment>', 'option.fromMoment', '24h'],
  ['--to <moment>', 'option.toMoment'],
  ['--homologation', 'option.onlyHomologation'],
]

export function addLicenseUsage(kit: Kit, license: Command): void {
  leaf(
    kit,
    license,
    {
      name: 'usage',
      help: 'help.license.usage',
      options: [
        [`--by <${views.join('|')}>`, 'option.by', 'product'],
        ...periodOptions,
        ['--export <csv|json>', 'option.export'],
        ['--limit <count>', 'option.limit', '1000'],
      ],
      shared: 'nodes',
      examples: [
        'tranca license usage',
        'tranca license usage --by user --from 7d',
        'tranca license usage --by hour --from 2026-11-01 --to 2026-12-01 --export csv > november.csv',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    usage,
  )
  leaf(
    kit,
    license,
    {
      name: 'top',
      help: 'help.license.top',
      options: [
        [`--by <${views.join('|')}>`, 'option.by', 'user'],
        ...periodOptions,
        ['--count <count>', 'option.top', String(TOP_DEFAULT)],
      ],
      shared: 'nodes',
      examples: [
        'tranca license top',
        'tranca license top --by company --from 30d --count 20',
        'tranca license top --by product -o json',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    top,
  )
  leaf(
    kit,
    license,
    {
      name: 'denials',
      help: 'help.license.denials',
      options: [['--limit <count>', 'option.limit', '1000']],
      shared: 'nodes',
      examples: [
        'tranca license denials',
        'tranca license denials --limit 20',
        'tranca license denials -o json',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    denials,
  )
  leaf(
    kit,
    license,
    {
      name: 'report',
      help: 'help.license.report',
      options: [...periodOptions, ['--export <csv|json>', 'option.export']],
      shared: 'nodes',
      examples: [
        'tranca license report',
        'tranca license report --from 30d --export csv > licenses.csv',
        'tranca license report --from 2026-11-01 --to 2026-12-01 -o json',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    report,
  )
}

function byOf(text: string | undefined, absent: By): By {
  const found = views.find((each) => each === (text ?? absent))
  if (found === undefined) throw complaint('notAmong', { flag: '--by', text, allowed: views.join(', ') })
  return found
}

function exportOf(text: string | undefined): 'csv' | 'json' | undefined {
  if (text === undefined || text === 'csv' || text === 'json') return text
  throw complaint('notEither', { flag: '--export', text, some: 'csv', last: 'json' })
}

type UsageOptions = QueryOptions & ExportOptions & { readonly by?: string }

async function usage(context: Context, options: UsageOptions): Promise<void> {
  const { out } = context
  const by = byOf(options.by, 'product')
  const wanted = exportOf(options.export)
  const query = queryOf(context, options, by)
  // An export has no default row limit, because a cut export would be mistaken for a complete one.
  const isWhole = wanted !== undefined && options.limit === undefined
  const limit = isWhole ? Number.MAX_SAFE_INTEGER : rowLimit(options.limit)
  const used = await readUsage(context, query, limit)
  const { rows, total } = used
  if (wanted !== undefined) warnOfCoverage(context, query, used)
  if (wanted === 'csv') out.raw(usageCsv(by, rows))
  else if (wanted === 'json') out.raw(`${JSON.stringify(rows, null, 2)}\n`)
  else {
    const apart = await readHomologation(context, query, used, limit)
    out.data(rows, () => {
      sayPart(context, used)
      usageTable(context, by, rows)
      if (apart !== undefined) {
        out.line('')
        out.line(context.texts.get('say.homologationApart'))
        usageTable(context, by, apart.rows)
        warnOfMore(out, limit, apart.total)
      }
      out.line('')
      out.line(coverageOf(context, used))
      out.line(context.texts.get('say.usageKept', { days: used.usageDays }))
    })
  }
  warnOfMore(out, limit, total)
}

type TopOptions = QueryOptions & { readonly by?: string; readonly count?: string }

async function top(context: Context, options: TopOptions): Promise<void> {
  const { out } = context
  const by = byOf(options.by, 'user')
  const count = wholeNumber('--count', options.count, 1, TOP_MAX) ?? TOP_DEFAULT
  const used = await readUsage(context, queryOf(context, options, by))
  const most = used.rows.toSorted((a, b) => b.unitMs - a.unitMs || b.checkouts - a.checkouts).slice(0, count)
  out.data(most, () => {
    sayPart(context, used)
    usageTable(context, by, most)
    out.line('')
    out.line(coverageOf(context, used))
  })
}

function usageTable({ out }: Context, by: By, rows: readonly Row[]): void {
  out.table(
    [by, 'name', 'unitHours', 'checkouts', 'peak', 'connections', 'denied', 'causes'],
    rows.map((row) => [
      by === 'hour' ? formatMoment(Date.parse(row.key)) : row.key,
      row.name === row.key ? undefined : row.name,
      hours(row.unitMs),
      row.checkouts,
      row.peak,
      row.peakConnections,
      row.denied,
      causesText(row.denials),
    ]),
  )
}

/** Returns the license usage as CSV. Programs read the column titles, so they are not translated. */
function usageCsv(by: By, rows: readonly Row[]): string {
  return formatCsv(
    [by, 'name', 'unitMs', 'checkouts', 'peak', 'peakConnections', 'denied', 'denials'],
    rows.map((row) => [
      row.key,
      row.name,
      row.unitMs,
      row.checkouts,
      row.peak,
      row.peakConnections,
      row.denied,
      causesText(row.denials),
    ]),
  )
}

function hours(unitMs: number): string {
  return (unitMs / HOUR_MS).toFixed(1)
}

/** Formats the counts of refusals by cause, the most frequent first, such as `exhausted 3, overMax 1`. */
function causesText(denials: Readonly<Record<string, number>>): string {
  return Object.entries(denials)
    .toSorted(([, a], [, b]) => b - a)
    .map(([cause, count]) => `${cause} ${count}`)
    .join(', ')
}

async function denials(context: Context, options: { limit?: string }): Promise<void> {
  const { out } = context
  const limit = rowLimit(options.limit)
  const { rows, total } = await context.withAdmin((admin) =>
    collectFor(context)(admin, { op: 'license.denials' }, 'denials', { limit }),
  )
  out.data(rows, () => {
    out.table(
      ['since', 'cause', 'feature', 'product', 'user', 'group', 'company', 'host', 'owner', 'client'],
      rows.map((each) => [
        formatMoment(each.atMs),
        out.word(each.cause),
        each.feature,
        each.product === 0 ? undefined : each.product,
        each.user,
        each.group,
        each.company,
        each.host,
        each.owner,
        each.client,
      ]),
    )
  })
  warnOfMore(out, limit, total)
  if (rows.length > 0) return
  const { usageDays } = await context.ask({ op: 'license.usage', fromMs: 0, toMs: 0, by: 'product' })
  if (usageDays === 0) out.say('say.refusalsNotKept')
}

type Pool = ResultOf<'license.list'>['products'][number]
type ReportLine = Omit<Row, 'key'> &
  Readonly<Record<'product' | 'total' | 'usedNow' | 'averageUnits', number>>

function poolsOf(all: readonly Pool[], { installations = ['production', 'development'] }: Usage): Pool[] {
  return all.filter(({ installation }) => installations.includes(installation))
}

function sumOf(pools: readonly Pool[], field: 'total' | 'used' | 'peak' | 'peakConnections'): number {
  return pools.reduce((sum, pool) => sum + pool[field], 0)
}

/** Returns one line of the license report for each product. `spanMs` is the time for which there is usage data. */
function reportLines(all: readonly Pool[], usage: Usage, spanMs: number): ReportLine[] {
  const pools = poolsOf(all, usage)
  const used = new Map(usage.rows.map((row) => [Number(row.key), row]))
  return [...new Set([...pools.map(({ product }) => product), ...used.keys()])].map((product) => {
    const own = pools.filter((pool) => pool.product === product)
    const row = used.get(product)
    return {
      product,
      name: own[0]?.name ?? row?.name ?? '',
      total: sumOf(own, 'total'),
      usedNow: sumOf(own, 'used'),
      peak: row?.peak ?? 0,
      peakConnections: row?.peakConnections ?? 0,
      averageUnits: Math.round(((row?.unitMs ?? 0) / Math.max(1, spanMs)) * 100) / 100,
      unitMs: row?.unitMs ?? 0,
      checkouts: row?.checkouts ?? 0,
      denied: row?.denied ?? 0,
      denials: row?.denials ?? {},
    }
  })
}

async function report(context: Context, options: QueryOptions & ExportOptions): Promise<void> {
  const { out, io, texts } = context
  const wanted = exportOf(options.export)
  const query = queryOf(context, options, 'product')
  const used = await readUsage(context, query)
  const apart = await readHomologation(context, query, used)
  const list = await context.ask({ op: 'license.list' })
  const { fromMs } = query
  const { dataFromMs } = used
  const toMs = Math.min(query.toMs, io.now())
  const spanMs = toMs - Math.max(fromMs, dataFromMs ?? 0)
  const products = reportLines(list.products, used, spanMs)
  const homologation = apart === undefined ? [] : reportLines(list.products, apart, spanMs)
  // The cluster's peaks include all installation types. So they are capped by those of the pools in this report.
  const pools = poolsOf(list.products, used)
  const withUnits = pools.filter(({ nature }) => isCounted(nature))
  const isMixed = sumOf(pools, 'peakConnections') < sumOf(list.products, 'peakConnections')
  const peaks = {
    ...list.peaks,
    ...(isMixed && {
      units: Math.min(list.peaks.units, sumOf(withUnits, 'peak')),
      connections: Math.min(list.peaks.connections, sumOf(pools, 'peakConnections')),
    }),
  }
  const data = { fromMs, toMs, dataFromMs, validity: list.validity, peaks, products, homologation }
  if (wanted !== undefined) warnOfCoverage(context, query, used)
  if (wanted === 'json') {
    out.raw(`${JSON.stringify(data, null, 2)}\n`)
    return
  }
  if (wanted === 'csv') {
    const titles = [
      'product',
      'name',
      'total',
      'usedNow',
      'peak',
      'peakConnections',
      'averageUnits',
      'unitMs',
    ]
    out.raw(
      formatCsv(
        [...titles, 'checkouts', 'denied', 'denials'],
        products.map((each) => [
          each.product,
          each.name,
          each.total,
          each.usedNow,
          each.peak,
          each.peakConnections,
          each.averageUnits,
          each.unitMs,
          each.checkouts,
          each.denied,
          causesText(each.denials),
        ]),
      ),
    )
    return
  }
  out.data(data, () => {
    sayValidity(context, list.validity)
    out.line('')
    const { units, connections, sessions } = peaks
    out.line(texts.get('say.period', { from: formatMoment(fromMs), to: formatMoment(toMs) }))
    out.line(coverageOf(context, used))
    out.line(texts.get('say.peaks', { units, connections, sessions }))
    out.line('')
    sayPart(context, used)
    reportTable(context, products)
    if (homologation.length === 0) return
    out.line('')
    out.line(texts.get('say.homologationApart'))
    reportTable(context, homologation)
  })
}

function reportTable({ out }: Context, products: readonly ReportLine[]): void {
  out.table(
    ['product', 'name', 'total', 'used', 'peak', 'average', 'unitHours', 'checkouts', 'denied', 'causes'],
    products.map((each) => [
      each.product,
      each.name,
      each.total,
      each.usedNow,
      each.peak,
      each.averageUnits,
      hours(each.unitMs),
      each.checkouts,
      each.denied,
      causesText(each.denials),
    ]),
  )
}
