import assert from 'node:assert/strict'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { stepsOf } from '@tranca/testbed/transcript'
import { runStep } from '../package/follow.ts'
import { Administrator } from '../production/administrator.ts'
import { OUTSIDE } from '../production/outside.ts'
import { longestSilenceMs } from '../production/records.ts'
import { members, type Site } from '../production/site.ts'
import { type Drill, mailFromNow } from './act.ts'
import { Subnets } from './subnets.ts'

/** At 10.0.0.10, the only address that the ERPs reach. The page calls it `lb`. */
const BALANCER = 'lb10'

/** Three members in three subnets behind HAProxy, by the page, with ERPs at work. */
export function balancerDrill(site: Site, deb: string, page: string): Drill {
  const { erps, machines, outside } = site
  const subnets = new Subnets(machines)
  /** As the timers would. */
  const runAlarmJobs = (names: readonly string[] = members) =>
    Promise.all(
      names.map((name) =>
        machines.run(name, 'systemctl reset-failed tranca-alarm; systemctl start tranca-alarm'),
      ),
    )
  const pauses = (sinceMs: number) =>
    ['typescript', 'python', 'curl']
      .map((erp) => `${erp} ${(longestSilenceMs(erps.records(), erp, sinceMs) / 1_000).toFixed(1)} s`)
      .join(', ')

  async function install(): Promise<void> {
    const administrator = new Administrator(site, deb)
    await Promise.all([
      ...members.map((name) => administrator.replaceMachine(name)),
      machines.create(BALANCER, { files: [] }),
      erps.install(deb),
      outside.install(),
      subnets.install(),
    ])
    for (const name of members) await subnets.connectMember(name)
    for (const name of [BALANCER, OUTSIDE]) await subnets.connectOther(name)
    cpSync(site.vendor.path('vendor-public.pem'), machines.path('n1', 'vendor-public.pem'))
    const [, configuration] = /```haproxy\n(.*?)```/s.exec(readFileSync(page, 'utf8'))!
    const tokens = new Map<string, string>()
    for (const step of stepsOf(page)) {
      if (step.command.includes('restart haproxy'))
        writeFileSync(machines.path(BALANCER, '/etc/haproxy/haproxy.cfg'), configuration!)
      const machine = step.machine === 'lb' ? BALANCER : step.machine
      const command = step.command.replace('TOKEN', tokens.get(machine) ?? '')
      const printed = await runStep(machines, { ...step, machine, command })
      for (const [, name, token] of printed.matchAll(/^(\w+), \S+:\s+tranca join (\S+)/gm))
        tokens.set(name!, token!)
    }
    await administrator.follow('first-hour.md', '3. Install the license')
    await erps.start('n1', 'appserver-1')
    for (const name of members)
      await machines.succeed(name, "sed -i 's/^afterMinutes: .*/afterMinutes: 0/' /etc/tranca/alarm.yml")
    await site.untilHealthy()
  }

  async function loseZone(): Promise<string> {
    const { leader } = await site.leaders()
    const mailed = mailFromNow(site)
    const sinceMs = Date.now()
    const repair = await subnets.cut(leader)
    await site.untilServed()
    const figures = pauses(sinceMs)
    await site.until('doctor misses the member', async () =>
      (await site.doctor()).bad.includes('memberSilent'),
    )
    await mailed(new RegExp(`^New:.*${leader}`, 'ms'), () => runAlarmJobs(['n3']))
    await repair()
    await site.until('doctor ends with 0', async () => {
      await runAlarmJobs()
      return (await site.doctor()).code === 0
    })
    await site.untilHealthy()
    return figures
  }

  async function promote(): Promise<string> {
    const { other } = await site.leaders()
    const sinceMs = Date.now()
    await machines.succeed(BALANCER, 'systemctl reload haproxy')
    await site.tranca(`promote ${other}`)
    await site.untilHealthy()
    return pauses(sinceMs)
  }

  async function loseBalancer(): Promise<string> {
    const mailed = mailFromNow(site)
    const sinceMs = Date.now()
    // The alarm takes longer than the ERPs' sessions live without a leader.
    await site.withoutMajority(async () => {
      await machines.succeed(BALANCER, 'ip link set host0 down')
      await site.expectOutage('notServed')
      const signs = outside.signs()
      await mailed(/^New:.*not served at 10\.0\.0\.10:5555/ms, () => runAlarmJobs(['n3']))
      assert.equal(outside.signs(), signs, 'a sign of life while nobody is served')
      await machines.succeed(BALANCER, 'ip link set host0 up')
      await subnets.connectOther(BALANCER)
    })
    await site.untilHealthy()
    return pauses(sinceMs)
  }

  /** The records are also checked during each wait: no number twice, no token goes back, no session is lost. */
  async function countNumbers(): Promise<string> {
    const { code, text } = await machines.run('n3', 'tranca sequence gaps invoice -o json')
    assert.deepEqual([code, JSON.parse(text)], [0, []], text)
    return `${erps.records().filter(({ kind }) => kind === 'number').length} numbers, none twice, no session lost while the balancer lived`
  }

  return {
    acts: [
      { name: 'install', isShort: true, run: install },
      { name: "lose the leader's zone, and get it back", isShort: true, run: loseZone },
      { name: 'reload HAProxy, and promote', run: promote },
      { name: 'lose the balancer, and get it back', run: loseBalancer },
      { name: 'no gap', isShort: true, run: countNumbers },
    ],
    async report() {
      const { text } = await machines.run(
        BALANCER,
        'journalctl --no-pager --output cat --lines 20 --unit haproxy',
      )
      return `${await site.report()}\n--- HAProxy\n${text}`
    },
  }
}
