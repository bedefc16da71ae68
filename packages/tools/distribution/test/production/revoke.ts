import { cpSync, existsSync, readFileSync } from 'node:fs'
import type { Administrator } from './administrator.ts'
import { LIB } from './erps.ts'
import { kill } from './faults.ts'
import { type ErpRecord, parseRecords, violations } from './records.ts'
import type { Site } from './site.ts'

const MACHINE = 'erp'
const CLIENT = 'appserver-2'
const FOLDER = `/root/${CLIENT}`
/** The command returns when the revocation is in force; an answer that was on its way may still be written down. */
const GRACE_MS = 3_000

/** The drill's ERPs once more, as a second server. */
const programs = {
  'typescript-2': `${LIB}/bin/node ${LIB}/erp.mjs`,
  'python-2': 'python3 /root/erp.py',
  'curl-2': 'bash erp.sh',
}
const names = Object.keys(programs)
const units = names.map((name) => `erp-${name}`).join(' ')

export async function revoke(site: Site, administrator: Administrator): Promise<string> {
  const { machines } = site
  await machines.succeed('n1', `tranca cert client /etc/tranca/certs ${CLIENT} --role client --out ${CLIENT}`)
  await install(site)
  await startWithNewFiles(site)

  await administrator.follow('security.md', 'Revoke a client')
  const revokedMs = Date.now()
  await untilRefused(site, revokedMs)
  await site.untilHealthy()
  const { leader } = await site.leaders()
  await machines.succeed(leader, 'tranca doctor -o json | grep -q clientRevoked')
  await kill(site)
  await site.untilHealthy()
  await untilRefused(site, Date.now())
  const lastMs = Math.max(...recordsOf(site).flatMap(({ atMs, kind }) => (kind === 'number' ? [atMs] : [])))
  if (lastMs > revokedMs + GRACE_MS)
    throw new Error(`${CLIENT} took a number ${lastMs - revokedMs} ms after its revocation`)

  await administrator.follow('security.md', 'Let it in again')
  await startWithNewFiles(site)
  await machines.succeed(MACHINE, `systemctl stop ${units}`)
  const numbers = [...site.erps.records(), ...recordsOf(site)].filter(({ kind }) => kind === 'number')
  const [twice] = violations(numbers, [])
  if (twice !== undefined) throw new Error(twice)
  return lastMs <= revokedMs
    ? 'no number after the command'
    : `last number ${lastMs - revokedMs} ms after the command`
}

/** A program that ends because it is refused starts again, so all of them keep knocking. */
async function install({ machines }: Site): Promise<void> {
  for (const [name, program] of Object.entries(programs)) {
    const output = `append:${FOLDER}/${name}`
    const service = [
      `ExecStart=${program}`,
      `WorkingDirectory=${FOLDER}`,
      'KillMode=mixed',
      'Restart=always',
      'RestartSec=2',
    ]
    const unit = [
      '[Unit]',
      'StartLimitIntervalSec=0',
      '[Service]',
      ...service,
      `StandardOutput=${output}.records`,
      `StandardError=${output}.errors`,
    ]
    machines.addUnit(MACHINE, `erp-${name}`, `${unit.join('\n')}\n`)
  }
  // Its lock has a fixed name.
  await machines.succeed(MACHINE, `mkdir ${FOLDER} && sed 's/"curl"/"curl-2"/g' erp.sh > ${FOLDER}/erp.sh`)
}

/** Returns when each program has taken a number. They know their files by the name of the first server. */
async function startWithNewFiles(site: Site): Promise<void> {
  const { machines } = site
  for (const file of ['ca.crt', `${CLIENT}.crt`, `${CLIENT}.key`]) {
    const copy = `${FOLDER}/credentials/${file.replace(CLIENT, 'appserver-1')}`
    cpSync(machines.path('n1', `${CLIENT}/${file}`), machines.path(MACHINE, copy))
  }
  await machines.succeed(MACHINE, `systemctl daemon-reload && systemctl restart ${units}`)
  const sinceMs = Date.now()
  await site.until(`each program of ${CLIENT} takes a number`, async () =>
    names.every((name) =>
      recordsOf(site).some(({ atMs, erp, kind }) => erp === name && kind === 'number' && atMs > sinceMs),
    ),
  )
}

/** Until each program has been refused anew, and has said why. */
async function untilRefused(site: Site, sinceMs: number): Promise<void> {
  const errorsOf = (name: string) =>
    read(site, `${name}.errors`).match(/has revoked this client/g)?.length ?? 0
  const libraries = ['typescript-2', 'python-2'].map((name) => ({ name, before: errorsOf(name) }))
  await site.until(`each program of ${CLIENT} says that it is revoked`, async () => {
    const isUnknown = ({ atMs, value }: ErpRecord) => atMs > sinceMs && value === 'unauthenticated'
    return libraries.every(({ before, name }) => errorsOf(name) > before) && recordsOf(site).some(isUnknown)
  })
}

function recordsOf(site: Site): ErpRecord[] {
  return names.flatMap((name) => parseRecords(name, read(site, `${name}.records`)))
}

function read({ machines }: Site, name: string): string {
  const file = machines.path(MACHINE, `${FOLDER}/${name}`)
  return existsSync(file) ? readFileSync(file, 'utf8') : ''
}
