// Needs: time

import { createHash } from 'node:crypto'
import { testSeed } from '@tranca/tool/random'
import * as fc from 'fast-check'
import t from 'tap'
import { FrameKind, frame, frameHeadSize, prelude, preludeSize } from '../src/backup/format.ts'
import { BackupParser } from '../src/backup/parse.ts'
import { StorageError } from '../src/errors.ts'
import { backupBytes, MemoryDisk } from '../src/index.ts'
import { allEntries, confState, entriesOf, hard, openOn } from './kit.ts'

// A changed byte normally stops at a checksum. Here the checksums are made anew, so that the parser behind them gets it.

type Part = { kind: FrameKind; body: Buffer }

const rows = Array.from({ length: 5 }, (_, at) => ({ key: `k/${at}`, value: { at, text: 'x'.repeat(at) } }))

async function goodParts(): Promise<Part[]> {
  const storage = await openOn(new MemoryDisk())
  await storage.log.append({ hardState: hard(2, 1, 0), entries: entriesOf(1, 7, 2) })
  await storage.checkpoint(rows, { index: 4, term: 2, confState })
  const snapshot = await storage.openSnapshot()
  const names = { clusterId: 'erp', incarnation: '1-c0ffee', nodeId: '1', nodeName: 'n1', software: '0.1.0' }
  const head = { ...names, takenMs: 1, checkpoint: snapshot.meta, index: 7, term: 2 }
  const entries = allEntries(storage).filter(({ index }) => index > 4)
  const pieces: Buffer[] = []
  for await (const piece of backupBytes(head, snapshot, entries)) pieces.push(piece)
  const parts: Part[] = []
  for (let rest = Buffer.concat(pieces).subarray(preludeSize); rest[4] !== FrameKind.end;) {
    const end = frameHeadSize + rest.readUInt32BE(5)
    parts.push({ kind: rest[4] as FrameKind, body: rest.subarray(frameHeadSize, end) })
    rest = rest.subarray(end)
  }
  return parts
}

function outcomeOf(parts: readonly Part[]): string {
  const bytes = Buffer.concat([prelude(), ...parts.map(({ kind, body }) => frame(kind, body))])
  const read: string[] = []
  const parser = new BackupParser({ row: (row) => read.push(JSON.stringify(row)), entry: () => {} })
  try {
    parser.take(Buffer.concat([bytes, frame(FrameKind.end, createHash('sha256').update(bytes).digest())]))
    parser.end()
    return read.sort().join() === rows.map((row) => JSON.stringify(row)).join() ? 'same rows' : 'other rows'
  } catch (error) {
    return error instanceof StorageError ? error.code : String(error)
  }
}

await t.test('a backup with right checksums and wrong parts has the same rows, or is damaged', async (t) => {
  const good = await goodParts()
  t.equal(outcomeOf(good), 'same rows')
  const edit = fc.record({
    part: fc.nat(good.length - 1),
    at: fc.nat(),
    removed: fc.nat(4),
    added: fc.uint8Array({ maxLength: 5 }),
  })
  const order = fc.option(fc.array(fc.nat(good.length - 1), { maxLength: 5 }), { freq: 2 })
  const outcomes = new Set<string>()
  const run = fc.property(fc.array(edit, { maxLength: 2 }), order, (edits, chosen) => {
    const parts = good.map((part) => ({ ...part }))
    for (const { part, at, removed, added } of edits) {
      const { body } = parts[part]!
      const from = at % (body.length + 1)
      parts[part]!.body = Buffer.concat([body.subarray(0, from), added, body.subarray(from + removed)])
    }
    outcomes.add(outcomeOf(chosen?.map((at) => parts[at]!) ?? parts))
  })
  await fc.assert(run, { seed: testSeed(), numRuns: 3_000 })
  t.strictSame([...outcomes].sort(), ['BACKUP_DAMAGED', 'same rows'])
})
