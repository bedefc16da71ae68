import { setMaxListeners } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { NotInTimeError } from '@tranca/tool/until'
import { wrapped } from '../../drill-options.ts'
import { buildRelease } from '../../earlier-build.ts'
import { withCleanup } from '../../runner.ts'
import { within } from '../../within.ts'
import type { Engine, Store } from '../going-back/databases.ts'
import type { Setting } from '../going-back/erp.ts'
import { findingsOf } from '../going-back/reports.ts'
import { type Day, Harm, type Scene } from './day.ts'
import { type DayName, dayNames, days } from './days/index.ts'
import { DayJudge } from './judge.ts'
import { falseAlarms } from './verdict.ts'

const DOCTOR_MS = 1_000

/** The cluster, and the ERPs of all engines. */
export interface Company extends Omit<Scene<Store>, 'databases' | 'defer'> {
  readonly say: (line: string) => void
}

/** The days that apply to one of these ERPs. */
export function daysFor(settings: readonly Setting[]): DayName[] {
  return dayNames.filter((name) => settings.some(({ engine }) => applies(days[name], engine)))
}

/** A build takes the whole machine, so it comes before the load. */
export async function buildReleasesFor(names: readonly DayName[]): Promise<void> {
  for (const release of new Set(names.flatMap((name) => days[name].release ?? [])))
    await buildRelease(release)
}

/** Plays a day under load, and returns the violations. The first one ends the day, and leaves the company unfit for another. */
export async function playDay(day: Day, company: Company): Promise<string[]> {
  const { rig, erps, calendar, random, say } = company
  const beganMs = performance.now()
  const ended = new AbortController()
  const signal = AbortSignal.any([company.signal, ended.signal])
  setMaxListeners(0, signal)
  const stores = [...new Set(erps.map(({ databases }) => databases))].filter(({ engine }) =>
    applies(day, engine),
  )
  const judges = await Promise.all(
    erps.map((erp) => DayJudge.begin(erp, rig, stores.includes(erp.databases) ? (day.errors ?? []) : [])),
  )
  const warnings = new Set<string>()
  const look = async (): Promise<string[]> => {
    const findings = await findingsOf(rig)
    for (const { severity, code, values } of findings)
      if (severity === 'warn' && 'namespace' in values) warnings.add(code)
    return [...falseAlarms(findings), ...judges.flatMap(({ harm }) => harm)]
  }
  const watch = async (): Promise<string[]> => {
    for (;;) {
      await delay(DOCTOR_MS, undefined, { signal })
      const found = await look()
      if (found.length > 0) return found
    }
  }
  const violations = await withCleanup(async (defer) => {
    const playing = (day.engines ? stores : stores.slice(0, 1)).map((databases) =>
      day.play({
        ...company,
        signal,
        defer,
        databases,
        random: random.fork(),
        erps: erps.filter((erp) => erp.databases === databases),
      }),
    )
    const judge = async (): Promise<string[]> => {
      await Promise.all(playing)
      const found = await Promise.all(judges.map((one) => one.evening(calendar.nowMs(), signal)))
      return [...found.flat(), ...(await look())]
    }
    try {
      return await Promise.race([within(judge(), 'the day ends', signal), watch()])
    } catch (error) {
      if (error instanceof Harm || error instanceof NotInTimeError) return [error.message]
      throw error
    } finally {
      ended.abort()
      // A step that is still starting a server would leave it behind.
      await within(Promise.allSettled(playing), 'the steps of the day end', company.signal)
    }
  })
  const seconds = ((performance.now() - beganMs) / 1_000).toFixed(1)
  say(
    `  ${violations.length > 0 ? 'BROKEN' : 'ok'} after ${seconds} s${warnings.size > 0 ? `; doctor warned: ${[...warnings].join(', ')}` : ''}`,
  )
  // A long run may be interrupted before its summary.
  for (const violation of violations) say(wrapped(violation, 4))
  return violations
}

function applies({ engines }: Day, engine: Engine): boolean {
  return engines?.includes(engine) ?? true
}
