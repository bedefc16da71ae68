import { readFileSync } from 'node:fs'

const TICKS_PER_SECOND = 100

/** User and system time of a process; `undefined` where it cannot be seen. */
export function cpuSecondsOf(pid: number | undefined): number | undefined {
  const text = pid === undefined ? undefined : procFile(`${pid}/stat`)
  if (text === undefined) return undefined
  // proc(5): after the command in brackets, user and system time are the 12th and 13th fields.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND
}

/** Runs, or waits for a processor; `false` where it cannot be seen. */
export function isRunnable(pid: number | undefined): boolean {
  const text = pid === undefined ? undefined : procFile(`${pid}/stat`)
  return text?.charAt(text.lastIndexOf(')') + 2) === 'R'
}

/** proc(5): user, nice, system, idle, iowait, irq, softirq, steal; what another guest takes is not counted. */
export function machineCpuSeconds(): number | undefined {
  const found = /^cpu +(.*)$/m.exec(procFile('stat') ?? '')
  if (found === null) return undefined
  const [user, nice, system, , , irq, softirq] = found[1]!.split(' ').map(Number)
  return (user! + nice! + system! + irq! + softirq!) / TICKS_PER_SECOND
}

/** Only Linux has these. */
function procFile(name: string): string | undefined {
  try {
    return readFileSync(`/proc/${name}`, 'utf8')
  } catch {
    return undefined
  }
}

/** Resident memory of a process; `undefined` where it cannot be seen. */
export function rssBytesOf(pid: number | undefined): number | undefined {
  const text = pid === undefined ? undefined : procFile(`${pid}/status`)
  const found = /^VmRSS:\s+(\d+) kB/m.exec(text ?? '')
  return found === null ? undefined : Number(found[1]) * 1_024
}
