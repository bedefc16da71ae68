import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type Machines, newRunFolder, withMachines } from '../package/machines.ts'
import { type Erp, Erps } from './erps.ts'
import { Outside } from './outside.ts'
import { type Outage, violations } from './records.ts'
import { Vendor } from './vendor.ts'

export const members = ['n1', 'n2', 'n3'] as const
/** n3 is the witness. */
export const membersWithTpm: readonly string[] = ['n1', 'n2']

/** Longest wait for anything that must happen. It only ends a drill that has failed. */
const WAIT_MS = 120_000
/** After this silence, the drill asks `tranca doctor`. */
const ASK_AFTER_MS = 3_000
/** An ERP notices a repair only with its next attempt. Beyond this time, doctor and ERP disagree. */
const DISAGREE_MS = 20_000

export interface Finding {
  readonly severity: string
  readonly code: string
  readonly text: string
  readonly values?: Readonly<Record<string, string | number>>
  readonly outage?: boolean
}

/** One customer: the members, the ERPs and the vendor, and the questions that the acts ask about them. */
export class Site {
  readonly machines: Machines
  readonly vendor: Vendor
  readonly erps: Erps
  readonly outside: Outside
  /** A folder away from all machines. */
  readonly safe: string
  readonly #outages: Outage[] = []

  constructor(machines: Machines, vendor: Vendor, safe: string, erps?: readonly Erp[]) {
    this.safe = safe
    this.machines = machines
    this.vendor = vendor
    this.erps = new Erps(machines, erps)
    this.outside = new Outside(machines)
  }

