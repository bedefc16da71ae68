import type { Postgres } from '../../postgres.ts'
import type { Check } from '../../runner.ts'

const NUMBERED = "SELECT id, substr(name, 2)::int AS number FROM sale_order WHERE name ~ '^S[0-9]+$'"

/** Each query finds the violations of a promise in Odoo's tables. `numbered` has the sales orders. */
export const queries = {
  twice:
    "SELECT number || ' is on ' || count(*) || ' orders' FROM numbered GROUP BY number HAVING count(*) > 1",
  missing: (except: readonly number[] = []) => `
    SELECT number || ' is missing' FROM generate_series(1, (SELECT max(number) FROM numbered)) AS number
      WHERE number NOT IN (SELECT number FROM numbered) AND number <> ALL ('{${except}}')`,
  used: (numbers: readonly number[]) =>
    `SELECT number || ' is on an order' FROM numbered WHERE number = ANY ('{${numbers}}')`,
  lost: (ids: readonly number[]) => `
    SELECT 'order ' || id FROM unnest('{${ids}}'::int[]) AS id WHERE id NOT IN (SELECT id FROM numbered)`,
  notFromTranca: (after: number) => `
    SELECT number || ' is only in one of sale_order and tranca_numbers' FROM numbered
      FULL JOIN (SELECT serial_no::int AS number FROM tranca_numbers WHERE aborted = 0 AND counter NOT LIKE '#%') AS recorded
      USING (number) WHERE number > ${after} AND (numbered.number IS NULL OR recorded.number IS NULL)`,
}

export async function judge(
  postgres: Postgres,
  database: string,
  promises: Readonly<Record<string, string>>,
): Promise<Check[]> {
  const checks: Check[] = []
  for (const [promise, sql] of Object.entries(promises)) {
    const rows = await postgres.query<object>(`WITH numbered AS (${NUMBERED}) ${sql}`, database)
    checks.push({ promise, violations: rows.map((row) => String(Object.values(row)[0])) })
  }
  return checks
}
