// Needs: time
// During an upgrade, members of two releases apply one log and compare their rows. Each release's own ledger has answered these
// random commands (random-logs/selection.ts).
import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import * as protocol from '@tranca/protocol'
import { releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { Ledger } from '../src/index.ts'
import { commandsOf } from './random-logs/generator.ts'
import { type Log, Member, successesIn } from './random-logs/member.ts'

for (const { commit, level } of releasesWith('random-logs')) {
  await t.test(`random commands give the answers, events and rows that ${commit} got`, async (t) => {
    const file = new URL(`../../testdata/releases/${commit}/random-logs.json.br`, import.meta.url)
    const logs = JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Log[]
    const missing = new Set(commandsOf(protocol, level).map(({ name }) => name))
    for (const [number, { limits, entries, trace, digest }] of logs.entries()) {
      const member = new Member({ Ledger, protocol }, limits)
      for (const [at, entry] of entries.entries()) {
        const outcome = member.apply(entry)
        if (!trace.startsWith(member.trace)) {
          const today = `${JSON.stringify(outcome.operation)}\n${outcome.text}`
          throw new Error(
            `log ${number}, entry ${at + 1} differs; a new rule needs a new level. Today:\n${today}`,
          )
        }
        for (const name of successesIn(outcome)) missing.delete(name)
      }
      t.equal(member.digest, digest, `log ${number}`)
      member.restart()
      member.ledger.applyDuty({ op: 'level.raised', level: protocol.featureLevel })
      t.doesNotThrow(() => member.ledger.checkInvariants(), 'its rows open at the newest level')
    }
    t.strictSame([...missing], [], 'every command of the release has succeeded')
  })
}
