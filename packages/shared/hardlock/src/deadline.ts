import { HardlockError } from './errors.ts'
import { say } from './texts.ts'

/** A program that stood still for a while finds its timers due before it reads what has arrived: that costs one step. */
const STEPS = 4

/**
 * The result of the work, or TIMED_OUT after `ms` in which this program was awake. Work that is still running cannot be stopped, so the
 * caller must open the device again before it uses it.
 */
export async function within<T>(ms: number, what: string, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    let left = STEPS
    timer = setInterval(() => {
      if (--left === 0) reject(new HardlockError('TIMED_OUT', say('noAnswerWithin', { what, ms })))
    }, ms / STEPS)
  })
  try {
    return await Promise.race([work, late])
  } finally {
    clearInterval(timer)
  }
}
