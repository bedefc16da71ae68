import type { Chore } from './chore.ts'
import { namespace } from './namespace.ts'

const things = [
  ['lock', 'SA1'],
  ['lock', 'SC5'],
  ['semaphore', 'printers'],
  ['code', 'C1'],
] as const

/** Takes something away from whoever has it. */
export const takeAway: Chore = {
  name: 'take away',
  async perform({ caller, random, note, willTake }) {
    const [kind, name] = random.pick(things)
    note(`take ${kind} ${name} away`)
    willTake(name)
    await caller.call({ op: 'holding.forceRelease', kind, name, reason: 'simulated' }, {})
  },
}

/** Ends the session of an application server that works. */
export const endSession: Chore = {
  name: 'end a session',
  async perform({ admin, caller, random, note }) {
    const { sessions } = await admin.request({ op: 'session.list', limit: 50 })
    const working = sessions.filter((one) => one.namespace === namespace && /^c\d+$/.test(one.client))
    if (working.length === 0) return
    const { session, client } = random.pick(working)
    note(`end session ${session} of ${client}`)
    await caller.call({ op: 'session.end', session, reason: 'simulated' }, {})
  },
}
