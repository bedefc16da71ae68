import { Headings, type HeadingValues } from './columns/headings.ts'
import { parseRows } from './csv.ts'
import {
  cellValue,
  FAILURE,
  FOOTER,
  isStatus,
  MARKUP,
  plainLine,
  RULE,
  unquoted,
  VERTICAL,
  withoutTabs,
} from './query-lines.ts'
import {
  asTyped,
  checkCells,
  plainTitle,
  TITLE_LINE_LENGTH_MAX,
  TITLE_LINES_MAX,
  titlesIn,
} from './read-table.ts'
import { readLines } from './saved/lines.ts'
import { catalog, type Sentence, SentenceError } from './sentences.ts'
import { TOTALS, TotalRows } from './total-rows.ts'

const { say } = catalog(
  {
    titles:
      'no line has the title of the column "{title}": name it so in the query, and print the titles (sqlite3 with -header, psql without -t, mariadb without -N)',
    markup: 'line {line}: this is HTML, XML or JSON, expected a table of text or CSV',
    title: 'line {line}: none of the titles {titles} names the column "{title}": name it so in the query',
    vertical: 'line {line}: each value has a line of its own, expected a table: turn off the expanded output',
    failed: 'line {line}: the query has failed: {text}',
    otherTitles: 'line {line}: a result with other titles begins: give each one as a file of its own',
    twice: 'line {line}: the columns "{first}" and "{second}" mean the same',
    cells:
      "line {line}: '{text}' has {cells} cells, expected {count}: if a value has a separator or a line break, leave its column out",
    quote: 'line {line}: a quote is missing: if a value has a quote, leave its column out',
    count: 'line {line}: the query had {said} rows, and {rows} have arrived',
    cut: 'the output breaks off in line {line}: did the query fail?',
    noFooter:
      'the output ends after line {line} without its count of rows: did the query fail, or is the footer turned off?',
  },
  {
    titles:
      'nenhuma linha tem o título da coluna "{title}": dê esse nome a ela na consulta e mostre os títulos (sqlite3 com -header, psql sem -t, mariadb sem -N)',
    markup: 'linha {line}: isto é HTML, XML ou JSON, esperava-se uma tabela de texto ou CSV',
    title:
      'linha {line}: nenhum dos títulos {titles} indica a coluna "{title}": dê esse nome a ela na consulta',
    vertical: 'linha {line}: cada valor ocupa uma linha, esperava-se uma tabela: desligue a saída expandida',
    failed: 'linha {line}: a consulta falhou: {text}',
    otherTitles:
      'linha {line}: começa um resultado com outros títulos: informe cada um em um arquivo próprio',
    twice: 'linha {line}: as colunas "{first}" e "{second}" significam o mesmo',
    cells:
      "linha {line}: '{text}' tem {cells} células, esperavam-se {count}: se um valor tem um separador ou uma quebra de linha, tire a coluna dele",
    quote: 'linha {line}: faltam aspas: se um valor tem aspas, tire a coluna dele',
    count: 'linha {line}: a consulta teve {said} linhas, e chegaram {rows}',
    cut: 'a saída é interrompida na linha {line}: a consulta falhou?',
    noFooter:
      'a saída termina após a linha {line} sem a contagem de linhas: a consulta falhou, ou o rodapé está desligado?',
  },
)

export interface QueryColumns<Column extends string> {
  /** For each column, a pattern that matches its titles in lower case and without accents. */
  readonly titles: Readonly<Record<Column, RegExp>>
  /**
   * The column that the output must have. `mainTitle` is its usual title. An output of only one column may have any
   * title, or none.
   */
  readonly main: NoInfer<Column>
  readonly mainTitle: string
  /** Titles that name the main column only if no other title does. */
  readonly otherMainTitles?: RegExp
  /** The titles that are also known by their first letters: SQL*Plus cuts a title to the width of its column. */
  readonly wholeTitles?: readonly string[]
  /**
   * Returns true if the text is a value of the main column. This tells whether an output of one column has a line of
   * titles.
   */
  isValue(text: string): boolean
  /**
   * If set, the input need not be the output of an SQL query. It may also be an ERP's report, with arbitrary column
   * titles, group headings and totals. A report's row is returned as an array `cells`, instead of with named columns.
   */
  readonly report?: {
    /**
     * A report's titles for the main column. They count only if no line has one of the titles that a query would use.
     */
    readonly mainTitles: RegExp
    /** The title of the main column, if a person has named it. */
    readonly chosenTitle: string | undefined
    choose(titles: readonly string[]): Promise<string>
  }
}

