/** What the scripts in the virtual machine share: keys to plug in, and how they tell what they found. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { Order } from './uhid-keys.ts'

export interface Secrets {
  readonly family: Buffer
  readonly device: Buffer
}

/** Each key that is plugged in holds a thread there. */
const keys = fork(join(import.meta.dirname, 'uhid-keys.js'), {
  env: { ...process.env, UV_THREADPOOL_SIZE: '16' },
})

async function order(what: Order): Promise<number> {
  const done = once(keys, 'message')
  keys.send(what)
  return (await done)[0]
}

/** @returns what unplugs it */
export async function plug(serial: number, secrets?: Secrets): Promise<() => Promise<unknown>> {
  const hex = secrets && { family: secrets.family.toString('hex'), device: secrets.device.toString('hex') }
  const number = await order({ serial, ...hex })
  return () => order({ unplug: number })
}

/** Says `ok` or `not ok` for each check, one after the other, and ends the process. */
export async function runChecks(checks: Readonly<Record<string, () => Promise<void>>>): Promise<never> {
  for (const [name, check] of Object.entries(checks)) {
    const startedMs = performance.now()
    const problem = await check().then(
      () => undefined,
      (error: Error) => error,
    )
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1)
    console.log(problem ? `not ok ${name}\n${problem.stack}` : `ok ${name} (${seconds} s)`)
  }
  process.exit()
}
