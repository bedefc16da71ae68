import t from 'tap'
import { diagnose } from '../src/diagnose.ts'
import { bad } from '../src/finding.ts'
import { withPlatform } from '../src/platform.ts'
import { adviceOf, lineOf, type Style } from '../src/texts/index.ts'
import { cluster, nowMs } from './kit.ts'

const plain = { moment: String, date: String, duration: String, number: String, day: String, said: String }
const style: Style = { language: 'en', ...plain }
const on = (...platforms: string[]) =>
  cluster({ examination: Object.fromEntries(platforms.map((platform, at) => [at + 1, { platform }])) })

t.test('advice about a member has the commands of that member', async (t) => {
  const commandsFor = (name: string) =>
    adviceOf(withPlatform(on('linux', 'win32', 'linux'), bad('alarmJobIdle', { name })), style).filter(
      ({ runsOn }) => runsOn !== undefined,
    )
  t.strictSame(commandsFor('n1'), [
    { text: 'systemctl status tranca-alarm.timer tranca-alarm', runsOn: 'named' },
  ])
  t.strictSame(commandsFor('n2'), [{ text: 'schtasks /query /v /fo list /tn tranca-alarm', runsOn: 'named' }])
})

t.test('advice for any member has the commands of Windows if all members run there', async (t) => {
  const finding = bad('clientCertificateEnded', { name: '/etc/tranca', role: 'client', endMs: nowMs })
  const line = (...platforms: string[]) => lineOf(withPlatform(on(...platforms), finding), style)
  t.match(line('win32', 'win32', 'win32'), /cert client C:\\ProgramData\\Tranca\\certs \/etc\/tranca --role/)
  t.match(line('linux', 'linux', 'linux'), /cert client \/etc\/tranca\/certs /)
})

t.test('the diagnosis marks its findings', async (t) => {
  const platforms = diagnose(on('win32', 'win32', 'win32')).map(({ platform }) => platform)
  t.strictSame([...new Set(platforms)], ['win32'])
})
