import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Server } from './ask.ts'
import { Icon } from './icon.tsx'
import { useLive } from './live.tsx'
import { Empty, Notice } from './parts.tsx'
import { changeQuery } from './place.ts'
import type { Page } from './server/listing.ts'

export interface TableColumn<Row> {
  /** Name of the server's column; one that the server does not know cannot be sorted or filtered. */
  readonly name: string
  /** The column's title. If it is empty, only screen readers announce the column. */
  readonly title: string
  /** The text that screen readers announce for an empty title. The default is the word for actions. */
  readonly heard?: string
  readonly cell: (row: Row) => ComponentChildren
  readonly sorted?: boolean
  /** The column's filter in the table's head: a text field, or a choice of values. */
  readonly filter?: 'text' | readonly (readonly [value: string, title: string])[]
  readonly hint?: string
  /** Classes of kit.css: `num`, `low`, `lowest`, `clip`, `lead`, `line`, `half`, `corner`, `skip-narrow`, `wrap`, `meter-cell`. */
  readonly look?: string
}

export interface TableWords {
  /** Returns the text that says how long ago the rows were read. */
  readonly aged: (ageMs: number) => string
  readonly count: (from: number, to: number, total: number) => ComponentChildren
  readonly none: string
  readonly noneHint: ComponentChildren
  readonly noMatch: string
  readonly clear: string
  readonly find: string
  readonly filter: (title: string) => string
  readonly all: string
  readonly rows: string
  readonly previous: string
  readonly next: string
  readonly pages: string
  readonly fresh: (count: number) => string
  readonly trouble: string
  readonly actions: string
}

export interface TableProps<Row> {
  readonly server: Server
  readonly path: string
  readonly title: string
  /** Sort, page and filters: the parameters of the address. */
  readonly query: URLSearchParams
  /** The parameters of the address that select the list instead of filtering it. */
  readonly choices?: readonly string[]
  /** Filters that the page itself sets. */
  readonly fixed?: Readonly<Record<string, string>>
  readonly columns: readonly TableColumn<Row>[]
  readonly rowKey: (row: Row) => string | number
  /** Class of the row: `full`, `near`. */
  readonly rowLook?: (row: Row) => string
  readonly words: TableWords
  readonly bar?: (page: Page<Row> | undefined) => ComponentChildren
  /** True if the bar above the table has a search field. */
  readonly hasSearch?: boolean
  readonly foot?: ComponentChildren
  readonly dense?: boolean
  /** A callback for each page of rows that the server sends. */
  readonly onPage?: (page: Page<Row>) => void
}

const filterPauseMs = 300
const sizes = [50, 100, 200]
const bones = ['a', 'b', 'c', 'd', 'e', 'f']

/** The parameters of the address that do not filter rows. */
const views: ReadonlySet<string> = new Set(['sort', 'page', 'size'])
/** The time after which a request counts as lost. */
const patienceMs = 20_000

/**
 * A list whose rows are filtered, sorted and cut into pages by the server. Values change in place: rows keep their order
 * until the user sorts, turns the page, changes something, or asks for what is new.
 */
