import type { Chore } from './chore.ts'
import { namespace } from './namespace.ts'

/** Somebody moves a counter by mistake, and takes it back if there is still time. */
export const jump: Chore = {
  name: 'jump',
  mayRefuse: ['unknownSequence', 'noJump', 'jumpTooFar'],
  async perform({ admin, caller, random, note, pause }) {
    const name = random.pick(['orders', 'invoices'])
    const scope = { company: '', branch: '' }
    const { last = '0' } = await admin.request({ op: 'sequence.get', namespace, name, scope })
    const value = String(Number(last) + random.pick([1, 30, 1_500])).padStart(9, '0')
    note(`${name} jumps to ${value}`)
    const number = { owner: 'op', name, scope, reason: 'simulated' }
    await caller.call({ op: 'sequence.ensureAtLeast', ...number, value }, {})
    await pause(random.exponential(20))
    note(`${name}: the jump is taken back`)
    await caller.call({ op: 'sequence.undo', ...number }, {})
  },
}
