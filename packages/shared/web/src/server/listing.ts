/** One column of a list: what is sorted, filtered and exported. */
export interface Column<Row> {
  readonly of: (row: Row) => string | number | undefined
  /** How a filter compares: `part` of the text (default), the `whole` value, or a `word` of several. */
  readonly match?: 'part' | 'whole' | 'word'
  /** Returns further text that a filter matches, such as the number beside a name. */
  readonly also?: (row: Row) => string
  /** How an export formats the column's values. By default, they are written as they are. */
  readonly kind?: 'time' | 'duration'
}

export interface Listing<Row> {
  readonly key: (row: Row) => string | number
  readonly columns: Readonly<Record<string, Column<Row>>>
  /** The default order: a column's `name`, or `-name` for the largest first. */
  readonly sort: string
  /** Rows that sort alike stay in the order in which they come. Default: the order of their keys. */
  readonly keepsOrder?: boolean
  /** Columns whose values are counted for the user. */
  readonly counted?: readonly string[]
}

export interface Asked {
  readonly sort: string
  readonly page: number
  readonly size: number
  /** The text to search for in all columns. */
  readonly find: string
  readonly filters: ReadonlyMap<string, string>
  /** The keys of the rows that the page shows now. They are sent again, wherever they now sort. */
  readonly keep: ReadonlySet<string>
}

export interface Page<Row> {
  readonly rows: readonly Row[]
  /** The rows of `keep` that are still there. */
  readonly kept: readonly Row[]
  /** The count of rows that pass the filters. */
  readonly total: number
  readonly all: number
  readonly page: number
  readonly size: number
  /** The age of the rows. It is present only if they were read long ago. */
  readonly ageMs?: number
  /** For each counted column and value, the count of rows that pass the other filters. */
  readonly counts: Readonly<Record<string, Readonly<Record<string, number>>>>
}

export const listingLimits = { sizeMax: 200, size: 50, keepMax: 200, textMax: 512 } as const

/** The error for a query with a parameter or value that the list does not accept. */
export class ListingError extends Error {
  readonly field: string
  readonly value: string
  readonly expected: string

  constructor(field: string, value: string, expected: string) {
    super(`${field} is '${value.slice(0, 48)}', expected ${expected}`)
    this.field = field
    this.value = value.slice(0, 48)
    this.expected = expected
  }
}

/**
 * Reads `?sort=-since&page=2&size=50&find=ana&company=01`.
 *
 * @throws ListingError
 */
export function readAsked<Row>(query: URLSearchParams, listing: Listing<Row>): Asked {
  const names = Object.keys(listing.columns)
  const filters = new Map<string, string>()
  for (const [name, value] of query) {
    if (value.length > listingLimits.textMax && name !== 'keep') {
      throw new ListingError(name, value, `at most ${listingLimits.textMax} characters`)
    }
    if (own.has(name) || value === '') continue
    if (!names.includes(name)) throw new ListingError('(query)', name, [...own, ...names].join(', '))
    filters.set(name, value)
  }
  const sort = query.get('sort') || listing.sort
  if (!names.includes(sort.replace(/^-/, ''))) throw new ListingError('sort', sort, names.join(', '))
  const keep = new Set((query.get('keep') ?? '').split(',').filter((key) => key !== ''))
  if (keep.size > listingLimits.keepMax) {
    throw new ListingError('keep', `${keep.size} keys`, `at most ${listingLimits.keepMax}`)
  }
  return {
    sort,
    page: whole(query, 'page', 1, Number.MAX_SAFE_INTEGER),
    size: whole(query, 'size', listingLimits.size, listingLimits.sizeMax),
    find: query.get('find') ?? '',
    filters,
    keep,
  }
}

const own: ReadonlySet<string> = new Set(['sort', 'page', 'size', 'find', 'keep'])

function whole(query: URLSearchParams, name: string, fallback: number, max: number): number {
  const text = query.get(name)
  if (text === null || text === '') return fallback
  const value = Number(text)
  if (/^\d{1,15}$/.test(text) && value >= 1 && value <= max) return value
  throw new ListingError(name, text, `a whole number from 1 to ${max}`)
}

