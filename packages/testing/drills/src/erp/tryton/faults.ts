import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import type { HeldCommit, Moment } from './commit-proxy.ts'
import type { TrytonServer } from './server.ts'

export interface FaultContext {
  readonly cluster: Rig
  readonly postgres: Postgres
  /** The server whose COMMIT is held. */
  readonly server: TrytonServer
  readonly commit: HeldCommit
  readonly signal: AbortSignal
  /** Resolves when users have posted more invoices. */
  readonly workGoesOn: () => Promise<void>
  /** Resolves when each number that is open now is settled. */
  readonly numbersAreSettled: () => Promise<void>
  /** Resolves when the cluster has ended the session of the server. */
  readonly sessionHasEnded: () => Promise<void>
}

/** Each fault begins at the COMMIT of an invoice, and repairs what it broke. */
export interface Fault {
  readonly name: string
  readonly moment: Moment
  /** Whether `--short` has it. */
  readonly isShort: boolean
  readonly run: (context: FaultContext) => Promise<void>
}

export const faults: readonly Fault[] = [
  { name: 'server killed after its COMMIT', moment: 'after', isShort: true, run: killServer },
  { name: 'leader killed before a confirmation', moment: 'after', isShort: true, run: killLeader },
  { name: 'server killed before its COMMIT', moment: 'before', isShort: true, run: killServer },
  { name: 'server frozen before its COMMIT', moment: 'before', isShort: true, run: freezeServer },
  { name: 'server frozen after its COMMIT', moment: 'after', isShort: true, run: freezeServer },
  { name: 'server cut off from the cluster', moment: 'before', isShort: true, run: cutServer },
  { name: 'PostgreSQL crashed after a COMMIT', moment: 'after', isShort: true, run: crashPostgres },
  { name: 'PostgreSQL restarted before a COMMIT', moment: 'before', isShort: false, run: restartPostgres },
  { name: 'server cut off until its session ends', moment: 'before', isShort: false, run: cutServerLong },
]

async function killServer({
  server,
  commit,
  signal,
  workGoesOn,
  numbersAreSettled,
}: FaultContext): Promise<void> {
  await server.kill()
  commit.drop()
  await Promise.all([numbersAreSettled(), workGoesOn()])
  await server.start(signal)
}

async function killLeader({ cluster, commit, workGoesOn }: FaultContext): Promise<void> {
  const { name } = await cluster.killLeader()
  commit.pass()
  await workGoesOn()
  await cluster.members.restart(name)
  await cluster.whenReady()
}

async function freezeServer({ server, commit, workGoesOn, numbersAreSettled }: FaultContext): Promise<void> {
  server.freeze()
  await Promise.all([numbersAreSettled(), workGoesOn()])
  commit.pass()
  server.thaw()
}

async function cutServer(context: FaultContext, until = context.numbersAreSettled): Promise<void> {
  const { cluster, server, commit, workGoesOn } = context
  cluster.proxies.cut(server.pid)
  commit.pass()
  await Promise.all([until(), workGoesOn()])
  cluster.proxies.heal(server.pid)
}

function cutServerLong(context: FaultContext): Promise<void> {
  return cutServer(context, context.sessionHasEnded)
}

async function crashPostgres({ postgres, commit }: FaultContext): Promise<void> {
  await postgres.crash()
  commit.drop()
  await postgres.start()
}

async function restartPostgres({ postgres, commit }: FaultContext): Promise<void> {
  await postgres.restart()
  commit.pass()
}
