import type { Check, Surroundings } from '@tranca/testbed/runner'

/** Plays one part of a drill and prints its time. A part that throws breaks its check, and `report` says more. */
export async function play(
  name: string,
  part: () => Promise<unknown>,
  { report, say, signal }: Surroundings & { report(): Promise<string> },
): Promise<Check> {
  signal.throwIfAborted()
  const startedMs = performance.now()
  const line = () => `  ${name} (${Math.round((performance.now() - startedMs) / 1_000)} s)`
  try {
    const figure = await part()
    say(typeof figure === 'string' ? `${line()}: ${figure}` : line())
    return { promise: name, violations: [] }
  } catch (error) {
    say(`${line()} has failed\n${await report()}`)
    return { promise: name, violations: [(error as Error).message] }
  }
}
