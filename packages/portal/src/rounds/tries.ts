/** The pauses between attempts. E-mails and webhooks are tried five times within seven hours. */
const pausesMs = [60_000, 5 * 60_000, 60 * 60_000, 6 * 60 * 60_000]
export const triesMax = pausesMs.length + 1

/**
 * Returns the pause before the next attempt.
 *
 * @param tries the count of attempts before the one that has just failed
 */
export const nextTry = (tries: number): number => pausesMs[Math.min(tries, pausesMs.length - 1)]!