export function Table<Row>(props: TableProps<Row>) {
  const { query, columns, rowKey, rowLook, words, title, bar, foot, dense } = props
  const { shown, fresh, trouble, reload } = useRows(props)
  const sort = props.fixed?.sort ?? query.get('sort') ?? ''
  const filters = columns.filter(({ filter }) => filter !== undefined)
  // A telephone hides the table's head with its text filters, so it gets a search field instead.
  const isSearched = !props.hasSearch && filters.some(({ filter }) => filter === 'text')
  // Filters from the address are listed too, because a link may set one that has no field here.
  const chosen = [...query].flatMap(([name, value]) =>
    value === '' || views.has(name) || props.choices?.includes(name) ? [] : [name],
  )
  const isFiltered = chosen.length > 0
  // A list without any rows shows neither search nor explanations.
  const isBare = shown !== undefined && shown.all === 0 && !isFiltered
  const clear = (
    <button
      class="button small"
      type="button"
      onClick={() => changeQuery(Object.fromEntries([...chosen, 'page'].map((name) => [name, ''])))}
    >
      {words.clear}
    </button>
  )
  return (
    <div class="table-box">
      {isSearched && !isBare && (
        <div class="table-bar only-narrow">
          <SearchField name="find" label={words.find} hint={words.find} value={query.get('find') ?? ''} />
        </div>
      )}
      {bar && !isBare && <div class="table-bar">{bar(shown)}</div>}
      {trouble !== '' && (
        <Notice tone="bad" title={words.trouble}>
          {<p>{trouble}</p>}
        </Notice>
      )}
      <section class="table-scroll tall" tabIndex={0} aria-label={title}>
        {/* The roles are explicit, because the CSS for telephones removes a table's implicit ones. */}
        <table role="table" class={`reflow ${dense ? 'dense' : ''}`}>
          <thead role="rowgroup">
            <tr role="row">
              {columns.map((column) => (
                <Head key={column.name} column={column} sort={sort} words={words} />
              ))}
            </tr>
            {filters.length > 0 && !isBare && (
              <tr role="row" class="filters">
                {columns.map((column) => (
                  <td role="cell" key={column.name} class={column.look?.match(/\blow\w*/)?.[0]}>
                    {column.filter && <Filter column={column} query={query} words={words} />}
                  </td>
                ))}
              </tr>
            )}
          </thead>
          <tbody role="rowgroup">
            {shown === undefined &&
              trouble === '' &&
              bones.map((bone) => (
                <tr role="row" key={bone}>
                  {columns.map(({ name, look }) => (
                    <td role="cell" key={name} class={look}>
                      <span class="bone" />
                    </td>
                  ))}
                </tr>
              ))}
            {shown?.rows.map((row) => (
              <tr role="row" key={rowKey(row)} class={rowLook?.(row) ?? ''}>
                {columns.map((column) => (
                  <Cell key={column.name} column={column} row={row} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
        {shown?.rows.length === 0 &&
          (isFiltered ? (
            <Empty title={words.noMatch} action={clear}>
              {shown.all > 0 ? words.count(0, 0, shown.all) : undefined}
            </Empty>
          ) : (
            <Empty title={words.none}>{words.noneHint}</Empty>
          ))}
      </section>
      {shown?.ageMs !== undefined && <p class="panel-foot">{words.aged(shown.ageMs)}</p>}
      {foot !== undefined && !isBare && <p class="panel-foot">{foot}</p>}
      {shown !== undefined && shown.total > 0 && (
        <Paging page={shown} words={words} fresh={fresh} onFresh={reload} clear={isFiltered && clear} />
      )}
    </div>
  )
}

/** A question to the server whose answer has not come yet. */
interface Look {
  readonly goal: string
  readonly sinceMs: number
  readonly stop: AbortController
}

function useRows<Row>({ server, path, query, fixed = {}, rowKey, onPage }: TableProps<Row>) {
  const { beat } = useLive()
  const [shown, setShown] = useState<{ readonly goal: string; readonly page: Page<Row> }>()
  const [fresh, setFresh] = useState(0)
  const [trouble, setTrouble] = useState('')
  const [wish, setWish] = useState(0)
  const asked = new URLSearchParams(query)
  for (const [name, value] of Object.entries(fixed)) asked.set(name, value)
  const address = `${path}?${asked}`
  /** Rows keep their positions for as long as this value stays the same. */
  const goal = `${wish} ${server.changes} ${address}`
  const last = useRef<Look>(undefined)
  useEffect(() => {
    const before = last.current
    // Only one request runs at a time, so that a slow server gets no additional load.
    if (before?.goal === goal && performance.now() - before.sinceMs < patienceMs) return
    before?.stop.abort()
    const own: Look = { goal, sinceMs: performance.now(), stop: new AbortController() }
    last.current = own
    const keep = shown?.goal === goal ? shown.page.rows.map(rowKey) : []
    const full = keep.length === 0 ? address : `${address}&keep=${encodeURIComponent(keep.join(','))}`
    const look = async () => {
      try {
        const page = await server.ask<Page<Row>>(full, { signal: own.stop.signal })
        if (last.current !== own) return
        const kept = new Map(page.kept.map((row) => [rowKey(row), row]))
        const rows = keep.flatMap((key) => kept.get(key) ?? [])
        const known = new Set(keep)
        const news = page.rows.filter((row) => !known.has(rowKey(row))).length
        const isOver = keep.length === 0 || rows.length === 0
        setShown({ goal, page: isOver ? page : { ...page, rows } })
        setFresh(isOver ? 0 : news)
        setTrouble('')
        onPage?.(page)
      } catch (error) {
        if (last.current === own) setTrouble((error as Error).message)
      } finally {
        if (last.current === own) last.current = undefined
      }
    }
    void look()
  }, [goal, beat])
  useEffect(
    () => () => {
      last.current?.stop.abort()
      last.current = undefined
    },
    [],
  )
  return { shown: shown?.page, fresh, trouble, reload: () => setWish((count) => count + 1) }
}

function Head<Row>({ column, sort, words }: { column: TableColumn<Row>; sort: string; words: TableWords }) {
  const { name, title, heard = words.actions, sorted, look = '' } = column
  const order = sort === name ? 'ascending' : sort === `-${name}` ? 'descending' : undefined
  // Numbers and times are mostly wanted with the largest first.
  const first = look.includes('num') ? `-${name}` : name
  const other = sort.startsWith('-') ? name : `-${name}`
  return (
    <th
      role="columnheader"
      scope="col"
      class={look.replace(/lead|line|half|corner|skip-narrow/g, '')}
      aria-sort={order}
    >
      {sorted ? (
        <button
          class="sort"
          type="button"
          onClick={() => changeQuery({ sort: order === undefined ? first : other, page: '' }, true)}
        >
          {title}
          <Icon name="down" />
        </button>
      ) : (
        title || <span class="hidden">{heard}</span>
      )}
    </th>
  )
}

function Cell<Row>({ column, row }: { column: TableColumn<Row>; row: Row }) {
  const { look = '', title, cell } = column
  const isLead = look.includes('lead')
  if (isLead) {
    return (
      <th role="rowheader" scope="row" class={look}>
        {cell(row)}
      </th>
    )
  }
  return (
    <td role="cell" class={look} data-label={title === '' ? undefined : title}>
      {cell(row)}
    </td>
  )
}

function Filter<Row>({
  column,
  query,
  words,
}: {
  column: TableColumn<Row>
  query: URLSearchParams
  words: TableWords
}) {
  const { name, title, filter, hint } = column
  const value = query.get(name) ?? ''
  const label = words.filter(title)
  if (typeof filter === 'object') {
    return (
      <select
        class="input"
        aria-label={label}
        value={value}
        onChange={(event) => changeQuery({ [name]: event.currentTarget.value, page: '' }, true)}
      >
        <option value="">{words.all}</option>
        {filter.map(([one, text]) => (
          <option key={one} value={one}>
            {text}
          </option>
        ))}
      </select>
    )
  }
  return <SearchField name={name} label={label} value={value} hint={hint} />
}

/** A field that filters 300 ms after the last key. */
export function SearchField({
  name,
  label,
  value,
  hint,
  look = '',
}: {
  name: string
  label: string
  value: string
  hint?: string | undefined
  look?: string
}) {
  const [typed, setTyped] = useState(value)
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined)
  const sent = useRef(value)
  // The field follows changes of the address, such as by Back. It ignores those that it caused, which may lag behind
  // the typing.
  useEffect(() => {
    if (value === sent.current) return
    clearTimeout(timer.current)
    sent.current = value
    setTyped(value)
  }, [value])
  useEffect(() => () => clearTimeout(timer.current), [])
  return (
    <input
      class={`input ${look}`}
      type="search"
      aria-label={label}
      placeholder={hint}
      value={typed}
      maxLength={512}
      onInput={(event) => {
        const text = event.currentTarget.value
        setTyped(text)
        clearTimeout(timer.current)
        timer.current = setTimeout(() => {
          sent.current = text
          changeQuery({ [name]: text, page: '' }, true)
        }, filterPauseMs)
      }}
    />
  )
}

function Paging<Row>({
  page: { rows, total, page, size },
  words,
  fresh,
  onFresh,
  clear,
}: {
  page: Page<Row>
  words: TableWords
  fresh: number
  onFresh: () => void
  clear: ComponentChildren
}) {
  const last = Math.max(1, Math.ceil(total / size))
  const from = (page - 1) * size
  const turn = (to: number) => changeQuery({ page: to === 1 ? '' : String(to) })
  const numbers = [...new Set([1, page - 1, page, page + 1, last])].filter((one) => one >= 1 && one <= last)
  return (
    <nav class="paging" aria-label={words.pages}>
      <span>{words.count(from + 1, from + rows.length, total)}</span>
      {clear}
      {fresh > 0 && (
        <button class="button small" type="button" onClick={onFresh}>
          {words.fresh(fresh)}
        </button>
      )}
      {total > sizes[0]! && (
        <label class="push">
          {words.rows}{' '}
          <select
            class="input"
            value={String(size)}
            onChange={(event) => changeQuery({ size: event.currentTarget.value, page: '' }, true)}
          >
            {sizes.map((one) => (
              <option key={one}>{one}</option>
            ))}
          </select>
        </label>
      )}
      {last > 1 && (
        <ol>
          <li>
            <button class="turn" type="button" disabled={page === 1} onClick={() => turn(page - 1)}>
              {words.previous}
            </button>
          </li>
          {numbers.map((one, at) => (
            <li key={one}>
              {at > 0 && one - numbers[at - 1]! > 1 && <span aria-hidden="true">…</span>}
              <button
                class="turn"
                type="button"
                aria-current={one === page ? 'page' : undefined}
                onClick={() => turn(one)}
              >
                {one}
              </button>
            </li>
          ))}
          <li>
            <button class="turn" type="button" disabled={page === last} onClick={() => turn(page + 1)}>
              {words.next}
            </button>
          </li>
        </ol>
      )}
    </nav>
  )
}
