import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import type { HeldCommit, Moment } from './commit-proxy.ts'
import type { ErpServer } from './server.ts'

export interface FaultContext<Server = ErpServer> {
  readonly cluster: Rig
  readonly postgres: Postgres
  /** The server whose COMMIT is held. */
  readonly server: Server
  readonly commit: HeldCommit
  readonly signal: AbortSignal
  /** Resolves when users have posted more documents. */
  readonly workGoesOn: () => Promise<void>
  /** Resolves when each number that is open now is settled. */
  readonly numbersAreSettled: () => Promise<void>
  /** Resolves when the cluster has ended the session of the server. */
  readonly sessionHasEnded: () => Promise<void>
}

/** Each fault begins at the COMMIT of a document, and repairs what it broke. */
export interface Fault<Server = ErpServer> {
  readonly name: string
  readonly moment: Moment
  /** Whether `--short` has it. */
  readonly isShort?: boolean
  readonly run: (context: FaultContext<Server>) => Promise<void>
}

export async function killServer({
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

export async function killLeader({ cluster, commit, workGoesOn }: FaultContext): Promise<void> {
  const { name } = await cluster.killLeader()
  commit.pass()
  await workGoesOn()
  await cluster.members.restart(name)
  await cluster.whenReady()
}

export async function freezeServer({
  server,
  commit,
  workGoesOn,
  numbersAreSettled,
}: FaultContext): Promise<void> {
  server.freeze()
  await Promise.all([numbersAreSettled(), workGoesOn()])
  commit.pass()
  server.thaw()
}

export async function cutServer(context: FaultContext, until = context.numbersAreSettled): Promise<void> {
  const { cluster, server, commit, workGoesOn } = context
  cluster.proxies.cut(server.pid)
  commit.pass()
  await Promise.all([until(), workGoesOn()])
  cluster.proxies.heal(server.pid)
}

export function cutServerLong(context: FaultContext): Promise<void> {
  return cutServer(context, context.sessionHasEnded)
}

export async function crashPostgres({ postgres, commit }: FaultContext): Promise<void> {
  await postgres.crash()
  commit.drop()
  await postgres.start()
}

export async function restartPostgres({ postgres, commit }: FaultContext): Promise<void> {
  await postgres.restart()
  commit.pass()
}
