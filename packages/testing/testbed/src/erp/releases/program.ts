// A generated program: its tables, its way to draw numbers, and what its users do.
import type { Engine } from '../careless/cases.ts'
import type { Act } from '../drivers/protocol.ts'

export interface Program {
  readonly seed: number
  /** The language or database library that runs the program. `python` means Python with SQLAlchemy. */
  readonly client: 'typescript' | 'python' | 'django' | 'psycopg2' | 'psycopg'
  readonly engine: Engine
  readonly pool: number
  /** The program uses a `Connector`, and not `connect`. */
  readonly hasConnector: boolean
  readonly closesPoolFirst: boolean
  /** A failed document is tried again at once. Otherwise the user pauses until its number is settled. */
  readonly retriesAtOnce: boolean
  readonly style: Style
  readonly tables: Tables
  readonly events: readonly Event[]
}

export type Style = Pick<Act, 'form' | 'skipsVerify' | 'settlesLast' | 'passesError' | 'drawsByCallback'>

export interface Tables {
  /** The primary key of the table of invoices. With `id`, the invoice's number has a unique key of its own. */
  readonly key: 'number' | 'id' | 'series, number' | 'number, series' | 'year, number' | 'tenant, number'
  readonly series: string
  /** The program writes this text before each number. */
  readonly prefix: string
  /** Order numbers have the format of invoice numbers, and are ahead by this count. Absent: they have their own format. */
  readonly ordersAhead?: number
  /** The other tables. `archive` is a table like that of the invoices, in a second schema. */
  readonly beside: readonly ('lines' | 'customers' | 'archive')[]
}

export type Event =
  /** Each user stores this count of invoices, and all users work at the same time. */
  | { readonly kind: 'invoices'; readonly count: number; readonly users: number }
  /** Somebody stores an invoice without Tranca, with a number that is ahead of the counter. */
  | { readonly kind: 'typedIn'; readonly ahead: number; readonly hasOrder: boolean }
  /** An order is invoiced, and then sent a second time. */
  | { readonly kind: 'doubleClick' }
  /** A document that can never be stored is tried again and again. */
  | { readonly kind: 'faulty'; readonly fault: Fault; readonly tries: number }
  | { readonly kind: 'savepoints'; readonly use: SavepointUse; readonly count: number }
  /** The process stores one more invoice, and ends at once. The next event starts a new process. */
  | { readonly kind: 'end' }
  /** The process ends, and the database gets a second name. A new process stores invoices and ends, and lost numbers are declared. */
  | { readonly kind: 'move'; readonly how: Move; readonly idle: Idle; readonly count: number }

export type Fault = 'missingValue' | 'canceled' | 'repeatedLine'

/** `kept`: the savepoint has the draw. `afterDraw`: it undoes a later statement. The others undo the first or the last of two draws. */
export type SavepointUse = 'kept' | 'afterDraw' | 'undoesFirst' | 'undoesLast'

/** `moved`: the copy replaces the original. `renamed`: no original is left. `copied`: the work goes on in the original. */
export type Move = 'moved' | 'renamed' | 'copied'

/** A process that draws nothing: it `stays` on the first database, or `starts` on the database that gets no more invoices. */
export type Idle = 'none' | 'stays' | 'starts'

/** The program in a few lines, for a person. */
export function describe({ seed, style, tables, events, ...process }: Program): string[] {
  const fields = (values: object): string =>
    Object.entries(values)
      .filter(([, value]) => value !== false && String(value) !== '')
      .map(([name, value]) => (value === true ? name : `${name} ${JSON.stringify(value)}`))
      .join(', ')
  return [
    `process: ${fields(process)}`,
    `transactions: ${fields(style)}`,
    `tables: ${fields(tables)}`,
    ...events.map(({ kind, ...rest }, at) => `event ${at + 1}: ${kind} ${fields(rest)}`.trimEnd()),
  ]
}