/** The rows that were asked for, sorted, without pages. */
export function select<Row>(rows: readonly Row[], listing: Listing<Row>, asked: Asked): readonly Row[] {
  return look(rows, listing, asked).found
}

export function pageOf<Row>(rows: readonly Row[], listing: Listing<Row>, asked: Asked): Page<Row> {
  const { found, counts } = look(rows, listing, asked)
  const last = Math.max(1, Math.ceil(found.length / asked.size))
  const page = Math.min(asked.page, last)
  const { keep } = asked
  return {
    rows: found.slice((page - 1) * asked.size, page * asked.size),
    kept: keep.size === 0 ? [] : rows.filter((row) => keep.has(String(listing.key(row)))),
    total: found.length,
    all: rows.length,
    page,
    size: asked.size,
    counts,
  }
}

/** A list that is too long to be held at once. */
export interface Chunks<Row> {
  readonly count: number
  /** All rows, in the order of the listing's `sort`. */
  readonly chunks: AsyncIterable<readonly Row[]>
}

/** As {@link select}. Only the rows that were asked for are held. */
export async function selectOfChunks<Row>(
  { chunks }: Chunks<Row>,
  listing: Listing<Row>,
  asked: Asked,
): Promise<readonly Row[]> {
  const found: (readonly Row[])[] = []
  for await (const rows of chunks) found.push(filtered(rows, listing, asked))
  return sorted(found.flat(), listing, asked.sort)
}

/** As {@link pageOf}. Only the rows up to the page are held, and a list without a filter is read only that far. */
export async function pageOfChunks<Row>(
  { count, chunks }: Chunks<Row>,
  listing: Listing<Row>,
  asked: Asked,
): Promise<Page<Row>> {
  const { sort, find, filters, size, keep } = asked
  const needed = asked.page * size
  const isPlain = sort === listing.sort && find === '' && filters.size === 0 && !listing.counted
  const counts = new Map((listing.counted ?? []).map((name) => [name, new Map<string, number>()]))
  const kept: Row[] = []
  let first: readonly Row[] = []
  let total = 0
  for await (const rows of chunks) {
    const found = filtered(rows, listing, asked)
    total += found.length
    first = (isPlain ? first.concat(found) : sorted(first.concat(found), listing, sort)).slice(0, needed)
    kept.push(...rows.filter((row) => keep.has(String(listing.key(row)))))
    for (const [name, sums] of counts) {
      for (const [value, more] of Object.entries(countsOf(rows, listing, asked, name))) {
        sums.set(value, (sums.get(value) ?? 0) + more)
      }
    }
    if (isPlain && total >= needed && kept.length === keep.size) {
      total = Math.max(total, count)
      break
    }
  }
  const page = Math.min(asked.page, Math.max(1, Math.ceil(total / size)))
  return {
    rows: first.slice((page - 1) * size),
    kept,
    total,
    all: Math.max(total, count),
    page,
    size,
    counts: Object.fromEntries([...counts].map(([name, sums]) => [name, Object.fromEntries(sums)])),
  }
}

interface Found<Row> extends Pick<Page<Row>, 'counts'> {
  readonly found: readonly Row[]
}

/**
 * The cached results for each array of rows. Pages repeat their query each second, and 100,000 rows take long to sort.
 */
const seen = new WeakMap<readonly unknown[], Map<string, Found<unknown>>>()
const seenMax = 16

/**
 * Filters, sorts and counts rows, with a cache.
 *
 * @param listing must be the same in each call with the same rows
 */
function look<Row>(rows: readonly Row[], listing: Listing<Row>, asked: Asked): Found<Row> {
  const answers = seen.getOrInsertComputed(rows, () => new Map())
  const question = JSON.stringify([asked.sort, asked.find, ...asked.filters])
  const known = answers.get(question) as Found<Row> | undefined
  if (known !== undefined) return known
  const counted = listing.counted ?? []
  const answer = {
    found: sorted(filtered(rows, listing, asked), listing, asked.sort),
    counts: Object.fromEntries(counted.map((name) => [name, countsOf(rows, listing, asked, name)])),
  }
  if (answers.size >= seenMax) answers.clear()
  answers.set(question, answer)
  return answer
}

