/** The acts in which machines are lost with their disks and TPMs. */
import type { Administrator } from './administrator.ts'
import { promote } from './faults.ts'
import { members, membersWithTpm, type Site } from './site.ts'

export async function loseOne(site: Site, administrator: Administrator): Promise<void> {
  if ((await site.leaders()).leader !== 'n1') await promote(site)
  await site.machines.destroy('n1')
  await site.untilServed()
  await administrator.replaceMachine('n1')
  await administrator.follow('members.md', 'Replace the machine')
  await site.untilHealthy()
  await promote(site)
}

export function loseTwo(site: Site, administrator: Administrator): Promise<void> {
  return site.withoutMajority(async () => {
    await Promise.all(membersWithTpm.map((name) => site.machines.destroy(name)))
    await site.expectOutage('noMajority')
    await Promise.all(membersWithTpm.map((name) => administrator.replaceMachine(name)))
    await administrator.follow('recovery.md', 'Two machines are lost')
    await finishRestore(site, administrator)
  })
}

export async function loseAll(site: Site, administrator: Administrator): Promise<void> {
  await administrator.follow('first-hour.md', '5. Take the files away')
  // The ERPs get numbers that the backup does not know.
  await site.untilServed()
  await site.withoutMajority(async () => {
    await Promise.all(members.map((name) => site.machines.destroy(name)))
    await Promise.all(members.map((name) => administrator.replaceMachine(name)))
    administrator.bringKeptFiles('n1')
    await administrator.follow('recovery.md', 'All machines are lost')
    await finishRestore(site, administrator)
  })
}

export async function finishRestore(site: Site, administrator: Administrator): Promise<void> {
  await site.expectOutage('tpmsNotListed')
  await administrator.follow('recovery.md', 'Hardlocks after a restore')
  await site.expectOutage('sequencesHeld')
  await administrator.correctNumbers()
}
