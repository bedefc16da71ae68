/**
 * The step of the production test in which a customer runs `tranca drill` on the ERPs' machine, and pulls the leader's
 * network cable.
 */
import { cpSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { DrillReport } from '@tranca/drill/internal'
import { commandsOf } from '@tranca/drills/transcript'
import type { Administrator } from './administrator.ts'
import type { Site } from './site.ts'

const home = join(import.meta.dirname, '../../../../../..')
const MACHINE = 'erp'
const HEADING = "From an ERP's server"
/** The drill's HTML report is copied to this path, so that it can be read after the test's machines are removed. */
const KEPT_PAGE = '.tranca/drill.html'

/**
 * Runs `tranca drill`, checks its result, and returns a line with the length of the outage for the test's report. That
 * length is not compared with an expected value here, because it depends on the load of this computer.
 */
export async function runFailoverDrill(site: Site, administrator: Administrator): Promise<string> {
  const { machines } = site
  await administrator.follow('drill.md', HEADING)
  cpSync(machines.path('n1', 'drill'), machines.path(MACHINE, 'drill'), { recursive: true })
  await machines.succeed(MACHINE, `apt-get install -y ./${basename(administrator.deb)}`)
  const { leader, other } = await site.leaders()
  const before = await complaintsOf(site)

  const { silences, lost, twice, leftBehind } = await drillWithoutCable(site, leader)
  cpSync(machines.path(MACHINE, 'drill.html'), join(home, KEPT_PAGE))
  await site.untilHealthy()

  const seen = {
    silences: silences.map(({ oldLeader, newLeader, hardlock }) => ({ oldLeader, newLeader, hardlock })),
    lost,
    twice,
    leftBehind,
    hasPage: readFileSync(join(home, KEPT_PAGE), 'utf8').includes('The drill passed.'),
    newComplaints: (await complaintsOf(site)).filter((code) => !before.includes(code)),
  }
  const expected: typeof seen = {
    silences: [{ oldLeader: leader, newLeader: other, hardlock: 'proved' }],
    lost: 0,
    twice: 0,
    leftBehind: [],
    hasPage: true,
    newComplaints: [],
  }
  if (!isDeepStrictEqual(seen, expected))
    throw new Error(`tranca drill: ${JSON.stringify(seen)}; expected ${JSON.stringify(expected)}`)
  return `silence at the address: ${silences[0]!.lengthMs} ms; the page is ${KEPT_PAGE}`
}

/** Runs the manual's `tranca drill` command, and disconnects the leader's cable until the ERPs are served again. */
async function drillWithoutCable(site: Site, leader: string): Promise<DrillReport> {
  const { command } = commandsOf(join(home, 'docs/drill.md'), HEADING)[0]!
  const drillCount = async () => (await site.tranca('history --format json')).split('"drill.began"').length
  const earlier = await drillCount()
  const running = site.machines.run(MACHINE, `${command} --seconds 20 --product 4000 -o json`)
  await site.until('the drill has begun', async () => (await drillCount()) > earlier)
  await site.untilServed()
  const plugIn = await site.machines.pullCable(leader)
  await site.untilServed()
  plugIn()
  const { code, stdout, text } = await running
  if (code !== 0) throw new Error(`${command}: exit code ${code}\n${text.slice(0, 3_000)}`)
  return JSON.parse(stdout) as DrillReport
}

/** The codes of the warnings and faults that `tranca doctor` reports. */
async function complaintsOf(site: Site): Promise<string[]> {
  const findings = await site.findings()
  return findings.filter(({ severity }) => severity === 'warn' || severity === 'bad').map(({ code }) => code)
}
