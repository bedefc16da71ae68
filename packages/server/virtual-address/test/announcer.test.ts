import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'

const folder = t.testdir()
process.env.PATH = `${folder}:${process.env.PATH}`
const { Announcer } = await import('../src/linux/announcer.ts')

function installArping(script: string): void {
  rmSync(join(folder, 'arping'), { force: true })
  writeFileSync(join(folder, 'arping'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
}

const skip = process.platform === 'win32' && 'needs a shell'

await t.test(
  'without Perl, the other program called arping is refused until the right one is there',
  { skip },
  async (t) => {
    const announcer = new Announcer('10.9.0.10', 'eth0')
    writeFileSync(join(folder, 'perl'), '#!/bin/sh\nexit 2\n', { mode: 0o755 })
    t.teardown(() => rmSync(join(folder, 'perl')))
    installArping("echo 'ARPing 2.23, by its author'; exit 1")
    t.equal(
      await announcer.missingProgram(),
      "this arping is not the one of iputils: install Debian's package iputils-arping",
    )
    installArping("echo 'arping from iputils 20221126'")
    t.equal(await announcer.missingProgram(), undefined)
  },
)

for (const [name, script] of [
  ['is sent', 'exit 0'],
  ['is sent by an arping that misses a reply', 'exit 1'],
] as const) {
  await t.test(`a failed announcement is reported until one ${name}`, { skip }, async (t) => {
    const announcer = new Announcer('10.9.0.10', 'eth0')
    t.teardown(() => announcer.stop())
    installArping("printf 'arping: cap_set_proc: denied\\narping: setuid: denied\\n' >&2; exit 255")
    announcer.start(0)
    while (announcer.failure === undefined) await delay(5)
    t.equal(announcer.failure, 'arping: cap_set_proc: denied; arping: setuid: denied')
    installArping(script)
    announcer.renewed(1)
    while (announcer.failure !== undefined) await delay(5)
  })
}

await t.test('the address is announced again while it stays, for machines behind a cut line', async (t) => {
  const announcer = new Announcer('10.9.0.10', 'eth0')
  // Each announcement begins by looking for its program.
  const attempts = t.capture(announcer, 'missingProgram', async () => 'none in this test')
  const attemptsAt = (nowMs: number): number => {
    announcer.renewed(nowMs)
    return attempts().length
  }
  announcer.start(0)
  t.strictSame([4_000, 5_000, 6_000, 10_000].map(attemptsAt), [0, 1, 0, 1])
  announcer.stop()
  t.equal(attemptsAt(60_000), 0)
})
