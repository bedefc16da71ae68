/** A cluster of the last release, installed as its own pages said, and its upgrade. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parseDocument } from 'yaml'
import { runStep } from '../package/follow.ts'
import { TPM_SOCKET } from '../package/machines.ts'
import { commandsOf, stepsOf } from '../package/transcript.ts'
import type { EarlierRelease } from './packages.ts'
import { members, membersWithTpm, type Site } from './site.ts'
import { INSTALLATION, SIGNATURE } from './vendor.ts'

export async function installLastRelease(site: Site, { checkout, deb }: EarlierRelease): Promise<void> {
  const { erps, machines, vendor } = site
  await Promise.all([
    ...members.map((name) => {
      return machines.create(name, {
        files: name === 'n1' ? [deb] : [],
        hasTpm: membersWithTpm.includes(name),
      })
    }),
    erps.install(deb),
  ])
  // That release's doctor judges a disk by a new member's first write, and so fails by chance.
  const steps = stepsOf(join(checkout, 'docs/first-hour.md')).filter(
    ({ command }) => command !== 'tranca doctor',
  )
  for (const step of steps) await runStep(machines, step)

  // That guide ends before HTTP, license and hardlocks. Its administrators took these steps from three other pages.
  await vendor.run('issue', '--order', 'order.json', '--out', 'first.key.json')
  for (const name of membersWithTpm) await enrollTpm(site, name)
  for (const name of members) {
    cpSync(vendor.path('vendor-public.pem'), machines.path(name, '/etc/tranca/vendor-public.pem'))
    const file = machines.path(name, '/etc/tranca/node.yml')
    const config = parseDocument(readFileSync(file, 'utf8'))
    config.setIn(['listen', 'http'], '0.0.0.0:8443')
    config.setIn(['license', 'vendorPublicKey'], 'vendor-public.pem')
    writeFileSync(file, config.toString())
    await machines.succeed(name, 'systemctl restart tranca')
  }
  await vendor.run('renew', '--installation', INSTALLATION, '--out', 'erp.key.json')
  cpSync(vendor.path('erp.key.json'), machines.path('n1', 'erp.key.json'))
  await machines.succeed('n1', 'tranca key install erp.key.json --yes')
  await site.leaders()
  await machines.succeed(
    'n1',
    'mkdir appserver-1 && cp /etc/tranca/{ca.crt,certs/clients/appserver-1.*} appserver-1',
  )
  await erps.start('n1', 'appserver-1')
  await site.untilServed()
}

/** The first TPM is the original, and the second a clone with a term of responsibility. */
async function enrollTpm({ machines, vendor }: Site, name: string): Promise<void> {
  const [request, clone] = [`${name}.request.json`, `${name}.clone`]
  await machines.succeed(name, `tranca hardlock tpm request --tpm ${TPM_SOCKET} --out ${request}`)
  const device = ['--installation', INSTALLATION, '--tpm', machines.path(name, request)]
  if (name === 'n1') await vendor.run('hardlock', 'program', ...device, '--out', clone)
  else {
    const written = await vendor.run('hardlock', 'term', ...device, '--out', 'term.txt', '--json')
    const { reference } = (JSON.parse(written) as { term: { reference: string } }).term
    const term = ['--term', reference, ...SIGNATURE, '--file', 'term.txt']
    await vendor.run('hardlock', 'clone', ...device, ...term, '--out', clone)
  }
  cpSync(vendor.path(clone), machines.path(name, `/etc/tranca/${clone}`))
  await machines.succeed(
    name,
    `usermod --append --groups tss tranca && chown tranca /etc/tranca/${clone} &&
    tranca hardlock enroll --tpm ${TPM_SOCKET} --clone-file /etc/tranca/${clone} --config /etc/tranca/node.yml`,
  )
}

/** Follows "One member at a time" of the page about upgrades, the leader last. */
export async function upgrade(site: Site, deb: string): Promise<void> {
  const page = join(import.meta.dirname, '../../../../../docs/upgrading.md')
  const { machines } = site
  const { leader, other } = await site.leaders()
  const steps = commandsOf(page, 'One member at a time').filter(
    ({ command }) => !command.includes('upgrade check'),
  )
  for (const machine of ['n3', other, leader]) {
    cpSync(deb, machines.path(machine, basename(deb)))
    for (const step of steps) {
      const command = step.command.replace(/\bn1\b/, machine).replace(/tranca_\S+\.deb/, basename(deb))
      await runStep(machines, { ...step, machine, command })
    }
    await site.untilHealthy()
  }
  await site.until('the feature level is above 3', async () => {
    return (
      (JSON.parse(await site.tranca('status -o json')) as { upgrade: { level: number } }).upgrade.level > 3
    )
  })
  // The guide of that release left n2 and n3 with short lists of members. Nobody edits them.
  for (const name of members) {
    await machines.powerOff(name)
    await site.untilServed()
    await machines.powerOn(name)
    await site.untilHealthy()
  }
}
