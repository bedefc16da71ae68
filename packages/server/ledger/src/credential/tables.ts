import type { Table } from '../table.ts'
import { type ClientRow, clientShape } from './client.ts'
import { Client } from './credentials.ts'

export const credentialTable: Table<'K', ClientRow> = {
  shape: clientShape,
  rows: ({ credentials }) => credentials.table.values(),
  restore({ credentials }, rows) {
    for (const { key, value } of rows) {
      const client = new Client(key, value)
      client.stored = true
      credentials.table.set(key, client)
    }
  },
}
