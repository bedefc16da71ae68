/** A cluster of the last release, installed as its own pages said, and its upgrade. */
import { cpSync } from 'node:fs'
import { basename, join } from 'node:path'
import { commandsOf } from '@tranca/testbed/transcript'
import { runStep } from '../package/follow.ts'
import { Administrator } from './administrator.ts'
import type { EarlierRelease } from './packages.ts'
import { members, type Site } from './site.ts'

export async function installLastRelease(
  site: Site,
  { checkout, deb, aptSettings }: EarlierRelease,
): Promise<void> {
  await new Administrator(site, deb, checkout).install('first-hour.md', aptSettings)
  // This leaves the state file of that release's alarms.
  for (const name of members) await site.machines.succeed(name, 'tranca alarm')
}

/** Follows "One member at a time" of the page about upgrades, the leader last. */
export async function upgrade(site: Site, deb: string): Promise<void> {
  const page = join(import.meta.dirname, '../../../../../../docs/upgrading.md')
  const { machines } = site
  const { leader, other } = await site.leaders()
  const before = await site.featureLevel()
  const steps = commandsOf(page, 'One member at a time').filter(
    ({ command }) => !command.includes('upgrade check'),
  )
  for (const machine of ['n3', other, leader]) {
    cpSync(deb, machines.path(machine, basename(deb)))
    for (const step of steps) {
      const command = step.command.replace(/\bn1\b/g, machine).replace(/tranca_\S+\.deb/, basename(deb))
      await runStep(machines, { ...step, machine, command })
    }
    await site.untilHealthy()
    // Among members of both releases, and with the state file of the older one.
    await machines.succeed(machine, 'systemctl start tranca-alarm')
  }
  await site.until(`the feature level is above ${before}`, async () => (await site.featureLevel()) > before)
  for (const name of members) {
    await machines.powerOff(name)
    await site.untilServed()
    await machines.powerOn(name)
    await site.untilHealthy()
  }
}
