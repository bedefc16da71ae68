/** The acts in which the Ansible playbook does the administrator's work. */
import assert from 'node:assert/strict'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { commandsOf } from '@tranca/testbed/transcript'
import { type Administrator, CLIENT } from './administrator.ts'
import { CONTROLLER, Controller, PLAYBOOK_FOLDER } from './controller.ts'
import { promote } from './faults.ts'
import { members, membersWithTpm, type Site } from './site.ts'
import { INSTALLATION } from './vendor.ts'

/** The heading of the README whose command has no options. */
const PLAIN = 'Upgrade'
const CHANGE = 'Change the cluster'
/**
 * Two IP addresses: the cluster's virtual address in the example Ansible inventory, and an address that is already in
 * use, by the test's mail relay.
 */
const [VIRTUAL, IN_USE] = ['10.0.0.10', '10.0.0.25']

/** From empty machines to working ERPs. */
export async function installByPlaybook(site: Site, deb: string): Promise<void> {
  const { erps, machines, outside, vendor } = site
  const controller = new Controller(machines)
  await Promise.all([
    controller.install(deb, vendor.path('vendor-public.pem')),
    erps.install(deb),
    outside.install(),
  ])
  await Promise.all(members.map((name) => createEmpty(site, name)))
  controller.editInventory('# license:', 'license:')
  await controller.expectFailure(/license: the controller has no file \S+erp\.key\.json/, 'Install')
  controller.editInventory('license:', '# license:')
  assert.deepEqual(await controller.succeed('Install', '--check'), members)
  assert(
    !existsSync(machines.path('n1', '/etc/tranca')) && !existsSync(controller.path('erp')),
    '--check has written',
  )
  controller.editInventory(`address: ${VIRTUAL}`, `address: ${IN_USE}`)
  await controller.expectFailure(new RegExp(IN_USE), 'Install')
  controller.editInventory(`address: ${IN_USE}`, `address: ${VIRTUAL}`)
  await controller.succeed('Install')
  await requestLicense(site)
  await controller.succeed(PLAIN)
  assert.deepEqual(
    (await site.findings()).filter(({ severity }) => severity !== 'ok'),
    [],
  )
  for (const name of members) assert.deepEqual(readdirSync(machines.path(name, '/etc/tranca/export')), [])
  await erps.start(CONTROLLER, `${PLAYBOOK_FOLDER}/erp/${CLIENT}`)
  await site.untilHealthy()
}

export async function repeatPlaybook({ machines }: Site): Promise<void> {
  const controller = new Controller(machines)
  assert.deepEqual(await controller.succeed('Install'), [], 'a second run changes nothing')
  assert.deepEqual(await controller.succeed(PLAIN, '--check'), [], 'a dry run finds nothing to change')
  const file = controller.path('erp/cluster.secret')
  const secret = readFileSync(file, 'utf8')
  rmSync(file)
  await controller.succeed(PLAIN, '--limit n2')
  assert(readFileSync(file, 'utf8') === secret, 'a controller without the secret has made a new one')
  await useInventoryFolder(machines, secret)
}

/**
 * Tests `ansible-playbook -i prod/`, with which Ansible reads every file in the folder as a list of hosts, and may log
 * its content. With the cluster's secret file in that folder, the playbook must warn. The test then runs the README's
 * commands that replace the exposed secret.
 */
async function useInventoryFolder(machines: Site['machines'], secret: string): Promise<void> {
  const controller = new Controller(machines)
  const run = (line: string) => machines.succeed(CONTROLLER, `cd ${PLAYBOOK_FOLDER} && ${line}`)
  const secretOfMembers = () => readFileSync(machines.path('n2', '/etc/tranca/setup/secret-file'), 'utf8')
  await run(`mkdir prod && mv erp prod && sed 's# \\.\\./# ../../#' inventory.yml > prod/hosts.yml`)
  assert.match(await run('ansible-playbook -i prod/ tranca.yml'), /WARNING: Ansible takes the secret/)
  assert(secretOfMembers() === secret, 'the run has made a second secret')
  for (const { command } of commandsOf(controller.path('README.md'), 'An inventory folder'))
    await run(command)
  assert(secretOfMembers() !== secret, 'the members have kept the exposed secret')
  assert.match(await run('ansible all -i prod/ --list-hosts'), /hosts \(3\)/)
  await run('mv prod/.erp erp && rm -r prod')
}