  /** Runs `tranca` on a member that is on. */
  tranca(args: string): Promise<string> {
    return this.machines.succeed(this.#adminMachine, `tranca ${args}`)
  }

  async featureLevel(): Promise<number> {
    return (JSON.parse(await this.tranca('status -o json')) as { upgrade: { level: number } }).upgrade.level
  }

  /** The exit code of `tranca doctor`, and the codes of what is BAD. */
  async doctor(): Promise<{ code: number; bad: string[] }> {
    const { code, stdout } = await this.machines.run(this.#adminMachine, 'tranca doctor -o json')
    const findings =
      code === 1 && stdout !== '' ? (JSON.parse(stdout) as { findings: Finding[] }).findings : []
    return {
      code,
      bad: [...new Set(findings.filter(({ severity }) => severity === 'bad').map((one) => one.code))],
    }
  }

  /** Waits until a member with a TPM leads, and returns it and the other one. */
  async leaders(): Promise<{ leader: string; other: string }> {
    let leader = ''
    await this.until('n1 or n2 leads', async () => {
      const { code, stdout } = await this.machines.run(this.#adminMachine, 'tranca status -o json')
      leader = (code === 0 && (JSON.parse(stdout) as { leader?: { name: string } }).leader?.name) || ''
      return membersWithTpm.includes(leader)
    })
    return { leader, other: leader === 'n1' ? 'n2' : 'n1' }
  }

  /** Waits until each ERP has posted a new invoice. While one waits, `tranca doctor` must report an outage. */
  async untilServed(): Promise<void> {
    const sinceMs = Date.now()
    let noOutageSinceMs: number | undefined
    await this.until('all ERPs are served', async () => {
      const isLate = Date.now() - sinceMs > ASK_AFTER_MS
      const findings = isLate ? await this.findings() : undefined
      const unserved = this.erps.unserved(sinceMs)
      if (findings === undefined || unserved.length === 0) return unserved.length === 0
      noOutageSinceMs = findings.some(({ outage }) => outage) ? undefined : (noOutageSinceMs ?? Date.now())
      if (Date.now() - (noOutageSinceMs ?? Date.now()) < DISAGREE_MS) return false
      throw new Error(`not served: ${unserved.join(', ')}; but tranca doctor reports no outage`)
    })
  }

  /** Waits until `tranca doctor` reports an outage and names this cause. No ERP may be served then. */
  async expectOutage(cause: string): Promise<void> {
    await this.until(`tranca doctor reports an outage with the cause ${cause}`, async () => {
      const askedMs = Date.now()
      const findings = await this.findings()
      const isNamed = findings.some(({ outage }) => outage) && findings.some(({ code }) => code === cause)
      return isNamed && this.erps.unserved(askedMs).length === this.erps.count
    })
  }

  /** Waits until the ERPs are served, `tranca doctor` finds nothing bad, and both members with a TPM may lead. */
  async untilHealthy(): Promise<void> {
    await this.untilServed()
    await this.until('n1 and n2 prove their hardlocks', async () => {
      const { code, stdout } = await this.machines.run(this.#adminMachine, 'tranca hardlock status -o json')
      if (code !== 0) return false
      const status = JSON.parse(stdout) as { isAsked: boolean; members: { name: string; may: boolean }[] }
      return (
        status.isAsked &&
        membersWithTpm.every((one) => status.members.some(({ name, may }) => name === one && may))
      )
    })
    await this.until('tranca doctor finds nothing bad', async () => {
      return (await this.findings()).every(({ severity }) => severity !== 'bad')
    })
  }

  /** Sessions may be lost from now until the work is done and the ERPs are served again: those of `erps`, or all. */
  async withoutMajority(work: () => Promise<void>, erps?: readonly string[]): Promise<void> {
    const outage = { fromMs: Date.now(), untilMs: Number.POSITIVE_INFINITY, erps }
    this.#outages.push(outage)
    await work()
    await this.untilServed()
    outage.untilMs = Date.now()
  }

  /** @throws Error if the wait is too long, or as soon as the ERPs' records break a rule */
  async until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const untilMs = performance.now() + WAIT_MS
    for (;;) {
      const isDone = await isSo()
      const broken = violations(this.erps.records(), this.#outages)
      if (broken.length > 0) throw new Error(broken.slice(0, 10).join('\n'))
      if (isDone) return
      if (performance.now() > untilMs) throw new Error(`not within ${WAIT_MS / 1_000} s: ${what}`)
      await pause(300)
    }
  }

  /** What a person needs to see after a failure. */
  async report(): Promise<string> {
    const journal = "journalctl --no-pager --quiet --output cat --lines 15 --unit 'tranca*' | cut -c 1-300"
    const parts = [
      `--- tranca doctor\n${(await this.machines.run(this.#adminMachine, 'tranca doctor')).text}`,
    ]
    for (const name of members) parts.push(`--- ${name}\n${(await this.machines.run(name, journal)).text}`)
    return [...parts, `--- ERPs\n${await this.erps.report()}`].join('\n')
  }

  get #adminMachine(): string {
    return members.findLast((name) => this.machines.isOn(name)) ?? 'n3'
  }

  /** What `tranca doctor` finds on this machine. */
  async findings(machine = this.#adminMachine, options = ''): Promise<readonly Finding[]> {
    const { code, stdout, text } = await this.machines.run(machine, `tranca doctor -o json ${options}`)
    // Exit code 3: no member answers.
    if (code === 3) return [{ severity: 'bad', code: 'unreachable', text, outage: true }]
    if (code !== 0 && code !== 1) throw new Error(`tranca doctor: exit code ${code}\n${text}`)
    return (JSON.parse(stdout) as { findings: Finding[] }).findings
  }
}

/**
 * Runs the work at a site that has no machine yet, and removes the site afterwards.
 *
 * @param checkout the vendor's tool comes from there
 */
export function withSite<T>(
  {
    folder,
    root,
    checkout,
    erps,
  }: {
    readonly folder: string
    readonly root: string
    readonly checkout: string
    readonly erps?: readonly Erp[]
  },
  work: (site: Site) => Promise<T>,
): Promise<T> {
  const own = newRunFolder(folder)
  return withMachines(own, root, async (machines) => {
    const vendor = new Vendor(checkout, join(own, 'vendor'))
    await vendor.prepare()
    return work(new Site(machines, vendor, join(own, 'safe'), erps))
  })
}
