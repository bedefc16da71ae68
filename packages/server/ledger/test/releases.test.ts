// Needs: time
// During an upgrade, members of two releases apply one log and compare their rows. logs/workload.ts has made these logs.
import { type Release, releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { firstBuildOf, recordedLogs, switchIfRaised, upgrade } from './logs/records.ts'
import { type Log, Replay } from './logs/replay.ts'
import { rowKindsIn, rowKindsOf } from './logs/row-kinds.ts'

const RESTART_EVERY = 97

function replayed(release: Release, { seed, entries, trace }: Log): Replay {
  const replay = new Replay(firstBuildOf(release))
  for (const [at, entry] of entries.entries()) {
    replay.apply(entry)
    if (!trace.startsWith(replay.trace))
      throw new Error(`seed ${seed}, entry ${at + 1} differs; a new rule needs a new level:\n${replay.last}`)
    switchIfRaised(replay)
    if (at % RESTART_EVERY === seed) replay.restart()
  }
  return replay
}

for (const release of releasesWith('logs')) {
  const { commit, level } = release
  await t.test(`the logs of ${commit} give the answers, events and rows that this release got`, async (t) => {
    const kinds = new Set<string>()
    for (const log of recordedLogs<Log>(release, 'logs')) {
      const replay = replayed(release, log)
      t.equal(replay.digest, log.digest, `seed ${log.seed}`)
      for (const kind of rowKindsIn([...replay.ledger.rows()])) kinds.add(kind)
      t.doesNotThrow(() => upgrade(replay), 'its rows open at the newest level')
    }
    t.strictSame(
      rowKindsOf(level).filter((kind) => !kinds.has(kind)),
      [],
      'the logs reach every kind of row',
    )
  })
}