/** The error for a line of column titles in which no title names the main column, or several do. */
class UnclearTitles extends SentenceError {
  readonly titles: readonly string[]

  constructor(sentence: Sentence, titles: readonly string[]) {
    super(sentence)
    this.titles = titles.filter((title) => title !== '')
  }
}

/** One row of a query's result. A column that the output lacks is absent, and NULL is an empty string. */
export type QueryRow<Column extends string> = {
  readonly line: number
  /**
   * All cells of the row as they are written in the file, if the file is an ERP's report. `headings` then has the
   * values from the group headings above the row.
   */
  readonly cells?: readonly string[]
  readonly headings?: HeadingValues
} & Readonly<Partial<Record<Column, string>>>

/** The line of dashes that `mysql -v` prints above and below each statement that it echoes. */
const ECHO_RULE = '-'.repeat(14)
/** What `mysql -vv` says of a statement without rows. */
const NO_ROWS = /^(?:Empty set|Query OK)\b/
const BORDER = /^\+-[-+]*\+\s*$/
/** Matches a cell with a number, an amount or a date. A line with such a cell is not a line of column titles. */
const FIGURE = /^[^\p{L}\d]*\d\P{L}*$/u
const separators = [';', ',', '\t', '|'] as const
/** Limit on the lines of one quoted cell. */
const QUOTED_LINES_MAX = 10_000
const SHOWN_MAX = 40
const MESSAGE_MAX = 120

interface Layout<Column extends string> {
  /** The text of the line with the column titles, or undefined if the output has none. */
  readonly header: string | undefined
  readonly count: number
  readonly places: readonly (readonly [Column, number])[]
  /**
   * The separator if the output is CSV, whose cells may be quoted. Otherwise it is undefined, and `split` finds the
   * cells.
   */
  readonly separator?: (typeof separators)[number]
  split(line: string): string[]
  /** What follows the last row of a complete output, if the query tool always prints something there. */
  readonly end?: 'footer' | 'border'
  /** The width of each column, if the columns have fixed widths. */
  readonly widths?: readonly number[]
}

/**
 * Reads the result of a query as it arrives, in the forms of psql, mysql, sqlite3, sqlcmd and SQL*Plus, or as CSV. Pages, and
 * results of several queries with the same titles, may follow each other.
 */
export class QueryOutput<Column extends string> {
  rows = 0
  /**
   * How many of the counted rows a spreadsheet may have added: rows with only empty cells, and rows with a report's
   * totals.
   */
  emptyRows = 0
  /** The line of the last row with a cell such as `Total`. A spreadsheet may have added that row. */
  totalsLine: number | undefined
  /** Titles of the columns that are not read. */
  unused: readonly string[] = []
  /**
   * The table's header: its line number, its column titles as written (`titles`) and in lower case without accents
   * (`plain`), and the index of the main column, such as the one with the document numbers (`mainAt`).
   */
  header = { line: 0, titles: [''], plain: [''], mainAt: 0 }
  readonly headings = new Headings()
  readonly #columns: QueryColumns<Column>
  readonly #totals = new TotalRows()
  #chosenTitle: string | undefined
  #layout: Layout<Column> | undefined
  /** The count of rows since the last line of column titles or the last footer. */
  #uncounted = 0
  /**
   * The count of rows above the last line of column titles that no footer has counted. They belong to earlier pages or
   * to another query.
   */
  #earlier = 0
  /** The number of the last line after the end of a result that was taken for a message of the query tool. */
  #messageLine: number | undefined
  /** The count of empty lines among the rows of an output of one column. Each may be a NULL. */
  #blanks = 0
  #isEnded = false
  #hasUncounted = false
  /**
   * The state of the current statement in the output of `mysql -v`: it is being echoed, its count of rows is awaited
   * (`open`), or that count has come. Undefined for other outputs.
   */
  #statement: 'echoed' | 'open' | 'counted' | undefined

  constructor(columns: QueryColumns<Column>) {
    this.#columns = columns
    this.#chosenTitle = columns.report?.chosenTitle
  }

  /** True if the query tool has marked the end of its output, so that no row is missing. */
  get isComplete(): boolean {
    const isEnded = this.#statement === undefined ? this.#isEnded : this.#statement === 'counted'
    return isEnded && !this.#hasUncounted && this.#earlier === 0
  }

