import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import t, { type Test } from 'tap'

const files = new URL('../../files/', import.meta.url)
const script = readFileSync(new URL('debian/scripts/prerm', files), 'utf8')

/** Runs the script with programs that only print their arguments, and with `doctor` in place of `tranca`. */
function run(t: Test, { action = 'remove', doctor = 'echo ok', hasSystemd = true, lang = 'C' }) {
  const folder = t.testdir({ 'node.yml': 'cluster: erp\nid: 2\nmembers:\n  - id: 1\n' })
  const programs = { tranca: doctor, systemctl: 'echo "$@"', 'start-stop-daemon': 'echo "$@"' }
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
  const here = script
    .replaceAll('/run/systemd/system', hasSystemd ? '.' : 'absent')
    .replaceAll('/etc/tranca', '.')
  const env = { PATH: `${folder}:${process.env.PATH}`, LANG: lang }
  const ended = spawnSync('sh', ['-c', here, 'prerm', action], { cwd: folder, env, encoding: 'utf8' })
  t.equal(ended.status, 0)
  return ended
}

const skip = process.platform !== 'linux' && 'the script is for Debian'
await t.test('a removal stops every unit of the package, and an upgrade stops none', { skip }, async (t) => {
  const stops = run(t, {}).stdout.match(/^(stop|disable --now) .*/gm)!
  const patterns = stops.flatMap((line) => line.split(' '))
  const units = [...readdirSync(new URL('systemd', files)), 'tranca-invite.service']
  t.strictSame(
    units.filter((unit) => !patterns.some((pattern) => matchesGlob(unit, pattern))),
    [],
  )
  t.match(run(t, { hasSystemd: false }).stdout, /^--stop .*--exec \/usr\/lib\/tranca\/bin\/node\n$/)
  t.equal(run(t, { action: 'upgrade' }).stdout, '')
})

await t.test('a removal warns only if the cluster depends on this member', { skip }, async (t) => {
  const doctor = 'echo "BAD $*"; exit 1'
  t.match(run(t, { doctor }).stderr, /^BAD doctor --before-stop 2\ntranca: WARNING: .*grants no licenses/s)
  t.match(run(t, { doctor, lang: 'pt_BR.UTF-8' }).stderr, 'ATENÇÃO')
  t.equal(run(t, {}).stderr, '')
  t.equal(run(t, { doctor: 'echo nobody answers >&2; exit 3' }).stderr, '')
})
