import type { Phase } from './phases.ts'
import type { TenantsResult } from './run.ts'

export function tenantLines({ empty, sizes, entries, doctor }: TenantsResult): string[] {
  const whole = (value: number): string => Math.round(value).toLocaleString('en')
  const ms = (value: number): string => `${value < 100 ? value.toFixed(1) : whole(value)} ms`
  const line = (name: string, ...cells: (string | number)[]): string =>
    name.padEnd(24) + cells.map((cell) => String(cell).padStart(11)).join('')
  const phaseLine = ({ name, seconds, p99Ms, worstMs, refusals, elections }: Phase): string =>
    line(name, `${whole(seconds)} s`, ms(p99Ms), ms(worstMs), refusals, elections)
  return [
    line('an invoice beside', 'took', 'p99', 'worst', 'refusals', 'elections'),
    phaseLine(empty),
    ...sizes.flatMap(({ counters, phases }) => [
      `with ${whole(counters)} counters:`,
      ...phases.map(phaseLine),
    ]),
    '',
    line('a follower', 'counters', 'memory', 'start', 'catch-up'),
    ...sizes.map(({ tenants, counters, rssBytes, startMs, catchUpMs }) =>
      line(
        `${whole(tenants)} tenants`,
        whole(counters),
        `${whole(rssBytes / 1e6)} MB`,
        ms(startMs),
        ms(catchUpMs),
      ),
    ),
    '',
    line('in the ledger alone', 'entries', 'longest'),
    ...entries.map(({ name, entries: count, longestMs }) => line(name, whole(count), ms(longestMs))),
    '',
    `The leader's time for doctor, with ${doctor.tenants} tenants and ${whole(doctor.counters)} counters:`,
    `${ms(doctor.ms)}, and ${ms(doctor.releaseMs)} in the last release.`,
  ]
}
