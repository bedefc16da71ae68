import { readFileSync } from 'node:fs'
import { limits } from '../limits.ts'

/**
 * Returns the maximum number of client connections, given this process's limit on file descriptors (`ulimit -n`). If
 * clients used all descriptors, the member could not open a Raft log file and would stop.
 */
export function connectionsMax(descriptors = descriptorsMax()): number {
  return Math.max(1, Math.min(limits.connectionsMax, descriptors - limits.descriptorsReserve))
}

/** Returns the maximum number of files and sockets that this process may have open. */
export function descriptorsMax(): number {
  return descriptorsOf(limitsOfProcess())
}

/**
 * Returns the soft limit on open files, or infinity if the text has none.
 *
 * @param text the content of /proc/self/limits
 */
export function descriptorsOf(text: string): number {
  const [, soft] = /^Max open files +(\d+)/m.exec(text) ?? []
  return soft === undefined ? Number.POSITIVE_INFINITY : Number(soft)
}

function limitsOfProcess(): string {
  try {
    return readFileSync('/proc/self/limits', 'utf8')
  } catch {
    return ''
  }
}