  /**
   * Yields the rows of the output in batches.
   *
   * @param isPipe true if a program writes the input, so that a last line without a line end means that it broke off
   * @throws SentenceError, FileError
   */
  async *read(
    chunks: AsyncIterable<Uint8Array>,
    file: string,
    isPipe: boolean,
  ): AsyncGenerator<readonly QueryRow<Column>[]> {
    let waiting: readonly string[] = []
    let first = 1
    for await (const { line, lines, isOpenEnded } of readLines(chunks, file)) {
      if (isPipe && isOpenEnded && !FOOTER.test(lines.at(-1)!.trim()))
        throw new SentenceError(say('cut', { line: line + lines.length - 1 }))
      if (line === 1 && lines[0]?.trimEnd() === ECHO_RULE) this.#statement = 'counted'
      waiting = waiting.concat(
        lines.map((one) => plainLine(this.#statement === undefined ? one : this.#withoutEcho(one))),
      )
      if (this.#layout === undefined && this.#statement !== undefined) {
        const at = waiting.findIndex((one) => one.trim() !== '')
        const skipped = at === -1 ? waiting.length : at
        waiting = waiting.slice(skipped)
        first += skipped
      }
      if (this.#layout === undefined && waiting.length <= TITLE_LINES_MAX) continue
      const { rows, taken } = await this.#take(waiting, first)
      yield rows
      waiting = waiting.slice(taken)
      first += taken
      if (waiting.length > QUOTED_LINES_MAX) throw new SentenceError(say('quote', { line: first }))
    }
    if (this.#layout === undefined && waiting.every((line) => line.trim() === '')) return
    const { rows, taken } = await this.#take(waiting, first)
    if (taken < waiting.length) throw new SentenceError(say('quote', { line: first + taken }))
    yield rows
    if (this.#layout!.end !== undefined && !this.#isEnded)
      throw new SentenceError(say('noFooter', { line: first + taken - 1 }))
  }

  /** Empties the lines that `mysql -v` adds to a result, except its count. */
  #withoutEcho(line: string): string {
    const text = line.trimEnd()
    if (text === ECHO_RULE) {
      if (this.#statement === 'open') this.#hasUncounted = true
      this.#statement = this.#statement === 'echoed' ? 'open' : 'echoed'
      return ''
    }
    if (this.#statement === 'echoed' || text === 'Bye') return ''
    const hasNoRows = NO_ROWS.test(text)
    if (hasNoRows || FOOTER.test(text)) this.#statement = 'counted'
    return hasNoRows ? '' : line
  }

  /**
   * Turns lines into rows, and returns how many lines it has `taken`. The remaining lines begin with a quote that is
   * not closed yet.
   */
  async #take(lines: readonly string[], first: number): Promise<{ rows: QueryRow<Column>[]; taken: number }> {
    const begin = this.#layout === undefined ? await this.#findOrChooseLayout(lines, first) : 0
    const { separator, split } = this.#layout!
    const rows: QueryRow<Column>[] = []
    const add = (at: number, cells?: string[]) => {
      const text = lines[at]!
      if (!this.#isRow(text.trim(), first + at)) return
      const found = cells ?? split(text)
      if (!this.#isEnded || !this.#isMessage(text.trim(), found, first + at))
        this.#addRow(rows, found, text, first + at)
    }
    const body = separator === undefined ? '' : lines.slice(begin).join('\n')
    if (separator !== undefined) checkCells(body, separator, first + begin)
    if (separator === undefined || !body.includes('"')) {
      for (let at = begin; at < lines.length; at += 1) add(at)
      return { rows, taken: lines.length }
    }
    const parsed = parseRows(body, separator)
    for (const { line, cells } of parsed.rows) add(begin + line - 1, cells)
    return { rows, taken: parsed.openQuote === undefined ? lines.length : begin + parsed.openQuote - 1 }
  }

  /**
   * Returns true if the line may be a row. For a line of titles, a border or a footer, it updates the counts and
   * returns false.
   */
  #isRow(text: string, line: number): boolean {
    const { header, end, count } = this.#layout!
    if (text === '') {
      // In an output of one column, an empty line may be a row with NULL.
      if (count === 1 && !this.#isEnded) this.#blanks += 1
      return false
    }
    if (text === header) {
      if (end !== undefined && this.#uncounted > 0 && !this.#isEnded)
        throw new SentenceError(say('noFooter', { line: line - 1 }))
      this.#earlier += this.#uncounted > 0 && !this.#isEnded ? this.#uncounted : 0
      this.#begin(false)
      return false
    }
    if (/^[-+|]/.test(text) && RULE.test(text)) {
      if (end === 'border' && this.#uncounted > 0) this.#isEnded = true
      // A line of dashes below a supposed message shows that the message was the titles of another result. Only a box
      // also has such a line above its titles.
      if (end !== 'border' && this.#messageLine !== undefined)
        throw new SentenceError(say('otherTitles', { line: this.#messageLine }))
      return false
    }
    const footer = FOOTER.exec(text)
    if (footer === null) return !isStatus(text)
    const said = Number(footer[1] ?? footer[2])
    const [all, rows] = [this.#earlier + this.#uncounted, this.#uncounted]
    const counted = [all, rows].find((some) => some <= said && said <= some + this.#blanks)
    if (counted === undefined) throw new SentenceError(say('count', { line, said, rows: all }))
    // The count of a later query says nothing of the earlier rows.
    if (counted < all) this.#hasUncounted = true
    this.rows += said - counted
    this.#earlier = 0
    this.#begin(true)
    return false
  }

  /**
   * Returns true if a line after the end of a result is a message of the query tool. Rows after such a line are
   * refused, because it may have been their column titles.
   */
  #isMessage(text: string, cells: readonly string[], line: number): boolean {
    const { count, places, separator } = this.#layout!
    if (FAILURE.test(text)) throw new SentenceError(say('failed', { line, text: text.slice(0, MESSAGE_MAX) }))
    const value = cells[places.find(([column]) => column === this.#columns.main)![1]]?.trim() ?? ''
    const isLabeled = /^\p{L}[\p{L} ]*: /u.test(text)
    const isRow = cells.length === count && !/\s/.test(value) && this.#columns.isValue(value)
    const hasCells = /[|\t]/.test(text) || (separator !== undefined && cells.length > 1)
    if (isLabeled || (/^\p{L}/u.test(text) && !isRow && !hasCells)) {
      this.#messageLine = line
      return true
    }
    if (this.#messageLine !== undefined)
      throw new SentenceError(say('otherTitles', { line: this.#messageLine }))
    return false
  }

  #begin(isEnded: boolean): void {
    this.#isEnded = isEnded
    this.#messageLine = undefined
    this.#uncounted = 0
    if (this.#earlier === 0) this.#blanks = 0
  }

  #addRow(rows: QueryRow<Column>[], cells: readonly string[], text: string, line: number): void {
    const { count, places } = this.#layout!
    const kind = this.#kindOf(cells)
    if (kind === 'heading') return
    const isTotal = kind === 'footer'
    if (!isTotal && (cells.length < count || cells.slice(count).some((cell) => cell.trim() !== ''))) {
      if (cells.every((cell) => cell.trim() === '')) return
      throw new SentenceError(
        say('cells', { line, text: text.trim().slice(0, SHOWN_MAX), cells: cells.length, count }),
      )
    }
    this.#isEnded = false
    this.#uncounted += 1
    this.rows += 1
    if (isTotal || cells.every((cell) => unquoted(cell) === '')) this.emptyRows += 1
    else if (/tota|soma|sum/i.test(text) && cells.some((cell) => TOTALS.test(unquoted(cell))))
      this.totalsLine = line
    if (isTotal) return
    const isReport = this.#columns.report !== undefined
    const row: Record<string, unknown> = isReport
      ? { line, cells, headings: this.headings.current }
      : { line }
    if (!isReport) for (const [column, at] of places) row[column] = cellValue(cells[at]!)
    rows.push(row as QueryRow<Column>)
  }

  /**
   * Returns whether a line of a report is a group heading or a footer, such as a row of totals. Returns undefined for a
   * data row.
   */
  #kindOf(cells: readonly string[]): 'heading' | 'footer' | undefined {
    const { separator, header } = this.#layout!
    // Only CSV can be a report. Boxes, fixed widths and the separator `|` come from query tools.
    if (this.#columns.report === undefined || separator === undefined || separator === '|') return undefined
    const { mainAt } = this.header
    const kind = header === undefined ? undefined : this.headings.read(cells, mainAt)
    if (kind !== undefined) return kind
    const first = unquoted(cells.find((cell) => cell.trim() !== '') ?? '')
    return this.#totals.isTotal(first, unquoted(cells[mainAt] ?? '')) ? 'footer' : undefined
  }

  async #findOrChooseLayout(lines: readonly string[], first: number): Promise<number> {
    const { report } = this.#columns
    try {
      return this.#findLayout(lines, first)
    } catch (error) {
      if (report === undefined || !(error instanceof UnclearTitles)) throw error
      this.#chosenTitle = await report.choose(error.titles)
      return this.#findLayout(lines, first)
    }
  }

  /** Returns the position of the first line after the titles. */
  #findLayout(lines: readonly string[], first: number): number {
    const { main, mainTitle, titles, otherMainTitles, report } = this.#columns
    const chosen = this.#chosenTitle === undefined ? undefined : plainTitle(this.#chosenTitle)
    const ofQueries = chosen === undefined ? [titles[main], otherMainTitles] : []
    const ofReports =
      chosen === undefined ? report?.mainTitles : { test: (title: string) => title === chosen }
    /**
     * The best candidate so far for a report's line of column titles. A line that names the main column ranks first,
     * then the one with the most cells.
     */
    let likeliest: (TitleLine & { readonly rank: number }) | undefined
    for (const [at, header] of lines.slice(0, TITLE_LINES_MAX).entries()) {
      if (header.length > TITLE_LINE_LENGTH_MAX || header.trim() === '' || RULE.test(header)) continue
      if (MARKUP.test(header)) throw new SentenceError(say('markup', { line: first + at }))
      if (VERTICAL.test(header.trim())) throw new SentenceError(say('vertical', { line: first + at }))
      // The titles of a box are inside it. Above its top are only a caption or the tool's messages.
      if (BORDER.test(lines[at + 1] ?? '') && !header.startsWith('|')) continue
      const isRuled = RULE.test(lines[at + 1] ?? '')
      const areWords = !header.split(/[;,\t|]/).some((cell) => FIGURE.test(cell))
      const forms = formsOf(header, lines[at + 1] ?? '')
      for (const form of forms) {
        const found = form.separator === undefined ? form.split(header) : titlesIn(header, form.separator)
        const texts = found.slice(0, found.findLastIndex((title) => title.trim() !== '') + 1).map(unquoted)
        const named = texts.filter((title) => title !== '')
        const places =
          named.length === 1 && isRuled && form === forms[0]
            ? [[main, texts.length - 1] as const]
            : this.#placesOf(texts, form, first + at, ofQueries)
        if (places.length > 0) return this.#setLayout({ at, header, form, texts }, places, lines, first)
        const isNamed = named.some((title) => ofReports?.test(plainTitle(title)))
        const areTitles = isNamed
          ? areWords || chosen !== undefined
          : named.length > 1 && (isRuled || areWords)
        // A title that stands alone may be the report's caption.
        const isPreferred = isNamed && (named.length > 1 || chosen !== undefined)
        const rank = named.length + (isPreferred ? TITLE_LINE_LENGTH_MAX : 0)
        if (areTitles && rank > (likeliest?.rank ?? 0)) likeliest = { at, header, form, texts, rank }
      }
    }
    const failed = lines.findIndex((line) => FAILURE.test(line))
    if (failed !== -1)
      throw new SentenceError(
        say('failed', { line: first + failed, text: lines[failed]!.slice(0, MESSAGE_MAX) }),
      )
    if (likeliest === undefined) return this.#takeAsOneColumn(lines)
    const { at, form, texts } = likeliest
    const places = this.#placesOf(texts, form, first + at, [ofReports])
    if (places.length > 0) return this.#setLayout(likeliest, places, lines, first)
    const shown = texts.filter(Boolean).join(', ').slice(0, MESSAGE_MAX)
    throw new UnclearTitles(say('title', { line: first + at, titles: shown, title: mainTitle }), texts)
  }

  #setLayout(
    { at, header, form, texts }: TitleLine,
    places: Layout<Column>['places'],
    lines: readonly string[],
    first: number,
  ): number {
    const mainAt = places.find(([column]) => column === this.#columns.main)![1]
    this.header = { line: first + at, titles: [...texts], plain: this.#plainTitles(texts, form), mainAt }
    const { separator } = form
    if (separator !== undefined)
      for (const line of lines.slice(0, at))
        if (line.length <= TITLE_LINE_LENGTH_MAX) this.headings.readAbove(titlesIn(line, separator))
    this.unused = texts.filter((title, place) => title !== '' && !places.some(([, used]) => used === place))
    this.#layout = { ...form, header: header.trim(), count: texts.length, places }
    return at + 1
  }

  #plainTitles(texts: readonly string[], { widths }: Form): string[] {
    return texts.map((text, place) => {
      const title = plainTitle(text)
      const isCut = text.length === widths?.[place] && /^[A-Z]{2,}$/.test(text)
      return (isCut && this.#columns.wholeTitles?.find((whole) => whole.startsWith(title))) || title
    })
  }

  /** Returns the position of each known column among the titles. The result is empty if the main column is missing. */
  #placesOf(
    texts: readonly string[],
    form: Form,
    line: number,
    mainTitles: readonly TitleForm[],
  ): (readonly [Column, number])[] {
    const { titles, main } = this.#columns
    const plain = this.#plainTitles(texts, form)
    const matches = (form: TitleForm) => plain.flatMap((title, place) => (form?.test(title) ? [place] : []))
    const ofMain = mainTitles.map(matches).find((places) => places.length > 0)
    if (ofMain === undefined) return []
    return (Object.keys(titles) as Column[]).flatMap((column) => {
      const [place, second] = column === main ? ofMain : matches(titles[column])
      if (second === undefined) return place === undefined ? [] : [[column, place] as const]
      const twice = say('twice', { line, first: texts[place!]!, second: texts[second]! })
      throw column === main && plain[place!] !== plain[second]
        ? new UnclearTitles(twice, texts)
        : new SentenceError(twice)
    })
  }

  #takeAsOneColumn(lines: readonly string[]): number {
    const { main, mainTitle, isValue } = this.#columns
    const at = lines.findIndex((line) => line.trim() !== '' && !isStatus(line.trim()))
    const [top = '', next = ''] = lines
      .slice(at)
      .map((line) => asTyped(unquoted(line).replace(/^"(.*)"$/, '$1')))
    const hasTitle = !isValue(top)
    if (/[;,\t|]/.test(top) || (hasTitle && !(/^\S+$/.test(top) && isValue(next))))
      throw new SentenceError(say('titles', { title: mainTitle }))
    this.#layout = {
      ...csvForm(';'),
      header: hasTitle ? lines[at]!.trim() : undefined,
      count: 1,
      places: [[main, 0]],
    }
    if (hasTitle) this.header = { ...this.header, titles: [top], plain: [plainTitle(top)] }
    return hasTitle ? at + 1 : 0
  }
}

type Form = Pick<Layout<never>, 'separator' | 'split' | 'end' | 'widths'>
type TitleForm = Pick<RegExp, 'test'> | undefined

interface TitleLine {
  readonly at: number
  readonly header: string
  readonly form: Form
  readonly texts: readonly string[]
}

function csvForm(separator: (typeof separators)[number]): Form {
  return { separator, split: (line) => line.split(separator) }
}

/**
 * Returns the table formats that a line of column titles and the line below it may belong to, the most likely first.
 */
function formsOf(header: string, below: string): Form[] {
  if (BORDER.test(below)) return [{ end: 'border', split: (line) => line.trim().slice(1, -1).split('|') }]
  const isRuled = RULE.test(below) && below.startsWith('-')
  if (isRuled && header.startsWith(' ') && /^[-+]+\s*$/.test(below))
    return [{ end: 'footer', split: (line) => line.split('|') }]
  if (isRuled && /^[- ]+$/.test(below))
    return [
      {
        split: splitterOf(below),
        widths: below
          .trim()
          .split(/ +/)
          .map(({ length }) => length),
      },
    ]
  const counts = (separator: (typeof separators)[number]) => titlesIn(header, separator).length
  return separators.toSorted((a, b) => counts(b) - counts(a)).map(csvForm)
}

/**
 * Returns a function that splits a row whose cells are separated by spaces. The cells are as wide as the dashes under
 * their titles, or one space apart (`sqlcmd -W`).
 */
function splitterOf(rule: string): Form['split'] {
  const begins = [...rule.matchAll(/-+/g)].map(({ index }) => index)
  if (begins.length === 1) return (line) => [line]
  return (tabbed) => {
    const line = withoutTabs(tabbed)
    const isPadded =
      line.length >= begins.at(-1)! - 1 && begins.slice(1).every((at) => (line[at - 1] ?? ' ') === ' ')
    const words = line.split(' ')
    if (!isPadded || (words.length === begins.length && line.length !== rule.length)) return words
    return begins.map((at, place) => line.slice(at, begins[place + 1]))
  }
}
