import { readFileSync } from 'node:fs'
import {
  KEY_BODY_SIZE_MAX,
  KEY_FILE_SIZE_MAX,
  PRODUCT_ID_MAX,
  UTC_OFFSET_MINUTES_MAX,
} from '@tranca/license-key'
import { duties as dutyOperations, limits, operationList } from '@tranca/protocol'
import t from 'tap'
import { type CodeRow, codeTable } from '../src/code/tables.ts'
import { commands } from '../src/commands.ts'
import { duties } from '../src/duties.ts'
import type { Commands, Duties, Reads, SessionCommand } from '../src/operation.ts'
import { reads } from '../src/reads.ts'
import type { Row } from '../src/rows.ts'
import { requestCancel } from '../src/session/cancel.ts'
import type { Table } from '../src/table.ts'
import { tables } from '../src/tables.ts'

// The protocol is the contract: what does not keep to it must not compile. Each line under `@ts-expect-error` is a
// mistake that somebody could make; the build fails as soon as one of them is let through.

const misnamed: SessionCommand<'request.cancel'> = {
  ...requestCancel,
  // @ts-expect-error the answer's field is `canceled`
  take: () => ({ ok: true, value: { cancelled: true } }),
}

const unnamed: SessionCommand<'request.cancel'> = {
  ...requestCancel,
  // @ts-expect-error a field of the answer is forgotten
  take: () => ({ ok: true, value: {} }),
}

const waiting: SessionCommand<'request.cancel'> = {
  ...requestCancel,
  // @ts-expect-error the protocol does not say that it may wait
  take: () => undefined,
}

const unknown: SessionCommand<'request.cancel'> = {
  ...requestCancel,
  // @ts-expect-error there is no such cause
  look: () => ({ ok: false, cause: 'notInTheMood', detail: {} }),
}

const { 'lock.acquire': _command, ...lessCommands } = commands
const { 'lock.get': _read, ...lessReads } = reads
const { 'session.expire': _duty, ...lessDuties } = duties
// @ts-expect-error a command is forgotten
const forgottenCommand: Commands = lessCommands
// @ts-expect-error a read is forgotten
const forgottenRead: Reads = lessReads
// @ts-expect-error a duty is forgotten
const forgottenDuty: Duties = lessDuties

/** A new kind of row, as somebody writes it who does not know of the tables. */
class Strange {
  dirtyAt = -1
  stored = false
  gone = false
  rowKey(): 'A/1' {
    return 'A/1'
  }
  rowValue(): CodeRow {
    return [1, 'ana', 0, 1]
  }
}
// @ts-expect-error there is no table with this prefix
const tableless: Row = new Strange()
const { k: _table, ...lessTables } = tables
// @ts-expect-error a table is forgotten: its rows would be lost with the next restart
const forgottenTable: typeof tables = lessTables
// @ts-expect-error rows are written with another prefix than their table has
const misplaced: Table<'k', CodeRow> = { ...codeTable, rows: () => [new Strange()] }
// @ts-expect-error the row has another form than the shape says
const misshaped: Table<'k', CodeRow> = { ...codeTable, shape: (_key, _value) => [1, 'ana', '0', 1] }

t.test('each operation of the protocol is in one table of the ledger, and nothing else', async (t) => {
  const namesOf = (kind: string) => operationList.filter((one) => one.kind === kind).map(({ name }) => name)
  // The node takes a call apart: the ledger gets the command in it.
  const applied = namesOf('command').filter((name) => name !== 'session.call')
  t.same(Object.keys(commands).sort(), applied.sort())
  t.same(Object.keys(reads).sort(), namesOf('read').sort())
  t.same(Object.keys(duties).sort(), Object.keys(dutyOperations).sort())
  const mistakes = [misnamed, unnamed, waiting, unknown, forgottenCommand, forgottenRead, forgottenDuty]
  const rows = [tableless, forgottenTable, misplaced, misshaped]
  t.equal(mistakes.length + rows.length, 11, 'and the compiler refused all of these')
})

t.test('the README names the rows of each table', async (t) => {
  const text = readFileSync(new URL('../../README.md', import.meta.url), 'utf8')
  const named = [...text.matchAll(/`(\w)(?:\/[^`]*)?`/g)].map(([, prefix]) => prefix!)
  t.same([...new Set(named)].sort(), Object.keys(tables).sort())
})

t.test('a key file and the protocol have the same limits', async (t) => {
  t.equal(KEY_FILE_SIZE_MAX, limits.keyFileSizeMax)
  t.equal(KEY_BODY_SIZE_MAX, limits.keyBodySizeMax)
  t.equal(PRODUCT_ID_MAX, limits.productMax)
  t.equal(UTC_OFFSET_MINUTES_MAX, limits.utcOffsetMinutesMax)
})
