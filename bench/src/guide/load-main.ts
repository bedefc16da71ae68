// The guide's calls from Node: `load-main.js typescript|http|postgres`. `startProgram` describes its input and output.
import { createInterface } from 'node:readline'
import { median } from '@tranca/testbed/median'
import pg from 'pg'
import { type Call, USERS_MAX } from './cells.ts'
import { overHttp } from './ways/http.ts'
import { postgresAlone } from './ways/postgres.ts'
import { withConnector } from './ways/typescript.ts'

const ways = { typescript: withConnector, http: overHttp, postgres: postgresAlone }

const database = JSON.parse(process.env.LOAD_DATABASE!) as pg.ClientConfig
// One more connection for the background work of the library.
const pool = new pg.Pool({ ...database, max: USERS_MAX + 1, idleTimeoutMillis: 0 })
const way = await ways[process.argv[2] as keyof typeof ways](pool)
const calls: Record<Call, (user: string, order: number) => Promise<unknown>> = {
  seat: way.seat,
  lock: way.lock,
  request: (user, order) => way.request(user, order, 0),
  'request-20ms': (user, order) => way.request(user, order, 20),
}

let orders = 0
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'session') {
    await way.newSession!()
    continue
  }
  const [call, users, ms] = line.split(' ')
  const tookMs: number[] = []
  const beginMs = performance.now()
  const work = async (user: string): Promise<void> => {
    do {
      const sinceMs = performance.now()
      await calls[call as Call](user, ++orders)
      tookMs.push(performance.now() - sinceMs)
    } while (performance.now() - beginMs < Number(ms))
  }
  await Promise.all(Array.from({ length: Number(users) }, (_, index) => work(`user-${index}`)))
  console.log(`${tookMs.length} ${performance.now() - beginMs} ${median(tookMs)}`)
}
process.exit(0)
