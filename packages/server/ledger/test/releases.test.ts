// Needs: time
// During an upgrade, members of two releases apply one log and compare their rows. logs/workload.ts has made these logs.
import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import * as protocol from '@tranca/protocol'
import { releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { Ledger } from '../src/index.ts'
import { type Log, Replay } from './logs/replay.ts'
import { rowKindsIn, rowKindsOf } from './logs/row-kinds.ts'

const RESTART_EVERY = 97

function replayed({ seed, entries, trace }: Log): Replay {
  const replay = new Replay({ Ledger, protocol })
  for (const [at, entry] of entries.entries()) {
    replay.apply(entry)
    if (!trace.startsWith(replay.trace))
      throw new Error(`seed ${seed}, entry ${at + 1} differs; a new rule needs a new level:\n${replay.last}`)
    if (at % RESTART_EVERY === seed) replay.restart()
  }
  return replay
}

for (const { commit, level } of releasesWith('logs')) {
  await t.test(`the logs of ${commit} give the answers, events and rows that this release got`, async (t) => {
    const file = new URL(`../../testdata/releases/${commit}/logs.json.br`, import.meta.url)
    const kinds = new Set<string>()
    for (const log of JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Log[]) {
      const replay = replayed(log)
      t.equal(replay.digest, log.digest, `seed ${log.seed}`)
      for (const kind of rowKindsIn([...replay.ledger.rows()])) kinds.add(kind)
      replay.ledger.applyDuty({ op: 'level.raised', level: protocol.featureLevel })
      replay.restart()
      t.doesNotThrow(() => replay.ledger.checkInvariants(), 'its rows open at the newest level')
    }
    t.strictSame(
      rowKindsOf(level).filter((kind) => !kinds.has(kind)),
      [],
      'the logs reach every kind of row',
    )
  })
}
