/**
 * The step of the production test in which a customer runs `tranca drill` on the ERPs' machine, and pulls the leader's
 * network cable: first in a network that ignores the move of the virtual address, and then in a sound one.
 */
import { cpSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { DrillReport } from '@tranca/drill/internal'
import { commandsOf } from '@tranca/testbed/transcript'
import type { Administrator } from './administrator.ts'
import type { Site } from './site.ts'

const home = join(import.meta.dirname, '../../../../../..')
const MACHINE = 'erp'
const ADDRESS = '10.0.0.10'
const PORTS = [`${ADDRESS}:5555`, `${ADDRESS}:8443`]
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
  await expectDeadAddress(site)
  await site.untilHealthy()
  const { leader, other } = await site.leaders()
  const before = await complaintsOf(site)

  const report = await drillWithoutCable(site, leader, 0, () => site.untilServed())
  const { silences, addressSilences, lost, twice, leftBehind, untested } = report
  cpSync(machines.path(MACHINE, 'drill.html'), join(home, KEPT_PAGE))
  await site.untilHealthy()

  const seen = {
    silences: silences.map(({ oldLeader, newLeader, hardlock }) => ({ oldLeader, newLeader, hardlock })),
    addresses: [...new Set(addressSilences.map(({ address }) => address))].sort(),
    untested,
    lost,
    twice,
    leftBehind,
    hasPage: readFileSync(join(home, KEPT_PAGE), 'utf8').includes('The drill passed.'),
    newComplaints: (await complaintsOf(site)).filter((code) => !before.includes(code)),
  }
  const expected: typeof seen = {
    silences: [{ oldLeader: leader, newLeader: other, hardlock: 'proved' }],
    addresses: PORTS,
    untested: [],
    lost: 0,
    twice: 0,
    leftBehind: [],
    hasPage: true,
    newComplaints: [],
  }
  if (!isDeepStrictEqual(seen, expected))
    throw new Error(`tranca drill: ${JSON.stringify(seen)}; expected ${JSON.stringify(expected)}`)
  const median = await measureFrozenMember(site)
  const anew = addressSilences.map(({ lengthMs, port }) => `${port} ${lengthMs} ms`).join(', ')
  return `silence at the address: ${silences[0]!.lengthMs} ms; of new connections: ${anew}; ${median}; the page is ${KEPT_PAGE}`
}

/** Freezes the only member of a second cluster for 7 of the drill's 10 seconds, and checks the reported median. */
async function measureFrozenMember({ machines }: Site): Promise<string> {
  const script = `nft add rule inet erp out oif lo accept
    export XDG_STATE_HOME=/root/alone
    tranca dev --members 1 --dir alone/dev -o json >alone.json 2>alone.log & dev=$!
    until grep -q '^}' alone.json; do sleep 0.2; done
    member=$(python3 -c 'import json; print(json.load(open("alone.json"))["members"][0]["pid"])')
    tranca drill --faults none --rate 50 --seconds 10 --max-silence 20s -o json & drill=$!
    until tranca history -o json | grep -q drill.began; do :; done
    kill -STOP $member; sleep 7; kill -CONT $member
    wait $drill; code=$?
    kill $dev; wait $dev; nft delete table inet erp; nft -f firewall.nft; exit $code`
  const { durationMs, medianMs, silences } = JSON.parse(
    await machines.succeed(MACHINE, script),
  ) as DrillReport
  // Each request that was due in the freeze waits until its end. The rate is low, because the time that the member then
  // needs for the waiting requests is a true delay too, and this formula leaves it out.
  const trueMs = 7_000 - durationMs / 2
  const text = `median with a frozen member: ${medianMs} ms, of a true ${trueMs} ms`
  if (Math.abs(medianMs! - trueMs) > trueMs / 5)
    throw new Error(`${text}; expected it within a fifth; silences: ${JSON.stringify(silences)}`)
  return text
}

/**
 * Pins the virtual address to the leader's network card at the ERPs' machine, which then ignores announcements. The
 * drill must fail, although its sessions survive at the members' own addresses.
 */
async function expectDeadAddress(site: Site): Promise<void> {
  const { machines } = site
  const { leader, other } = await site.leaders()
  const mac = (await machines.succeed(leader, 'cat /sys/class/net/host0/address')).trim()
  await machines.succeed(
    MACHINE,
    `ip neighbor replace ${ADDRESS} lladdr ${mac} dev host0 nud permanent &&
      nft add rule inet erp out ip daddr 10.0.0.1-10.0.0.3 tcp dport 5555 accept`,
  )
  await site.withoutMajority(async () => {
    const { reasons } = await drillWithoutCable(site, leader, 1, () =>
      site.until(`${other} leads`, async () => (await site.leaders()).leader === other),
    )
    const seen = reasons.map(({ code, detail }) => [code, detail?.split(', ').sort()])
    if (!isDeepStrictEqual(seen, [['addressDead', PORTS]]))
      throw new Error(`tranca drill: ${JSON.stringify(reasons)}; expected only addressDead at ${PORTS}`)
    await machines.succeed(
      MACHINE,
      `ip neighbor del ${ADDRESS} dev host0 && nft delete table inet erp && nft -f firewall.nft`,
    )
  })
}

/** Runs the manual's `tranca drill` command, and disconnects the leader's cable until `failover` resolves. */
async function drillWithoutCable(
  site: Site,
  leader: string,
  exitCode: number,
  failover: () => Promise<void>,
): Promise<DrillReport> {
  const { command } = commandsOf(join(home, 'docs/drill.md'), HEADING)[0]!
  const drillCount = async () => (await site.tranca('history --format json')).split('"drill.began"').length
  const earlier = await drillCount()
  const running = site.machines.run(MACHINE, `${command} --seconds 20 --product 4000 -o json`)
  await site.until('the drill has begun', async () => (await drillCount()) > earlier)
  await site.untilServed()
  const plugIn = await site.machines.pullCable(leader)
  await failover()
  plugIn()
  const { code, stdout, text } = await running
  if (code !== exitCode)
    throw new Error(`${command}: exit code ${code}, expected ${exitCode}\n${text.slice(0, 3_000)}`)
  return JSON.parse(stdout) as DrillReport
}

/** The codes of the warnings and faults that `tranca doctor` reports. */
async function complaintsOf(site: Site): Promise<string[]> {
  const findings = await site.findings()
  return findings.filter(({ severity }) => severity === 'warn' || severity === 'bad').map(({ code }) => code)
}
