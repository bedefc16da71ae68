// The SQL of a generated program: its tables, and the steps of its documents.
import type { Step } from '../drivers/protocol.ts'
import type { Fault, SavepointUse, Tables } from './program.ts'

export const WIDTH = 6
const TENANT = '3f2b8c1e-7a54-4d09-9c66-0b1d2e3f4a5b'

export function numberText(value: number): string {
  return String(value).padStart(WIDTH, '0')
}

/** `archive` is the name of the second schema. */
export function schemaOf({ key, beside }: Tables, archive: string): string[] {
  const invoice = `(id int NOT NULL, number varchar(20) NOT NULL, series varchar(9) NOT NULL, year int NOT NULL,
    tenant uuid NOT NULL, order_no varchar(20) UNIQUE, amount int NOT NULL, PRIMARY KEY (${key})${key === 'id' ? ', UNIQUE (number)' : ''})`
  const others = {
    lines: ['CREATE TABLE line (number varchar(20), item int, PRIMARY KEY (number, item))'],
    customers: [
      'CREATE TABLE customer (id int PRIMARY KEY)',
      'INSERT INTO customer VALUES (1), (2), (3), (4), (5), (6), (7), (8)',
    ],
    archive: [
      `CREATE SCHEMA IF NOT EXISTS ${archive}`,
      `CREATE TABLE IF NOT EXISTS ${archive}.invoice ${invoice}`,
    ],
  }
  return [`CREATE TABLE invoice ${invoice}`, ...beside.flatMap((name) => others[name])]
}

/** The invoice with this id is that of the order with this id. */
export function insertOf(
  { prefix, series, ordersAhead }: Tables,
  id: number,
  { number = '{number}', amount = '100', hasOrder = true } = {},
): string {
  const order = ordersAhead === undefined ? `'ORD-${id}'` : `'${numberText(id + ordersAhead)}'`
  return `INSERT INTO invoice VALUES (${id}, '${prefix}${number}', '${series}', 2026, '${TENANT}', ${hasOrder ? order : 'NULL'}, ${amount})`
}

export function invoiceSteps(tables: Tables, id: number): Step[] {
  return [
    ['draw'],
    ['sql', insertOf(tables, id)],
    ...(tables.beside.includes('lines') ? [lineOf(tables)] : []),
  ]
}

export function faultySteps(tables: Tables, id: number, fault: Fault): Step[] {
  if (fault === 'missingValue') return [['draw'], ['sql', insertOf(tables, id, { amount: 'NULL' })]]
  return [...invoiceSteps(tables, id), fault === 'canceled' ? ['fail'] : lineOf(tables)]
}

export function savepointSteps(tables: Tables, id: number, use: SavepointUse): Step[] {
  const invoice = invoiceSteps(tables, id)
  const undone = (steps: readonly Step[]): Step => ['try', [['savepoint', steps]]]
  const uses: Record<SavepointUse, Step[]> = {
    kept: [['savepoint', invoice]],
    afterDraw: [...invoice, undone([['sql', insertOf(tables, id, { amount: 'NULL' })]])],
    undoesFirst: [undone([...invoice, ['fail']]), ...invoice],
    undoesLast: [...invoice, undone([['draw'], ['fail']])],
  }
  return uses[use]
}

function lineOf({ prefix }: Tables): Step {
  return ['sql', `INSERT INTO line VALUES ('${prefix}{number}', 1)`]
}
