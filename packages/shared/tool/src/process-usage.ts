import { readFileSync } from 'node:fs'

const TICKS_PER_SECOND = 100

/** Returns the user and system CPU time of a process, or undefined if /proc does not show it. */
export function cpuSecondsOf(pid: number | undefined): number | undefined {
  const text = pid === undefined ? undefined : procFile(`${pid}/stat`)
  if (text === undefined) return undefined
  // proc(5): after the command in brackets, user and system time are the 12th and 13th fields.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND
}

/** Returns true if the process is running or waiting for a processor, and false if /proc does not show it. */
export function isRunnable(pid: number | undefined): boolean {
  const text = pid === undefined ? undefined : procFile(`${pid}/stat`)
  return text?.charAt(text.lastIndexOf(')') + 2) === 'R'
}

/**
 * Returns the CPU time that the whole machine has used. Idle time, waits for I/O and time that other virtual machines
 * took (steal) do not count.
 */
export function machineCpuSeconds(): number | undefined {
  const found = /^cpu +(.*)$/m.exec(procFile('stat') ?? '')
  if (found === null) return undefined
  const [user, nice, system, , , irq, softirq] = found[1]!.split(' ').map(Number)
  return (user! + nice! + system! + irq! + softirq!) / TICKS_PER_SECOND
}

/** Reads a file below /proc. Returns undefined if it is missing, as on systems other than Linux. */
function procFile(name: string): string | undefined {
  try {
    return readFileSync(`/proc/${name}`, 'utf8')
  } catch {
    return undefined
  }
}

/** Returns the resident memory of a process, or undefined if /proc does not show it. */
export function rssBytesOf(pid: number | undefined): number | undefined {
  const text = pid === undefined ? undefined : procFile(`${pid}/status`)
  const found = /^VmRSS:\s+(\d+) kB/m.exec(text ?? '')
  return found === null ? undefined : Number(found[1]) * 1_024
}
