import type { World } from './world.ts'

/** The time that each step of a scene has, unless it says otherwise. */
const stepMs = 60_000

/** Lets time pass until it is so. False: it was not so in this time, or a rule was broken. */
export async function reach(world: World, isDone: () => boolean, ms = stepMs): Promise<boolean> {
  const endMs = world.schedule.nowMs + ms
  let done = false
  await world.schedule.run(() => {
    done = isDone()
    return done || world.violation !== undefined || world.schedule.nowMs > endMs
  })
  return done
}

/** Lets this much time pass. */
export async function pass(world: World, ms: number): Promise<void> {
  let isOver = false
  world.schedule.at(world.schedule.nowMs + ms, () => {
    isOver = true
  })
  await reach(world, () => isOver, ms)
}

/**
 * Lets time pass until the work is done.
 *
 * @throws if the work fails, if a rule is broken meanwhile, or if it is not done in this time
 */
export async function finish<T>(world: World, what: string, work: Promise<T>, ms = stepMs): Promise<T> {
  let isOver = false
  const done = work.finally(() => {
    isOver = true
  })
  done.catch(() => undefined)
  if (await reach(world, () => isOver, ms)) return done
  throw new Error(world.violation?.reason ?? `${what}: not within ${ms} ms`)
}
