import type { ResultOf } from '@tranca/client'
import { counter, limits, NAMESPACE, WIDTH } from './limits.ts'
import type { Site } from './site.ts'

/** The ERP's tables. Neither has a unique key, so only Tranca keeps a value from being written twice. */
export const SCHEMA = `
  CREATE TABLE invoice (
    id bigserial, number text NOT NULL, client text NOT NULL, is_emergency boolean NOT NULL DEFAULT false);
  CREATE INDEX ON invoice (id);
  -- The holder of the lock reads the largest serial, and writes the next one.
  CREATE TABLE closing (serial int NOT NULL, client text NOT NULL);
  CREATE INDEX ON closing (serial)`

/** One promise, and the values that break it. */
export interface Check {
  readonly promise: string
  readonly broken: readonly string[]
}

export interface TableVerdict {
  readonly clients: readonly {
    readonly client: string
    readonly invoices: number
    readonly emergency: number
  }[]
  readonly closings: number
  /** Numbers without an invoice, by what the cluster says of them. Absent: the drill has ended early. */
  readonly missing?: readonly { readonly state: string; readonly count: number }[]
  readonly checks: readonly Check[]
}

/** Judges the ERP's tables, after all workers have ended. What the cluster says is copied into a table beside them. */
export async function judge(site: Site): Promise<TableVerdict> {
  const { postgres } = site
  const state = await counterOf(site)
  await copyUnused(site, Number(state.last ?? 0))
  const column = (sql: string): Promise<string[]> => valuesOf(site, sql)
  const [returned] = await column(`SELECT count(*) AS value FROM missing WHERE state = 'free'`)
  const surplus = state.free - Number(returned)
  const checks: Check[] = [
    ...(await checkTwice(site)),
    {
      promise: 'every missing number explained',
      broken: await column(`SELECT number || ' is ' || state AS value FROM missing
        WHERE state <> 'free' AND number NOT IN (SELECT number FROM declared) ORDER BY 1`),
    },
    {
      promise: 'no used number listed as unused',
      broken: [
        ...(await column('SELECT number AS value FROM invoice JOIN declared USING (number) ORDER BY 1')),
        ...(surplus === 0 ? [] : [`${surplus} returned numbers have an invoice`]),
        ...(await column(`SELECT number || ' is ahead of the counter' AS value FROM invoice
          WHERE number > '${state.last ?? ''}' ORDER BY 1`)),
      ],
    },
    { promise: 'nothing left in doubt', broken: await unsettledOf(site, new Set()) },
  ]
  const missing = 'SELECT state, count(*)::int AS count FROM missing GROUP BY 1 ORDER BY 1'
  return { ...(await countRows(site)), missing: await postgres.query(missing), checks }
}

/** These promises can be checked while the workers run: what is there twice stays there. */
export async function checkTwice(site: Site): Promise<Check[]> {
  const twice = (column: string, table: string): Promise<string[]> =>
    valuesOf(site, `SELECT ${column} AS value FROM ${table} GROUP BY 1 HAVING count(*) > 1 ORDER BY 1`)
  return [
    { promise: 'no number twice', broken: await twice('number', 'invoice') },
    { promise: 'no lock held twice', broken: await twice(`'closing ' || serial`, 'closing') },
  ]
}

export async function countRows(site: Site): Promise<Pick<TableVerdict, 'clients' | 'closings'>> {
  return {
    clients: await site.postgres.query(`SELECT client, count(*)::int AS invoices,
      count(*) FILTER (WHERE is_emergency)::int AS emergency FROM invoice GROUP BY 1`),
    closings: Number(await valuesOf(site, 'SELECT count(*) AS value FROM closing')),
  }
}

/** The numbers that wait for somebody to settle them, except those that the named living workers have reserved. */
export async function unsettledOf(site: Site, living: ReadonlySet<string>): Promise<string[]> {
  const { reserved } = await counterOf(site)
  const { numbers } = await site.cluster.admin.request({ op: 'sequence.inDoubt', namespace: NAMESPACE })
  const hasEmergency = (await site.postgres.query(`SELECT FROM pg_class WHERE relname = 'tranca_unsettled'`))
    .length
  const ofEmergency = hasEmergency ? (await site.postgres.query('SELECT FROM tranca_unsettled')).length : 0
  return [
    ...reserved.filter(({ client }) => !living.has(client)).map(({ value }) => `${value} is reserved`),
    ...numbers.map(({ value }) => `${value} is in doubt`),
    ...(ofEmergency === 0 ? [] : [`tranca_unsettled has ${ofEmergency} rows`]),
  ]
}

/** A few of the values, for one line. */
export function some(values: readonly string[]): string {
  const more = values.length - limits.valuesShown
  return values.slice(0, limits.valuesShown).join(', ') + (more > 0 ? ` and ${more} more` : '')
}

async function valuesOf({ postgres }: Site, sql: string): Promise<string[]> {
  return (await postgres.query<{ value: unknown }>(sql)).map(({ value }) => String(value))
}

function counterOf({ cluster }: Site): Promise<ResultOf<'sequence.get'>> {
  return cluster.admin.request({ op: 'sequence.get', namespace: NAMESPACE, ...counter })
}

/** Fills `missing` (issued numbers without an invoice) and `declared` (gaps that the tax authority would hear of). */
async function copyUnused({ postgres, cluster: { admin } }: Site, last: number): Promise<void> {
  const series = (from: number, to: number): string =>
    `SELECT lpad(n::text, ${WIDTH}, '0') AS number FROM generate_series(${from}, ${to}) AS n`
  const statements = ['CREATE TABLE missing (number text, state text)', 'CREATE TABLE declared (number text)']
  const asked = { namespace: NAMESPACE, ...counter }
  const absent = await postgres.query<{ number: string }>(
    `${series(1, last)} EXCEPT SELECT number FROM invoice`,
  )
  for (const { number } of absent) {
    const { state } = await admin.request({ op: 'sequence.lookup', ...asked, value: number })
    statements.push(`INSERT INTO missing VALUES ('${number}', '${state}')`)
  }
  let page: ResultOf<'sequence.gaps'> | undefined
  do {
    page = await admin.request({ op: 'sequence.gaps', ...asked, ...(page?.next && { after: page.next }) })
    // A record with the state `used` stands for numbers of an emergency, which documents have.
    for (const { from, to } of page.gaps.filter(({ filing }) => filing?.state !== 'used')) {
      statements.push(`INSERT INTO declared ${series(Number(from), Number(to))}`)
    }
  } while (page.next !== undefined)
  await postgres.query(statements.join(';'))
}
