import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'

/** Other programs may use this share of one core. */
const OTHERS_MAX = 0.15
const LOOK_MS = 2_000
const TICKS_PER_MS = 0.1

export class BusyError extends Error {
  override readonly name = 'BusyError'
  readonly code = 'BUSY'
}

export interface CpuSample {
  readonly atMs: number
  /** Processor time of everything but this benchmark, since the machine's start. */
  readonly othersMs: number
}

/**
 * Counts user time, and what the host gives to other guests. The kernel's time is left out, because it also works for the
 * benchmark. Children count as the benchmark's once they have ended, so none may run.
 *
 * @param machine the text of /proc/stat
 * @param own the text of /proc/self/stat
 */
export function cpuSample(machine: string, own: string, atMs: number): CpuSample {
  const [user, nice, , , , , , steal] = /^cpu +(.*)/.exec(machine)![1]!.split(' ').map(Number)
  // proc(5): after the command in brackets, the 12th field is its user time and the 14th that of its children.
  const fields = own
    .slice(own.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number)
  return { atMs, othersMs: (user! + nice! + steal! - fields[11]! - fields[13]!) / TICKS_PER_MS }
}

/** Returns the share of one core that others used. @throws BusyError */
export function mustBeQuiet(from: CpuSample, to: CpuSample, when: string): number {
  const share = Math.max(0, to.othersMs - from.othersMs) / (to.atMs - from.atMs)
  if (share <= OTHERS_MAX) return share
  const percent = (value: number): string => `${Math.round(100 * value)}%`
  throw new BusyError(
    `the machine is busy: ${when}, other programs used ${percent(share)} of a core, expected at most ${percent(OTHERS_MAX)}; nothing is recorded`,
  )
}

function sample(): CpuSample {
  return cpuSample(
    readFileSync('/proc/stat', 'utf8'),
    readFileSync('/proc/self/stat', 'utf8'),
    performance.now(),
  )
}

/** @throws BusyError if other programs use the machine now */
export async function checkQuiet(signal: AbortSignal): Promise<void> {
  await whileQuiet('before the run', () => delay(LOOK_MS, undefined, { signal }))
}

/** Does work that leaves no process behind. @throws BusyError if other programs used the machine meanwhile */
export async function whileQuiet<T>(
  when: string,
  work: () => Promise<T>,
): Promise<{ readonly value: T; readonly others: number }> {
  const before = sample()
  const value = await work()
  return { value, others: mustBeQuiet(before, sample(), when) }
}
