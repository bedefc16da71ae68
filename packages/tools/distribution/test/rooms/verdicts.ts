/** What `tranca doctor` predicts, and whether the ERPs' own records agree. */
import { longestSilenceMs } from '../production/records.ts'
import type { Finding, Site } from '../production/site.ts'
import type { NetworkPlace } from './network.ts'
import { erps, erpsIn } from './rooms.ts'

/** The records must agree for so long. That is more than a failover and the lifetime of the address. */
const WATCH_MS = 5_000

/** Whether the cluster goes on after the loss that a finding speaks of. */
const survives = {
  places: true,
  stopFine: true,
  placeHasMajority: false,
  placeHasHardlocks: false,
  placeBridgesCut: false,
  stopDiskHangs: false,
  stopNoMajority: false,
} as const

/** Waits until doctor has a finding with this code and these values, and returns all findings of that run. */
export async function untilFound(
  site: Site,
  code: string,
  { on, options, values = {} }: { on?: string; options?: string; values?: Finding['values'] } = {},
): Promise<readonly Finding[]> {
  let findings: readonly Finding[] = []
  await site.until(`doctor${on ? ` on ${on}` : ''} finds ${code} ${JSON.stringify(values)}`, async () => {
    findings = await site.findings(on, options)
    return findings.some(
      (one) =>
        one.code === code && Object.entries(values).every(([name, value]) => one.values?.[name] === value),
    )
  })
  return findings
}

export interface Trial {
  /** The code with which doctor must predict the result, and how it is asked. */
  readonly predicted: keyof typeof survives
  readonly question?: Parameters<typeof untilFound>[2]
  /** The rooms whose ERPs have power and a line to the leader, if the cluster survives. */
  readonly rooms: readonly NetworkPlace[]
  fault(): Promise<unknown>
  /** Further checks while the fault lasts. */
  meanwhile?(): Promise<unknown>
  repair?(): Promise<unknown>
}

/** Takes the prediction, causes the fault, compares, and repairs. Returns a line for the report. */
export async function tryFault(site: Site, trial: Trial): Promise<string> {
  await untilFound(site, trial.predicted, trial.question)
  const served = survives[trial.predicted] ? erpsIn(...trial.rooms) : []
  const others = erps.map(({ name }) => name).filter((name) => !served.includes(name))
  let result = 'no ERP was served'
  await site.withoutMajority(async () => {
    const faultMs = Date.now()
    await trial.fault()
    await expectServed(site, served)
    await trial.meanwhile?.()
    const silences = served.map((erp) => `${erp} ${longestSilenceMs(site.erps.records(), erp, faultMs)}`)
    if (served.length > 0) result = `longest silence in ms: ${silences.join(', ')}`
    await trial.repair?.()
  }, others)
  return `doctor said ${trial.predicted}; ${result}`
}

/** These ERPs must post invoices, also at the end of the watch. Any other may only finish the one that it had begun. */
export async function expectServed(site: Site, served: readonly string[]): Promise<void> {
  const sinceMs = Date.now()
  await site.until(`served: ${served.join(', ')}`, async () => {
    const posted = site.erps.records().filter(({ atMs, kind }) => kind === 'number' && atMs > sinceMs)
    const unexpected = erps.find(
      ({ name }) => !served.includes(name) && posted.filter(({ erp }) => erp === name).length > 1,
    )
    if (unexpected) throw new Error(`${unexpected.name} was served, against the prediction`)
    const endMs = sinceMs + WATCH_MS
    return Date.now() > endMs && !site.erps.unserved(endMs).some((name) => served.includes(name))
  })
}

/** Doctor must name the trouble on this machine, and must not say that the cluster has stopped. */
export async function expectDiagnosis(site: Site, on: string, code: string): Promise<void> {
  const wrong = (await untilFound(site, code, { on })).filter(({ outage }) => outage)
  if (wrong.length > 0)
    throw new Error(`ERPs are served, but doctor on ${on} says:\n${wrong.map(({ text }) => text).join('\n')}`)
}
