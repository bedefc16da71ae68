import { strict as assert } from 'node:assert'
import { namespaceOf } from '../names.ts'
import type { Table } from '../table.ts'
import { Claimed, type ClaimedRow, claimedShape } from './claims.ts'
import { Confirmed, type ConfirmedRow, confirmedShape, type DatabaseRow, databaseShape } from './database.ts'

export const databaseTable: Table<'B', DatabaseRow> = {
  shape: databaseShape,
  rows: ({ sequences }) => sequences.databases.all(),
  restore({ sequences }, rows) {
    for (const { value } of rows) sequences.databases.link(value).stored = true
  },
}

export const claimedTable: Table<'M', ClaimedRow> = {
  shape: claimedShape,
  rows: ({ sequences }) => sequences.claims.table.values(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const claimed = new Claimed(key, value.claims)
      claimed.stored = true
      sequences.claims.table.set(key, claimed)
    }
  },
}

export const confirmedTable: Table<'W', ConfirmedRow> = {
  shape: confirmedShape,
  *rows({ sequences }) {
    for (const database of sequences.databases.all()) yield* database.confirmed.values()
  },
  restore({ sequences }, rows) {
    for (const { value } of rows) {
      const counter = sequences.counters.get(value.counter)
      assert(counter !== undefined, `there is no counter ${JSON.stringify(value.counter)}`)
      const database = sequences.databases.get(namespaceOf(counter.key), value.database)
      assert(database !== undefined, `there is no database ${value.database}`)
      const confirmed = new Confirmed(database, counter, value.generation, value)
      confirmed.stored = true
      sequences.databases.linkConfirmed(confirmed)
    }
  },
}