export async function changeByPlaybook(site: Site): Promise<void> {
  const { machines, outside } = site
  const controller = new Controller(machines)
  const serial = async () => (JSON.parse(await site.tranca('key show -o json')) as { serial: number }).serial
  const first = await serial()
  await renewLicense(site)
  controller.editInventory('user: ti', 'user: ana')
  await controller.expectFailure(/tranca user add ana --role admin/, CHANGE)
  assert.equal(await serial(), first + 1, 'a refused option has held back the key')
  assert(!existsSync(controller.path('erp/ana.password')), 'there is a password that does not work')
  controller.editInventory('user: ana', 'user: ti')

  await renewLicense(site)
  controller.editInventory(`[${CLIENT}]`, `[${CLIENT}, appserver-2]`)
  controller.editInventory('ti@example.com', 'plantao@example.com')
  controller.editInventory('# language:', 'language:')
  controller.editInventory(/# backup-command: .*/, 'backup-command: cp %p /var/lib/tranca')
  await controller.succeed(CHANGE)
  assert.equal(await serial(), first + 2)
  await site.until('each member has run the backup command', async () =>
    members.every((name) =>
      readdirSync(machines.path(name, '/var/lib/tranca')).some((file) => file.endsWith('.tranca')),
    ),
  )
  const mails = [...outside.mails().values()].filter((mail) => mail.includes('To: plantao@example.com'))
  assert.equal(mails.filter((mail) => /teste/i.test(mail)).length, members.length, 'test mails in Portuguese')
  cpSync(controller.path('erp/appserver-2'), machines.path('n3', 'new'), { recursive: true })
  const files = '--ca new/ca.crt --cert new/appserver-2.crt --key new/appserver-2.key'
  await machines.succeed('n3', `tranca lock run added --addresses ${VIRTUAL}:5555 ${files} -- true`)
  assert.deepEqual(
    (await site.findings()).filter(({ severity }) => severity === 'warn' || severity === 'bad'),
    [],
  )
  assert.deepEqual(await controller.succeed(CHANGE), [], 'a second run changes nothing')
}

export async function replaceByPlaybook(site: Site): Promise<void> {
  const controller = new Controller(site.machines)
  if ((await site.leaders()).leader !== 'n1') await promote(site)
  await site.machines.destroy('n1')
  await site.untilServed()
  await createEmpty(site, 'n1')
  assert.deepEqual(await controller.succeed('Replace a machine'), ['n1'])
  await requestLicense(site)
  await controller.succeed(PLAIN)
  await site.untilHealthy()
  await promote(site)
}

export function restoreByPlaybook(site: Site, administrator: Administrator): Promise<void> {
  const { machines } = site
  const controller = new Controller(machines)
  return site.withoutMajority(async () => {
    await machines.succeed('n1', 'tranca backup --out newest.tranca')
    cpSync(machines.path('n1', 'newest.tranca'), controller.path('newest.tranca'))
    await Promise.all(members.map((name) => machines.destroy(name)))
    await Promise.all(members.map((name) => createEmpty(site, name)))
    await controller.expectFailure(/has existed/, 'Install')
    rmSync(controller.path('erp/cluster-exists.txt'))
    await controller.expectFailure(/no cluster was created/, PLAIN)
    cpSync(controller.path('newest.tranca'), machines.path('n1', 'erp.tranca'))
    cpSync(controller.path('erp/erp.recovery'), machines.path('n1', 'erp.recovery'))
    await administrator.run(administrator.stepsOf('recovery.md', 'All machines are lost').slice(0, 1))
    await controller.expectFailure(/doctor: .*hardlock/, PLAIN)
    await administrator.follow('recovery.md', 'Hardlocks after a restore')
    await site.expectOutage('sequencesHeld')
    await administrator.correctNumbers()
  })
}

/** The cluster was installed by hand, with the last release. */
export async function upgradeByPlaybook(site: Site, { deb }: Administrator): Promise<void> {
  const { machines, vendor } = site
  const controller = new Controller(machines)
  await controller.install(deb, vendor.path('vendor-public.pem'))
  controller.editInventory('ansible_user: root', 'ansible_user: deploy')
  await Promise.all(members.map((name) => controller.authorize(name)))
  const startOf = async (name: string): Promise<number> =>
    Number(
      await machines.succeed(
        name,
        'systemctl show --value --property ExecMainStartTimestampMonotonic tranca',
      ),
    )
  const before = { level: await site.featureLevel(), starts: await Promise.all(membersWithTpm.map(startOf)) }
  await machines.powerOff('n3')
  await controller.expectFailure(/--before-stop/, PLAIN)
  assert.deepEqual(await Promise.all(membersWithTpm.map(startOf)), before.starts, 'no member has stopped')
  await machines.powerOn('n3')
  await site.untilHealthy()
  if ((await site.leaders()).leader !== 'n1') await promote(site)
  assert.deepEqual(await controller.succeed(PLAIN, '--limit n3'), ['n3'])
  const { leader, other } = await site.leaders()
  await controller.succeed(PLAIN)
  assert((await startOf(leader)) > (await startOf(other)), 'the leader was not the last one')
  await site.until('the feature level has risen', async () => (await site.featureLevel()) > before.level)
  assert.deepEqual(await controller.succeed(PLAIN), [], 'a second run changes nothing')
  assert(!existsSync(controller.path('erp/ti.password')), 'there is a password that does not work')
}

async function createEmpty({ machines }: Site, name: string): Promise<void> {
  await machines.create(name, { files: [], hasTpm: membersWithTpm.includes(name) })
  await new Controller(machines).authorize(name)
}

/** Renews the license, and overwrites the license key file that the Ansible inventory names. */
async function renewLicense({ machines, vendor }: Site): Promise<void> {
  await vendor.run('renew', '--installation', INSTALLATION, '--out', 'renewed.json', '--force')
  cpSync(vendor.path('renewed.json'), new Controller(machines).path('../erp.key.json'))
}

/** Puts the vendor's answer for the present TPMs into the inventory. */
async function requestLicense({ machines, vendor }: Site): Promise<void> {
  const controller = new Controller(machines)
  await controller.succeed('If the license needs TPMs', '--limit n2')
  cpSync(await vendor.answer(controller.path('erp/erp.request.json')), controller.path('../erp.key.json'))
  controller.editInventory('# license:', 'license:')
}
