import type { Random } from '@tranca/tool'
import type { Site } from '../careless/site.ts'
import { type Context, type Databases, type Engine, engines, type Store } from './databases.ts'
import { Erp, type Setting } from './erp.ts'
import { whenPosting } from './judge.ts'
import { onMySql } from './on-mysql.ts'
import { onPostgres } from './on-postgres.ts'
import { onSqlite } from './on-sqlite.ts'

export const clients = {
  typescript: 'pg and mysql2',
  python: 'SQLAlchemy, with psycopg2 and PyMySQL',
  java: 'HikariCP',
  dotnet: 'ODBC, on Mono',
  advpl: 'in the interpreter of its tests',
} as const

/** The named clients, or all, on each engine. With `isSpread`, the fewest pairs that have each client and each engine. */
export function settingsOf(
  names: readonly string[],
  offered: readonly Engine[],
  isSpread: boolean,
): Setting[] {
  const chosen = (Object.keys(clients) as (keyof typeof clients)[]).filter(
    (client) => names.length === 0 || names.includes(client),
  )
  const period = isSpread ? Math.min(chosen.length, offered.length) : 1
  return chosen.flatMap((client, at) =>
    offered.filter((_, position) => position % period === at % period).map((engine) => ({ client, engine })),
  )
}

export function hasServer(erp: Erp<Store>): erp is Erp<Databases> {
  return erp.databases.address !== undefined
}

/** Starts the database servers and one program for each setting. Resolves when all post invoices. */
export async function openErps(
  settings: readonly Setting[],
  site: Site,
  random: Random,
  context: Context,
): Promise<Erp<Store>[]> {
  const open = async (engine: Engine, forked: Random): Promise<Erp<Store>[]> => {
    const own = settings.filter((setting) => setting.engine === engine)
    if (own.length === 0) return []
    const databases = await openStore(engine, site, context)
    const erps: Erp<Store>[] = []
    for (const setting of own) {
      const erp = await Erp.open({ ...setting, site, databases, random: forked.fork() })
      context.defer(() => erp.close())
      erps.push(erp)
    }
    return erps
  }
  const opening = engines.map((engine) => open(engine, random.fork()))
  // All must have ended before a failure leads to the cleanup.
  await Promise.allSettled([...opening, ...settings.map(({ client }) => site.programOf(client))])
  const erps = (await Promise.all(opening)).flat()
  for (const erp of erps) erp.start()
  await whenPosting(erps, context.signal)
  return erps
}

async function openStore(engine: Engine, { cluster }: Site, context: Context): Promise<Store> {
  if (engine === 'sqlite') return onSqlite(context)
  return engine === 'postgresql' ? onPostgres(cluster, context) : onMySql(engine, cluster, context)
}
