import { type LockMode, rankOf, type Scope, valueAt } from '@tranca/observe'
import { expectedRefusals } from './licenses.ts'
import type { TaskContext } from './task-context.ts'
import type { TaskOf, TaskPlan } from './task-plan.ts'

/** The state of the user after a task. `crashed`: its thread died, and the server has released everything. */
export type TaskEnd = 'done' | 'crashed'

/** Does one task of the day. */
export async function perform(context: TaskContext, task: TaskPlan): Promise<TaskEnd> {
  switch (task.kind) {
    case 'code':
      return useCode(context, task)
    case 'number':
      return takeNumber(context, task)
    case 'void':
      return voidNumber(context, task)
    case 'jump':
      return jump(context, task)
    case 'lock':
      return useLocks(context, task)
    case 'nested':
      return nestLocks(context, task)
    case 'fast':
      return takeFast(context, task)
    case 'request':
      return serveRequest(context, task)
    default:
      return task satisfies never
  }
}

/** Logs in. If nobody else uses the name, the user holds its lock until the log-out. */
export async function logIn(context: TaskContext, user: string): Promise<void> {
  const name = context.named(context.workload.login.lock).replaceAll('{user}', user)
  await context.ask(
    {
      op: 'lock.acquire',
      owner: context.owner,
      locks: [{ name, mode: 'exclusive' }],
      waitMs: 0,
      priority: 0,
    },
    ['held', 'lockDelay'],
  )
}

/** Logs out, or cleans up after a dead thread. For the cluster, both are the same. */
export async function leave(context: TaskContext): Promise<void> {
  await context.ask({ op: 'owner.release', owner: context.owner })
}

async function useCode(context: TaskContext, task: TaskOf<'code'>): Promise<TaskEnd> {
  const { owner, random } = context
  const number = random.chance(task.hotPercent / 100)
    ? random.integer(1, task.hot)
    : random.integer(1, task.codes)
  const code = `${task.prefix}${String(number).padStart(6, '0')}`
  const reply = await context.ask({ op: 'code.reserve', owner, code }, ['codeHeld'])
  if (reply.ok) await context.work(task.workMs)
  if (random.chance(task.freeAllPercent / 100)) await context.ask({ op: 'code.releaseAll', owner })
  // Programs release a code even if they did not get it. This must do no harm.
  else await context.ask({ op: 'code.release', owner, code })
  return 'done'
}

interface Taken {
  readonly owner: string
  readonly name: string
  readonly scope: Scope
  readonly value: string
}

async function reserve(context: TaskContext, sequence: string): Promise<Taken | undefined> {
  const reply = await context.ask({ op: 'sequence.reserve', ...context.sequence(sequence) })
  if (!reply.ok) return undefined
  const { owner, name, scope } = context.sequence(sequence)
  const { value, period } = reply.value
  context.lastSeen.set(sequence, value)
  return { owner, name, scope: { ...scope, period }, value }
}

async function takeNumber(context: TaskContext, task: TaskOf<'number'>): Promise<TaskEnd> {
  const { random } = context
  const taken = await reserve(context, task.sequence)
  if (taken === undefined) return 'done'
  await context.work(task.workMs)
  const fate = random.integer(1, 100)
  const { cancelPercent, abandonPercent, crashPercent } = task
  if (fate <= crashPercent) {
    await leave(context)
    return 'crashed'
  }
  // The number is forgotten. It becomes free when its owner leaves or its TTL ends.
  if (fate <= crashPercent + abandonPercent) return 'done'
  if (fate <= crashPercent + abandonPercent + cancelPercent)
    await context.ask({ op: 'sequence.rollback', ...taken })
  else await context.ask({ op: 'sequence.confirm', ...taken })
  return 'done'
}

async function voidNumber(context: TaskContext, task: TaskOf<'void'>): Promise<TaskEnd> {
  const taken = await reserve(context, task.sequence)
  if (taken === undefined) return 'done'
  const { value, ...where } = taken
  await context.ask({ op: 'sequence.rollback', ...taken })
  // Another user may get the number first. Then there is no gap to declare.
  await context.ask({ op: 'sequence.gap', ...where, from: value, to: value, reason: task.reason }, [
    'notFree',
  ])
  return 'done'
}

async function jump(context: TaskContext, task: TaskOf<'jump'>): Promise<TaskEnd> {
  const from = context.lastSeen.get(task.sequence)
  if (from === undefined) return 'done'
  const { owner, name, scope, spec } = context.sequence(task.sequence)
  const value = valueAt(rankOf(from, spec) + task.by, spec)
  await context.ask({ op: 'sequence.ensureAtLeast', owner, name, scope, value, reason: task.reason })
  return 'done'
}

async function useLocks(context: TaskContext, task: TaskOf<'lock'>): Promise<TaskEnd> {
  const { owner, random } = context
  const mode: LockMode = random.chance(task.sharedPercent / 100) ? 'shared' : 'exclusive'
  const count = random.integer(task.count.min, task.count.max)
  const names = random.sample(task.names, count).map((name) => context.named(name))
  const locks = names.map((name) => ({ name, mode }))
  const reply = await context.ask({ op: 'lock.acquire', owner, locks, waitMs: task.waitMs, priority: 0 }, [
    'held',
    'timeout',
    'lockDelay',
  ])
  if (!reply.ok) return 'done'
  await context.work(task.workMs)
  await context.ask({ op: 'lock.release', owner, names, token: reply.value.token })
  return 'done'
}

async function nestLocks(context: TaskContext, task: TaskOf<'nested'>): Promise<TaskEnd> {
  const { owner, random } = context
  const held: { readonly names: readonly string[]; readonly token: number }[] = []
  for (const template of random.sample(task.names, 2)) {
    const name = context.named(template)
    const locks = [{ name, mode: 'exclusive' }] as const
    const priority = random.integer(0, 2)
    const reply = await context.ask({ op: 'lock.acquire', owner, locks, waitMs: task.waitMs, priority }, [
      'timeout',
      'deadlock',
      'lockDelay',
    ])
    if (!reply.ok) break
    held.push({ names: [name], token: reply.value.token })
    await context.work(task.workMs)
  }
  for (const { names, token } of held.reverse())
    await context.ask({ op: 'lock.release', owner, names, token })
  return 'done'
}

async function takeFast(context: TaskContext, task: TaskOf<'fast'>): Promise<TaskEnd> {
  const count = context.random.chance(task.blockPercent / 100) ? task.block : 1
  await context.ask({ op: 'sequence.next', ...context.sequence(task.sequence), count })
  return 'done'
}

/** One unit for one request. Without a unit, the request fails with 503 and is not repeated. */
async function serveRequest(context: TaskContext, task: TaskOf<'request'>): Promise<TaskEnd> {
  const { owner } = context
  const { feature, user, group } = task
  const who = { user, group, company: context.server.company, host: context.server.name }
  const how = { product: 0, units: 1, mode: 'use', waitMs: 0, priority: 0 } as const
  const reply = await context.ask(
    { op: 'license.checkout', owner, feature, ...who, ...how },
    expectedRefusals,
  )
  if (!reply.ok) return 'done'
  await context.work(task.workMs)
  await context.ask({ op: 'license.checkin', owner, grant: reply.value.grant })
  return 'done'
}
