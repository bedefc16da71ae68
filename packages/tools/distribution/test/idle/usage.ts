import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The unit of the times in /proc, on all architectures that have a package. */
const TICK_MS = 10

/** What one machine has used since its start, and the memory that Tranca's processes hold now. */
export interface Usage {
  /** Of all processes, also of systemd, the journal and the simulated TPM. */
  readonly processorMs: number
  readonly memberMs: number
  readonly helperMs: number
  /** Of the services that have ended: the timers' jobs. */
  readonly jobsMs: number
  /** Sent and received. */
  readonly packets: number
  readonly memberMiB: number
  /** With its shell and `ip`. */
  readonly helperMiB: number
  /** Of member and helper, with each shared page counted once. */
  readonly proportionalMiB: number
}

interface ProcessUsage {
  readonly pid: string
  readonly group: string
  readonly ownMs: number
  readonly childrenMs: number
  readonly residentMiB: number
  readonly proportionalMiB: number
}

/** Reads from outside, so the machine does no work for it. @param firstPid the machine's first process */
export function usageOf(firstPid: string): Usage {
  const proc = `/proc/${firstPid}/root/proc`
  const all = readdirSync(proc).flatMap((pid) => (/^\d+$/.test(pid) ? (processUsage(proc, pid) ?? []) : []))
  const ofUnit = (unit: string): ProcessUsage[] => {
    const found = all.filter(({ group }) => group.includes(unit))
    if (found.length === 0) throw new Error(`no process of ${unit} runs`)
    return found
  }
  const [member, helper] = [ofUnit('tranca.service'), ofUnit('tranca-address@')]
  const timeOf = (some: readonly ProcessUsage[]): number => sum(some.map((one) => one.ownMs + one.childrenMs))
  const counters = /host0:\s*(.*)/.exec(readFileSync(`/proc/${firstPid}/net/dev`, 'utf8'))![1]!.split(/\s+/)
  return {
    processorMs: timeOf(all),
    memberMs: timeOf(member),
    helperMs: timeOf(helper),
    jobsMs: all.find(({ pid }) => pid === '1')!.childrenMs,
    packets: Number(counters[1]) + Number(counters[9]),
    memberMiB: sum(member.map((one) => one.residentMiB)),
    helperMiB: sum(helper.map((one) => one.residentMiB)),
    proportionalMiB: sum([...member, ...helper].map((one) => one.proportionalMiB)),
  }
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

/** Undefined: the process has ended meanwhile. */
function processUsage(proc: string, pid: string): ProcessUsage | undefined {
  const read = (file: string): string => readFileSync(join(proc, pid, file), 'utf8')
  try {
    const ticks = read('stat').split(') ').at(-1)!.split(' ').slice(11, 15).map(Number)
    const memory = read('smaps_rollup')
    const mebibytes = (field: string): number =>
      Number(new RegExp(`^${field}: +(\\d+)`, 'm').exec(memory)![1]) / 1024
    return {
      pid,
      group: read('cgroup'),
      ownMs: sum(ticks.slice(0, 2)) * TICK_MS,
      childrenMs: sum(ticks.slice(2)) * TICK_MS,
      residentMiB: mebibytes('Rss'),
      proportionalMiB: mebibytes('Pss'),
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ESRCH') return undefined
    throw error
  }
}
