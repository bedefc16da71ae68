import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import type { Check } from '../../runner.ts'
import { STALL_S } from '../rig/run-faults.ts'
import { DATABASE } from './server.ts'
import { LOGINS, type Users } from './users.ts'

const SCOPE = { company: '', branch: '' }

/** Asks Tryton's tables. What the cluster and the users have seen enters the queries as lists. */
export async function judge(given: {
  readonly postgres: Postgres
  readonly cluster: Rig
  readonly users: Users
  readonly invoicesBefore: number
}): Promise<Check[]> {
  const { postgres, cluster, users, invoicesBefore } = given
  const [sequence] = await postgres.query<{ id: number }>('SELECT id FROM ir_sequence_strict', DATABASE)
  const counter = { namespace: DATABASE, name: `strict-${sequence!.id}`, scope: SCOPE }
  const state = await cluster.admin.request({ op: 'sequence.get', ...counter })
  const { gaps } = await cluster.admin.request({ op: 'sequence.gaps', ...counter, limit: 1_000 })
  const { numbers: doubts } = await cluster.admin.request({ op: 'sequence.inDoubt', namespace: DATABASE })
  const { grants } = await cluster.admin.request({ op: 'license.grants' })
  const open = [...state.reserved, ...doubts].map(({ value }) => value)
  const lists = `WITH
    numbered AS (SELECT id, number::int AS number, invoice_date, move FROM account_invoice WHERE number IS NOT NULL),
    gap AS (SELECT generate_series(first, last) AS number
      FROM unnest(${integers(gaps.map((gap) => gap.from))}, ${integers(gaps.map((gap) => gap.to))}) AS range (first, last)),
    recorded AS (SELECT serial_no::int AS number FROM tranca_numbers WHERE aborted = 0 AND counter NOT LIKE '#%')`
  const queries = {
    'no number twice': `
      SELECT number || ' is on ' || count(*) || ' invoices' FROM numbered GROUP BY number HAVING count(*) > 1`,
    // Numbers that came back and wait for the next invoice are the largest ones.
    'every missing number is explained': `
      SELECT number || ' is missing' FROM generate_series(1, ${Number(state.last) - state.free}) AS number
        WHERE number NOT IN (SELECT number FROM numbered UNION SELECT number FROM gap)
      UNION ALL SELECT number || ' is on an invoice, but the cluster calls it unused' FROM numbered
        WHERE number IN (SELECT number FROM gap) OR number > ${Number(state.last) - state.free}`,
    'no gap was declared': `
      SELECT number || ' is a gap' FROM gap WHERE number > ${invoicesBefore}`,
    'nothing is left in doubt': `
      SELECT number || ' is open' FROM unnest(${integers(open)}) AS number`,
    'each number came from Tranca': `
      SELECT number || ' is only in one of account_invoice and tranca_numbers'
        FROM numbered FULL JOIN recorded USING (number)
        WHERE number > ${invoicesBefore} AND (numbered.number IS NULL OR recorded.number IS NULL)`,
    'dates are in the order of the numbers': `
      SELECT number || ' has ' || invoice_date || ', after ' || before
        FROM (SELECT *, lag(invoice_date) OVER (ORDER BY number) AS before FROM numbered) AS pair
        WHERE invoice_date < before`,
    'no posted invoice is lost': `
      SELECT 'invoice ' || id FROM unnest(${integers(users.posted)}) AS id
        WHERE id NOT IN (SELECT id FROM account_invoice WHERE state = 'posted' AND number IS NOT NULL)`,
    'nobody was signed out': `
      SELECT 'a session is gone' FROM unnest(${texts(users.sessionKeys)}) AS key
        WHERE key NOT IN (SELECT key FROM ir_session)
      UNION ALL SELECT '${users.signedOutCount} requests were unauthorized' WHERE ${users.signedOutCount} > 0
      UNION ALL SELECT login || ' has no license' FROM unnest(${texts(LOGINS)}) AS login
        WHERE login <> ALL (${texts(grants.map(({ user }) => user))})`,
    'work never stalled': `
      SELECT 'no invoice for ' || pause FROM (
        SELECT create_date - lag(create_date) OVER (ORDER BY create_date) AS pause
          FROM numbered JOIN account_move ON account_move.id = move WHERE numbered.number > ${invoicesBefore}
      ) AS pauses WHERE pause > interval '${STALL_S} s'`,
  }
  const checks: Check[] = []
  for (const [promise, sql] of Object.entries(queries)) {
    const rows = await postgres.query<object>(`${lists} ${sql}`, DATABASE)
    checks.push({ promise, violations: rows.map((row) => String(Object.values(row)[0])) })
  }
  return checks
}

function integers(values: readonly (string | number)[]): string {
  return `ARRAY[${values.map(Number).join()}]::int[]`
}

function texts(values: readonly string[]): string {
  return `ARRAY[${values.map((value) => `'${value.replaceAll("'", "''")}'`).join()}]::text[]`
}
