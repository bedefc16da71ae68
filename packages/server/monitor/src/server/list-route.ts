import { type Admin, TrancaError } from '@tranca/client'
import type { ExtraRoute } from '@tranca/gateway'
import { expect, expecting } from '@tranca/messages'
import type { Sentence } from '@tranca/tool/sentences'
import type { Language } from '@tranca/web'
import {
  type Asked,
  csvOf,
  Format,
  type Listing,
  ListingError,
  listingLimits,
  type Page,
  pageOf,
  readAsked,
  select,
  sendCsv,
  takeExport,
} from '@tranca/web/server'
import { exportTitles } from '../texts/export-titles.ts'
import { textsOf } from '../texts/index.ts'
import { withPageProblems } from './numbers/problems.ts'
import type { Aged } from './reading.ts'
import type { Sheet, SheetWords } from './sheets.ts'

/** What a list is asked for, besides filters, sort and page. */
export interface Wish<Choice extends string> {
  readonly language: Language
  /** The value of the filter `namespace`, or empty without that filter. */
  readonly namespace: string
  /** The value of the filter `product`, or empty without that filter. */
  readonly product: string
  readonly choices: Readonly<Record<Choice, string>>
  /** `from` and `to` of the address, for a list that has a range. */
  readonly range: { readonly fromMs?: number | undefined; readonly toMs?: number | undefined }
  /** The reader's time zone, as an IANA name. */
  readonly zone: string
}

export interface List<Row, Choice extends string> {
  readonly name: string
  readonly scope: NonNullable<ExtraRoute['scope']>
  readonly listing: Listing<Row>
  readonly read: (admin: Admin, wish: Wish<Choice>) => Promise<Aged<readonly Row[]>>
  /** A shortcut that returns one page without reading the whole list, or undefined if that page needs the whole list. */
  readonly quick?: (admin: Admin, asked: Asked) => Promise<Aged<Page<Row>> | undefined>
  /** Adds to the rows of one page what would cost too much for the whole list. It keeps their order. */
  readonly detail?: (admin: Admin, rows: readonly Row[]) => Promise<readonly Row[]>
  /** Parameters of the address that `read` needs, with their values. The first one is the default. */
  readonly choices?: Readonly<Record<Choice, readonly string[]>>
  readonly hasRange?: true
  /** The columns of the export. A list that no page shows has none, and exports the columns of `listing`. */
  readonly sheet?: (words: SheetWords, wish: Wish<Choice>, admin: Admin) => Sheet<Row> | Promise<Sheet<Row>>
  /** The name of the exported file, without its extension. Default: `name`. */
  readonly fileName?: string
}

/** The age of rows above which an export reads them again, and a page says how old they are. */
const ageMaxMs = 15_000

/**
 * Returns the function that makes the route of a list.
 *
 * @param renew makes the next reading of each list ask the cluster
 */
export function listRoutes(renew: () => void) {
  return <Row, Choice extends string = never>(list: List<Row, Choice>) =>
    withPageProblems(listRoute(list, renew))
}

/** `GET /v1/monitor/NAME`: one page of a list as JSON; all of it with `format=csv`. */
function listRoute<Row, Choice extends string>(list: List<Row, Choice>, renew: () => void): ExtraRoute {
  const { name, scope, listing, read } = list
  return {
    method: 'GET',
    path: `/v1/monitor/${name}`,
    scope,
    answer: async (visit, { admin }) => {
      const query = new URLSearchParams(visit.query)
      const take = (own: string) => {
        const value = query.get(own) ?? undefined
        query.delete(own)
        return value
      }
      const { isCsv, zone = Intl.DateTimeFormat().resolvedOptions().timeZone } = checked(() =>
        takeExport(query),
      )
      const wanted = take('language')
      const language = wanted === 'en' || wanted === 'pt-BR' ? wanted : visit.language
      const choices = {} as Record<Choice, string>
      for (const [choice, values] of Object.entries(list.choices ?? {}) as [Choice, readonly string[]][]) {
        const value = take(choice) ?? values[0]!
        if (!values.includes(value)) throw wrongField(choice, value, expect('anyOf', { options: values }))
        choices[choice] = value
      }
      const range = list.hasRange
        ? { fromMs: timeOf('from', take('from')), toMs: timeOf('to', take('to')) }
        : {}
      const asked = checked(() => readAsked(query, listing))
      const quick = isCsv ? undefined : await list.quick?.(admin, asked)
      if (quick !== undefined) return visit.send(200, { ...quick.value, ...ageOf(quick) })
      const { namespace = '', product = '' } = Object.fromEntries(asked.filters)
      const wish = { language, choices, range, zone, namespace, product }
      const get = () => read(admin, wish)
      const found = await get()
      if (!isCsv) {
        const page = pageOf(found.value, listing, asked)
        const shown = [...new Set([...page.kept, ...page.rows])]
        const detailed = (await list.detail?.(admin, shown)) ?? shown
        const byRow = new Map(shown.map((row, at) => [row, detailed[at]!]))
        const [rows, kept] = [page.rows, page.kept].map((some) => some.map((row) => byRow.get(row)))
        return visit.send(200, { ...page, rows, kept, ...ageOf(found) })
      }
      const value = await current(found, () => {
        renew()
        return get()
      })
      const words = {
        texts: textsOf(language),
        titles: exportTitles[language],
        format: new Format(language, zone),
      }
      const columns = (await list.sheet?.(words, wish, admin)) ?? listing.columns
      const rows = await withDetail(list, admin, select(value, listing, asked))
      sendCsv(visit.response, list.fileName ?? name, csvOf(rows, { columns }, { language, zone }))
    },
  }
}

/** Adds the detail to the rows of an export, one page at a time. */
async function withDetail<Row>(
  { detail }: Pick<List<Row, never>, 'detail'>,
  admin: Admin,
  rows: readonly Row[],
): Promise<readonly Row[]> {
  if (detail === undefined) return rows
  const all: Row[] = []
  for (let at = 0; at < rows.length; at += listingLimits.size)
    all.push(...(await detail(admin, rows.slice(at, at + listingLimits.size))))
  return all
}

/** Parses a time that is given in milliseconds since 1970. */
function timeOf(field: string, text = ''): number | undefined {
  if (!/^\d{0,15}$/.test(text)) throw wrongField(field, text.slice(0, 48), expect('wholeNumber'))
  return text === '' ? undefined : Number(text)
}

function ageOf({ atMs }: Aged<unknown>): { readonly atMs: number; readonly ageMs?: number } {
  const ageMs = Date.now() - atMs
  return ageMs > ageMaxMs ? { atMs, ageMs } : { atMs }
}

/**
 * Returns fresh rows for an export, because a file cannot show how old its rows are.
 *
 * @throws TrancaError `deadline`
 */
async function current<T>(found: Aged<T>, again: () => Promise<Aged<T>>): Promise<T> {
  if (ageOf(found).ageMs === undefined) return found.value
  const renewed = await again()
  if (renewed.atMs > found.atMs) return renewed.value
  throw new TrancaError('deadline', 'the cluster did not give the whole list in time: try the export again')
}

/** @throws TrancaError `invalid`, with field, value and what was expected */
function checked<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof ListingError)) throw error
    throw wrongField(error.field, error.value, error.expected)
  }
}

export function wrongField(field: string, value: string, expected: Sentence | string): TrancaError {
  return new TrancaError('invalid', `${field} is '${value}', expected ${expected}`, {
    detail: { field, value, ...expecting(expected) },
  })
}
