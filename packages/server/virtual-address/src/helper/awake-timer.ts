const STEPS = 4

/**
 * Calls back after `ms` in which this process ran; the result cancels. A process that was frozen finds its timers due before
 * it reads the answers that have come. Here such a pause costs one step, however long it was.
 */
export function afterAwake(ms: number, callback: () => void): () => void {
  let timer: NodeJS.Timeout
  const wait = (steps: number): void => {
    timer = setTimeout(steps > 1 ? () => wait(steps - 1) : callback, ms / STEPS)
  }
  wait(STEPS)
  return () => clearTimeout(timer)
}
