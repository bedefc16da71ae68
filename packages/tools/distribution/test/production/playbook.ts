/** The acts in which the Ansible playbook does the administrator's work. */
import assert from 'node:assert/strict'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { type Administrator, CLIENT } from './administrator.ts'
import { CONTROLLER, Controller, PLAYBOOK_FOLDER } from './controller.ts'
import { promote } from './faults.ts'
import { members, membersWithTpm, type Site } from './site.ts'

/** The heading of the README whose command has no options. */
const PLAIN = 'Upgrade'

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
}

async function createEmpty({ machines }: Site, name: string): Promise<void> {
  await machines.create(name, { files: [], hasTpm: membersWithTpm.includes(name) })
  await new Controller(machines).authorize(name)
}

/** Puts the vendor's answer for the present TPMs into the inventory. */
async function requestLicense({ machines, vendor }: Site): Promise<void> {
  const controller = new Controller(machines)
  await controller.succeed('If the license needs TPMs', '--limit n2')
  cpSync(await vendor.answer(controller.path('erp/erp.request.json')), controller.path('../erp.key.json'))
  controller.editInventory('# license:', 'license:')
}