function countsOf<Row>(rows: readonly Row[], listing: Listing<Row>, asked: Asked, name: string) {
  const filters = new Map([...asked.filters].filter(([one]) => one !== name))
  const counts = new Map<string, number>()
  for (const row of filtered(rows, listing, { ...asked, filters })) {
    const { of, match } = listing.columns[name]!
    const value = String(of(row) ?? '')
    for (const one of match === 'word' ? value.split(' ') : [value]) {
      counts.set(one, (counts.get(one) ?? 0) + 1)
    }
  }
  return Object.fromEntries(counts)
}

function filtered<Row>(
  rows: readonly Row[],
  { columns }: Listing<Row>,
  { find, filters }: Asked,
): readonly Row[] {
  const tests = [...filters].map(([name, wanted]) => testOf(columns[name]!, wanted))
  if (find !== '') {
    const searched = Object.values(columns).filter(
      ({ match = 'part', kind }) => match === 'part' && kind === undefined,
    )
    const part = plain(find)
    // The searched columns are joined into one text for each row, because many short texts take several times as long.
    const textOf = (row: Row) => searched.map(({ of, also }) => `${of(row) ?? ''}\n${also?.(row) ?? ''}`)
    tests.push((row) => plain(textOf(row).join('\n')).includes(part))
  }
  return tests.length === 0 ? rows : rows.filter((row) => tests.every((test) => test(row)))
}

function testOf<Row>({ of, also, match }: Column<Row>, wanted: string): (row: Row) => boolean {
  if (match === 'whole') {
    const values = new Set(wanted.split(','))
    return (row) => values.has(String(of(row) ?? ''))
  }
  if (match === 'word') {
    const words = wanted.split(',')
    return (row) => {
      const own = String(of(row) ?? '').split(' ')
      return words.some((word) => own.includes(word))
    }
  }
  const part = plain(wanted)
  return (row) =>
    plain(String(of(row) ?? '')).includes(part) || (also !== undefined && plain(also(row)).includes(part))
}

/** A cache of the unaccented form of each letter that has occurred. */
const letters = new Map<string, string>()
const lettersMax = 10_000

function withoutAccent(letter: string): string {
  const found = letters.get(letter)
  if (found !== undefined) return found
  const own = letter.normalize('NFD').replace(/\p{M}/gu, '')
  if (letters.size >= lettersMax) letters.clear()
  letters.set(letter, own)
  return own
}

/**
 * Removes case and accents, so that `marcia` finds Márcia. It must be fast, because a search may compare a million
 * texts.
 */
function plain(text: string): string {
  return (/^[\n -~]*$/.test(text) ? text : text.replace(/[^\n -~]/gu, withoutAccent)).toLowerCase()
}

const digitsMax = 20

/** Returns the key by which a value is sorted, so that `ws-9` comes before `ws-10`. */
function orderOf(value: string | number | undefined): string | number | undefined {
  if (typeof value !== 'string') return value
  return plain(value).replace(/\d+/g, (digits) => digits.padStart(digitsMax, '0'))
}

function sorted<Row>(
  rows: readonly Row[],
  { columns, key, keepsOrder }: Listing<Row>,
  sort: string,
): readonly Row[] {
  const { of } = columns[sort.replace(/^-/, '')]!
  const sign = sort.startsWith('-') ? -1 : 1
  const keyed = rows.map((row) => ({ row, value: orderOf(of(row)), key: keepsOrder ? 0 : orderOf(key(row)) }))
  keyed.sort((a, b) => sign * compare(a.value, b.value) || compare(a.key, b.key))
  return keyed.map(({ row }) => row)
}

function compare(a: string | number | undefined, b: string | number | undefined): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b
  if (a === undefined || b === undefined) return a === b ? 0 : a === undefined ? -1 : 1
  const [one, other] = [String(a), String(b)]
  return one < other ? -1 : one > other ? 1 : 0
}
