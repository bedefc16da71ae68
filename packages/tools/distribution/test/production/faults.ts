/** The acts that need no page: changes of the leader, and things that break. */
import { longestSilenceMs } from './records.ts'
import { members, membersWithTpm, type Site } from './site.ts'

/** A TPM counts each start without an orderly stop as a wrong password, and locks itself at the third. */
const POWER_CUTS = 4

/** Returns a figure for the report. It is no verdict, because it depends on the load of this computer. */
async function measureSilence(
  site: Site,
  aimSeconds: number,
  event: () => Promise<unknown>,
): Promise<string> {
  const sinceMs = Date.now()
  await event()
  await site.untilServed()
  const seconds = longestSilenceMs(site.erps.records(), 'typescript', sinceMs) / 1_000
  return `silence at the address: ${seconds.toFixed(2)} s (aim: ${aimSeconds} s)`
}

async function untilLeads(site: Site, member: string): Promise<void> {
  await site.until(`${member} leads`, async () => (await site.leaders()).leader === member)
}

export async function promote(site: Site): Promise<string> {
  const { other } = await site.leaders()
  const figure = await measureSilence(site, 0.2, () => site.tranca(`promote ${other}`))
  await untilLeads(site, other)
  return figure
}

export async function drain(site: Site): Promise<void> {
  const { leader, other } = await site.leaders()
  await site.tranca(`drain ${leader}`)
  await untilLeads(site, other)
  await site.untilServed()
  await site.tranca(`undrain ${leader}`)
}

export async function kill(site: Site): Promise<string> {
  const { leader } = await site.leaders()
  return measureSilence(site, 0.5, () =>
    site.machines.succeed(leader, 'systemctl kill --signal=SIGKILL tranca'),
  )
}

export async function pullHardlocks(site: Site): Promise<void> {
  const { leader, other } = await site.leaders()
  await site.machines.succeed(leader, 'systemctl stop tpm')
  await untilLeads(site, other)
  await site.untilServed()
  await site.machines.succeed(other, 'systemctl stop tpm')
  await site.expectOutage('noHardlock')
  for (const name of membersWithTpm) await site.machines.succeed(name, 'systemctl start tpm')
}

export async function cutLeaderPower(site: Site): Promise<void> {
  const { leader } = await site.leaders()
  await site.machines.powerOff(leader)
  await site.untilServed()
  await site.machines.powerOn(leader)
}

export async function cutAllPower(site: Site): Promise<void> {
  const { machines } = site
  for (let cut = 0; cut < POWER_CUTS; cut++) {
    await site.withoutMajority(async () => {
      // The first time, the witness lives long enough to be asked.
      if (cut === 0) {
        await Promise.all(membersWithTpm.map((name) => machines.powerOff(name)))
        await site.expectOutage('noMajority')
      }
      await Promise.all(members.map((name) => machines.powerOff(name)))
      await Promise.all(members.map((name) => machines.powerOn(name)))
    })
    await site.untilHealthy()
  }
}
