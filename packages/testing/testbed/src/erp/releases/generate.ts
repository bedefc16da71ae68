import { Random } from '@tranca/tool'
import { engines } from '../careless/cases.ts'
import type { Event, Program, Style, Tables } from './program.ts'

/** The programs of the short form. A test says what they must contain, because a change of the generator changes them. */
export const SHORT_SEEDS: readonly number[] = [8, 278, 341, 740, 886]
/** Enough tries for the cluster to call a counter failing. */
const MANY_TRIES = 40

/** The same seed always gives the same program. */
export function generate(seed: number): Program {
  const random = new Random(seed)
  const engine = random.pick(engines)
  const client = random.chance(0.5)
    ? 'typescript'
    : random.pick([
        'python',
        'django',
        ...(engine === 'postgresql' ? (['psycopg2', 'psycopg'] as const) : []),
      ] as const)
  const setup = {
    seed,
    client,
    engine,
    pool: random.pick([1, 1, 2, 4]),
    hasConnector: random.chance(0.5),
    closesPoolFirst: random.chance(0.5),
    retriesAtOnce: random.chance(0.25),
    style: styleOf(client, random),
    tables: tablesOf(random),
  } as const
  const kinds = random.sample(
    ['peak', 'typedIn', 'doubleClick', 'faulty', 'savepoints', 'end', 'move'] as const,
    random.integer(2, 4),
  )
  const events = kinds.flatMap((kind) => eventsOf(kind, setup, random))
  return { ...setup, events: [invoices(random.integer(2, 5)), ...events, invoices(3), { kind: 'end' }] }
}

function invoices(count: number, users = 1): Event {
  return { kind: 'invoices', count, users }
}

function styleOf(client: Program['client'], random: Random): Style {
  const form =
    client === 'django'
      ? 'hook'
      : random.pick(['transaction', 'borrowed', 'draw', 'draw', 'draw', 'hook', 'hook'] as const)
  const hasFramework = form === 'hook' && (client === 'django' || client === 'python')
  if (form === 'transaction' || form === 'borrowed' || hasFramework) return { form }
  const byHand = { form, skipsVerify: random.chance(0.5), settlesLast: random.chance(0.3) }
  if (client !== 'typescript') return byHand
  return { ...byHand, passesError: random.chance(0.6), drawsByCallback: random.chance(0.3) }
}

function tablesOf(random: Random): Tables {
  return {
    key: random.pick([
      'number',
      'id',
      'series, number',
      'number, series',
      'year, number',
      'tenant, number',
    ] as const),
    series: random.pick(['A', '1', 'A&B', 'NF-e']),
    prefix: random.pick(['', '', '', 'INV-']),
    ...(random.chance(0.5) && { ordersAhead: random.pick([0, 1, 1, 2]) }),
    beside: (['lines', 'customers', 'archive'] as const).filter(() => random.chance(0.5)),
  }
}

function eventsOf(
  kind: Exclude<Event['kind'], 'invoices'> | 'peak',
  { pool, style, tables }: Omit<Program, 'events'>,
  random: Random,
): Event[] {
  switch (kind) {
    case 'peak':
      return [invoices(2, pool * random.integer(1, 2) + 1)]
    case 'typedIn':
      return [{ kind, ahead: random.integer(1, 2), hasOrder: random.chance(0.5) }, invoices(5)]
    case 'faulty': {
      const faults = [
        'missingValue',
        'canceled',
        ...(tables.beside.includes('lines') ? (['repeatedLine'] as const) : []),
      ] as const
      // In the releases, each rollback takes a second if `settle` holds the only connection.
      const isSlow = pool === 1 && style.form === 'draw' && !style.settlesLast
      return [
        { kind, fault: random.pick(faults), tries: isSlow ? 3 : random.pick([3, MANY_TRIES, MANY_TRIES]) },
        invoices(2),
      ]
    }
    case 'savepoints':
      return [
        { kind, use: random.pick(['kept', 'afterDraw', 'undoesFirst', 'undoesLast'] as const), count: 3 },
      ]
    case 'move': {
      const how = random.pick(['moved', 'moved', 'renamed', 'copied'] as const)
      const idle = random.pick(
        how === 'renamed' ? (['none', 'stays'] as const) : (['none', 'stays', 'stays', 'starts'] as const),
      )
      return [{ kind, how, idle, count: random.integer(2, 8) }]
    }
    default:
      return [{ kind }]
  }
}
