import { cpSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { stepsOf } from '@tranca/testbed/transcript'
import { put } from '../../src/image.ts'
import { runStep } from '../package/follow.ts'
import { succeed } from '../package/shell.ts'
import { OUTSIDE } from './outside.ts'
import type { Site } from './site.ts'
import { type Played, unexplained } from './trail-rules.ts'

const page = join(import.meta.dirname, '../../../../../../docs/watching.md')
const FOLDER = '/etc/rsyslog.d'

/** Sets rsyslog up on the machine outside, and has the cluster send to it: both as the manual says. */
export async function startTrail(site: Site): Promise<void> {
  const { machines } = site
  const at = (file: string) => machines.path(OUTSIDE, `${FOLDER}/${file}`)
  put(at('tranca.conf'), /```\n(global\(.*?)```/s.exec(readFileSync(page, 'utf8'))![1]!)
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', at('logs.key')]
  const subject = ['-subj', '/CN=logs', '-addext', 'subjectAltName=IP:10.0.0.25']
  await succeed('openssl', ['req', '-x509', ...key, ...subject, '-out', at('logs.crt')])
  cpSync(at('logs.crt'), machines.path('n1', 'logs.crt'))
  await trustAuthorities(site, 'n1')
  for (const step of stepsOf(page, 'The audit trail')) await runStep(machines, step)
}

/** Gives rsyslog the `ca.crt` of this member, if it takes the trail. */
export async function trustAuthorities({ machines }: Site, member: string): Promise<void> {
  if (!existsSync(machines.path(OUTSIDE, `${FOLDER}/tranca.conf`))) return
  cpSync(machines.path(member, '/etc/tranca/ca.crt'), machines.path(OUTSIDE, `${FOLDER}/ca.crt`))
  await machines.succeed(OUTSIDE, 'systemctl restart rsyslog')
}

/** @throws Error unless rsyslog has all lines, and they explain the acts */
export async function checkTrail(site: Site, played: readonly Played[]): Promise<string> {
  const file = site.machines.path(OUTSIDE, '/var/log/tranca.jsonl')
  const received = () => readFileSync(file, 'utf8').split('\n').slice(0, -1)
  const last = (await site.tranca('history --format json')).trimEnd().split('\n').at(-1)!
  await site.until('rsyslog has the last line of the history', async () => received().includes(last))
  const broken = unexplained(received(), played)
  if (broken.length > 0) throw new Error([...broken, ...received().slice(-60)].join('\n'))
  return `${new Set(received()).size} lines explain ${played.length} acts`
}
