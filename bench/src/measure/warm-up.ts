/** Each side of the comparison has this many windows. */
const SPAN = 3
const WINDOWS_MAX = 60
const WINDOW_MS_MAX = 2_000
const RISE_MIN = 1.03

/**
 * Works until the rate has stopped rising. Node and the JVM become faster during tens of thousands of operations, and real servers
 * run for weeks.
 *
 * @param seconds the length of the measurement that follows
 */
export async function warmUp(
  seconds: number,
  work: (ms: number) => Promise<{ readonly perSecond: number }>,
): Promise<void> {
  const rates: number[] = []
  const sum = (some: readonly number[]): number => some.reduce((total, rate) => total + rate, 0)
  while (rates.length < 2 * SPAN || sum(rates.slice(-SPAN)) > RISE_MIN * sum(rates.slice(-2 * SPAN, -SPAN))) {
    if (rates.length === WINDOWS_MAX) throw new Error(`the rate still rises after ${WINDOWS_MAX} rounds`)
    rates.push((await work(Math.min(2_000 * seconds, WINDOW_MS_MAX))).perSecond)
  }
}
