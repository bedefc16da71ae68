import type { Core } from '../core.ts'
import { HOUR_MS } from './hours.ts'

/** The administrator's setting for how many days license usage records are kept. */
export interface UsageRetention {
  readonly usageDays: number
}

/**
 * Returns the wall-clock time at which the oldest kept hour of usage records begins. Returns infinity if no usage is
 * kept.
 */
export function keptFromMs({ wallMs }: Core, { usageDays }: UsageRetention): number {
  if (usageDays === 0) return Number.POSITIVE_INFINITY
  return (Math.floor(wallMs / HOUR_MS) - usageDays * 24) * HOUR_MS
}
