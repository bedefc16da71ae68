import type { Action, ActionContext } from './action.ts'
import { atAnyLevel } from './client-options.ts'

const names = ['SA1', 'SB1', 'SC5'] as const

function waitMs({ random }: ActionContext): number {
  return random.pick([0, 50, 400, 2_000, 4_000])
}

/** Waits no longer than a caller would: an aborted request has to give back what it may have got. */
function deadline({ random }: ActionContext): { deadlineMs?: number } {
  return random.chance(0.2) ? { deadlineMs: random.pick([20, 200, 1_500]) } : {}
}

export const lock: Action = {
  name: 'lock',
  async perform(context) {
    const { owner, random, note } = context
    const name = random.pick(names)
    const mode = random.chance(0.7) ? 'exclusive' : 'shared'
    note(`lock ${name} ${mode}`)
    const held = await owner.lock(name, { mode, waitMs: waitMs(context), ...deadline(context) })
    context.saw('lock.granted', name, held.token)
    note(`has ${name}, token ${held.token}`)
    await context.pause(random.exponential(60))
    await held.release()
  },
}

export const downgrade: Action = {
  name: 'lock, then share',
  async perform(context) {
    const { owner, random, note } = context
    const name = random.pick(names)
    const held = await owner.lock(name, { waitMs: waitMs(context), ...deadline(context) })
    context.saw('lock.granted', name, held.token)
    await context.pause(random.exponential(30))
    note(`shares ${name}, token ${held.token}`)
    await held.downgrade()
    await context.pause(random.exponential(60))
    await held.release()
  },
}

export const tryLock: Action = {
  name: 'try',
  async perform(context) {
    const name = context.random.pick(names)
    const held = await context.owner.tryLock(name)
    if (held === undefined) return
    context.saw('lock.granted', name, held.token)
    await context.pause(context.random.exponential(30))
    await held.release()
  },
}

export const manyLocks: Action = {
  name: 'locks in one step',
  async perform(context) {
    const wanted = names.filter(() => context.random.chance(0.7))
    if (wanted.length === 0) return
    const held = await context.owner.lock(wanted, { waitMs: waitMs(context), ...deadline(context) })
    for (const name of wanted) context.saw('lock.granted', name, held.token)
    await context.pause(context.random.exponential(60))
    await held.release()
  },
}

export const reenter: Action = {
  name: 'lock twice',
  async perform(context) {
    const first = await context.owner.lock('SD1', { waitMs: waitMs(context), ...atAnyLevel })
    const second = await context.owner.lock('SD1', { waitMs: 0, ...atAnyLevel })
    await context.pause(context.random.exponential(20))
    await second.release()
    await first.release()
  },
}

export const permits: Action = {
  name: 'permits',
  async perform(context) {
    const count = context.random.integer(1, 2)
    const semaphore = context.owner.semaphore('printers', { total: 3 })
    const held = await semaphore.acquire(count, { waitMs: waitMs(context), ...deadline(context) })
    context.saw('semaphore.granted', 'printers', held.token)
    await context.pause(context.random.exponential(60))
    await held.release()
  },
}

/** In every third case the user keeps it, until it or its session ends. */
export const codes: Action = {
  name: 'codes',
  async perform({ owner, random, pause, saw }) {
    const code = `C${random.below(4)}`
    if (!(await owner.reserveCode(code))) return
    saw('code.reserved', code, '')
    if (random.chance(1 / 3)) return
    await pause(random.exponential(100))
    await owner.releaseCode(code)
  },
}
