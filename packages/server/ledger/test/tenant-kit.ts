// Many namespaces in one ledger. Its clients do not check the invariants after each request, so they can make much.
import type { CommandRequest } from '@tranca/protocol'
import type { Result } from '../src/index.ts'
import { GAPLESS, granted, openOperation, SCOPE, unbound, type World } from './kit.ts'

export const MIB = 2 ** 20
const STEP_PAUSE_MS = 20

export interface Tenant {
  (operation: object): Result | undefined
  readonly session: number
}

const keys = new WeakMap<World, number>()

export function tenant(world: World, namespace: string): Tenant {
  const session = granted(openSession(world, namespace)).session as number
  let id = 0
  const send = (operation: object) => {
    world.begin()
    id += 1
    const result = world.ledger.apply({
      session,
      generation: 1,
      id,
      acks: [id - 1],
      body: 0,
      operation: operation as CommandRequest,
    })
    world.events.length = 0
    return result
  }
  return Object.assign(send, { session })
}

export function openSession(world: World, namespace: string): Result | undefined {
  keys.set(world, (keys.get(world) ?? 0) + 1)
  const key = new Uint8Array(Uint32Array.of(keys.get(world)!, 0, 0, 1).buffer)
  world.begin()
  return world.ledger.apply(unbound(openOperation(key, 'app', { namespace, codesMax: 100_000 })))
}

export function measure(world: World, heapBytes: number): World {
  world.begin()
  world.ledger.applyDuty({ op: 'memory.measured', heapBytes })
  return world
}

export function setBack(world: World): void {
  world.begin()
  world.ledger.applyDuty({
    op: 'cluster.setBack',
    witness: 'a',
    members: [],
    aheadMs: world.wallMs,
    epoch: 1,
  })
}

export const about = (name: string, branch = SCOPE.branch) => ({
  owner: 'u',
  name,
  scope: { ...SCOPE, branch },
})

/** Draws a number and confirms it. Returns the first refusal, if there is one. */
export function post(send: Tenant, name: string, branch?: string, more: object = {}): Result | undefined {
  const drawn = send({ op: 'sequence.reserve', ...about(name, branch), spec: GAPLESS, ...more })
  return drawn?.ok
    ? send({ op: 'sequence.confirm', ...about(name, branch), value: drawn.value.value })
    : drawn
}

export const lock = (send: Tenant, name: string, owner = 'u', waitMs = 0) =>
  send({ op: 'lock.acquire', owner, locks: [{ name, mode: 'exclusive' }], waitMs, priority: 0 })

/** For each kind, a program that makes one more with each call. */
export const runaways = {
  sequences: (send, at) => post(send, `item-of-order-${at}`),
  counters: (send, at) => post(send, 'receipt', `till-${at}`),
  locks: (send, at) => lock(send, `order/${at}`, `user-${at}`),
  codes: (send, at) => send({ op: 'code.reserve', owner: `user-${at}`, code: `customer-${at}` }),
  semaphores: (send, at) => send({ op: 'semaphore.set', name: `printer-${at}`, total: 2 }),
  numbers: (send) => send({ op: 'sequence.reserve', ...about('bill'), spec: GAPLESS, database: 9 }),
  requests: (send, at) => lock(send, 'stock', `user-${at}`, 60_000),
  gaps: (send, at) =>
    send({
      op: 'sequence.ensureAtLeast',
      ...about('skipping'),
      spec: GAPLESS,
      value: String(2 * at + 1).padStart(6, '0'),
      reason: 'the old system has used it',
    }),
  reports: (send, at) =>
    at === 0 ? post(send, 'audited') : send({ op: 'sequence.attest', ...about('audited') }),
} satisfies Record<string, (send: Tenant, at: number) => Result | undefined>

/** Lets time pass until no job is left. Returns how many entries that took. */
export function finishJobs(world: World, betweenSteps = () => {}): number {
  let steps = 0
  for (
    ;
    (world.ledger.nextDeadlineMs() ?? Number.POSITIVE_INFINITY) <= world.timeMs + STEP_PAUSE_MS;
    steps += 1
  ) {
    betweenSteps()
    world.pass(world.ledger.nextDeadlineMs()! - world.timeMs)
  }
  return steps
}
