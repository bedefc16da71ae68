// Needs: time
// During an upgrade, members of two releases apply one log and compare their rows. Each release's own ledger has answered these
// random commands (random-logs/selection.ts).
import { releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { firstBuildOf, recordedLogs, switchIfRaised, upgrade } from './logs/records.ts'
import { commandsOf } from './random-logs/generator.ts'
import { type Log, Member, successesIn } from './random-logs/member.ts'

for (const release of releasesWith('random-logs')) {
  const { commit, level } = release
  await t.test(`random commands give the answers, events and rows that ${commit} got`, async (t) => {
    const logs = recordedLogs<Log>(release, 'random-logs')
    const build = firstBuildOf(release)
    const missing = new Set(commandsOf(build.protocol, level).map(({ name }) => name))
    for (const [number, { limits, entries, trace, digest }] of logs.entries()) {
      const member = new Member(build, limits)
      for (const [at, entry] of entries.entries()) {
        const outcome = member.apply(entry)
        if (!trace.startsWith(member.trace)) {
          const today = `${JSON.stringify(outcome.operation)}\n${outcome.text}`
          throw new Error(
            `log ${number}, entry ${at + 1} differs; a new rule needs a new level. Today:\n${today}`,
          )
        }
        for (const name of successesIn(outcome)) missing.delete(name)
        switchIfRaised(member)
      }
      t.equal(member.digest, digest, `log ${number}`)
      t.doesNotThrow(() => upgrade(member), 'its rows open at the newest level')
    }
    t.strictSame([...missing], [], 'every command of the release has succeeded')
  })
}
