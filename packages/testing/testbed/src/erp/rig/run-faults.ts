import { hostname } from 'node:os'
import { NotInTimeError, until } from '@tranca/tool/until'
import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import type { Check, Surroundings } from '../../runner.ts'
import type { HeldCommit } from './commit-proxy.ts'
import type { Fault } from './faults.ts'
import type { ErpServer } from './server.ts'

/** No fault stops the work that long, also on a busy machine. A session of Tranca lives 30 s. */
export const STALL_S = 90
const DOCUMENTS_PER_STEP = 2

export interface FaultWorld<Server = ErpServer> extends Surroundings {
  readonly cluster: Rig
  readonly postgres: Postgres
  readonly namespace: string
  readonly servers: readonly Server[]
  readonly users: { readonly posted: readonly unknown[]; readonly lastFailure: string; stop(): Promise<void> }
}

/** Plays the faults while the users work. Then it stops them, and waits until their numbers are settled. */
export async function runFaults<Server extends ErpServer>(
  world: FaultWorld<Server>,
  plan: readonly Fault<Server>[],
): Promise<Check> {
  const { cluster, servers, users, say } = world
  const stalls: string[] = []
  await workGoesOn(world)
  try {
    for (const [index, fault] of plan.entries()) {
      await runFault(world, fault, servers[index % servers.length]!)
      say(`  ${fault.name.padEnd(40)} ${users.posted.length} documents posted`)
    }
    await users.stop()
    await numbersAreSettled(world)
  } catch (error) {
    if (!(error instanceof NotInTimeError)) throw error
    stalls.push(`${error.message}; the last failure was ${users.lastFailure || 'none'}`)
    await users.stop()
  }
  const deaths = [
    ...cluster.deaths,
    ...servers.filter((one) => !one.isRunning).map(({ name }) => `${name} is down`),
  ]
  return { promise: 'each fault was survived', violations: [...stalls, ...deaths] }
}

async function runFault<Server extends ErpServer>(
  world: FaultWorld<Server>,
  fault: Fault<Server>,
  server: Server,
): Promise<void> {
  const { cluster } = world
  let commit: HeldCommit | undefined
  const held = server.proxy.holdCommit(fault.moment).then((one) => {
    commit = one
  })
  await Promise.race([held, expect(world, `a COMMIT at ${server.name}`, () => commit !== undefined)])
  const hasNoSession = async () => {
    const { sessions } = await cluster.admin.request({ op: 'session.list' })
    return sessions.every(({ client }) => client !== `${hostname()}:${server.pid}`)
  }
  await fault.run({
    ...world,
    server,
    commit: commit!,
    workGoesOn: () => workGoesOn(world),
    numbersAreSettled: () => numbersAreSettled(world),
    sessionHasEnded: () => expect(world, `the end of the session of ${server.name}`, hasNoSession),
  })
  await workGoesOn(world)
}

function workGoesOn(world: FaultWorld): Promise<void> {
  const { posted } = world.users
  const wanted = posted.length + DOCUMENTS_PER_STEP
  return expect(world, 'more documents', () => posted.length >= wanted)
}

async function numbersAreSettled(world: FaultWorld): Promise<void> {
  const { admin } = world.cluster
  const { namespace } = world
  const openNumbers = async () => {
    const { sequences } = await admin.request({ op: 'sequence.list', namespace })
    // A number moves from the first list to the second, so this order misses none.
    const counters = await Promise.all(
      sequences.map(({ name, scope }) => admin.request({ op: 'sequence.get', namespace, name, scope })),
    )
    const { numbers } = await admin.request({ op: 'sequence.inDoubt', namespace })
    return [...counters.flatMap(({ reserved }) => reserved), ...numbers].map(
      ({ session, value }) => `${session} ${value}`,
    )
  }
  let open = await openNumbers()
  await expect(world, 'settled numbers', async () => {
    const now = await openNumbers()
    open = open.filter((number) => now.includes(number))
    return open.length === 0
  })
}

async function expect(
  world: FaultWorld,
  what: string,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  await until(what, isDone, { timeoutMs: STALL_S * 1_000, pollMs: 250, signal: world.signal })
}
