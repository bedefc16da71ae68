import type { Postgres } from '../../postgres.ts'
import { Rig } from '../../rig.ts'
import type { DrillContext } from '../../runner.ts'
import { Installation } from './installation.ts'
import { TrytonServer } from './server.ts'
import { type Series, System } from './system.ts'

interface Given extends DrillContext {
  /** For what takes long to make, and is the same in each run. */
  readonly cache: string
}

/** What the drill and the benchmark both need. */
export interface Site extends Given {
  readonly postgres: Postgres
  readonly cluster: Rig
  readonly installation: Installation
}

export async function openSite(series: Series, given: Given): Promise<Site> {
  const { cache, directory, defer, signal, say } = given
  say(`Starting PostgreSQL and the cluster, installing Tryton ${series} and the module`)
  const system = await System.open(series, cache, signal)
  const cluster = await Rig.open(directory, signal)
  defer(() => cluster.close())
  const postgres = await cluster.openPostgres()
  const installation = await Installation.open({ system, directory, postgres, cluster, signal })
  return { ...given, postgres, cluster, installation }
}

/** Two servers, which are not started yet. */
export async function openServers({ installation, postgres, defer }: Site): Promise<TrytonServer[]> {
  const servers: TrytonServer[] = []
  for (const name of ['erp1', 'erp2']) {
    const server = await TrytonServer.open(name, installation, postgres.address)
    defer(() => server.close())
    servers.push(server)
  }
  return servers
}
