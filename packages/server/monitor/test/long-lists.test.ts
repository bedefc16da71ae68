// Needs: cluster
import { type Admin, connect, openAdmin } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { startDevCluster } from '@tranca/dev-cluster'
import { surveyNumbering } from '@tranca/health/internal'
import t from 'tap'
import { Watch } from '../src/server/now.ts'
import { Readings } from '../src/server/readings.ts'
import { monitorOptions } from '../src/server/routes.ts'
import { callerWith } from './callers.ts'
import { fillLists, last } from './long-lists.ts'

// The whole size: TRANCA_ROWS=100000 npm test -- monitor/test/long-lists
const count = Number(process.env.TRANCA_ROWS ?? 5_100)
const namespace = 'production'

t.setTimeout(240_000)
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
await cluster.whenReady()
const { addresses, network } = cluster
const session = await connect({ ...network, addresses, namespace, client: 'app-01', ttlMs: 300_000 })
const admin = openAdmin(addresses, { ...network, deadlineMs: 60_000 })
await fillLists(session, count)

function monitorOf(admin: Admin) {
  const { routes } = monitorOptions()
  return async (path: string) => {
    const url = new URL(`http://here/v1/monitor/${path}`)
    const answer = { rows: [] as Record<string, unknown>[], total: 0, lines: [] as string[] }
    const visit = {
      query: url.searchParams,
      language: 'en',
      send: (_status: number, page: object) => Object.assign(answer, page),
      response: {
        writeHead() {},
        end: (csv: string) => Object.assign(answer, { lines: csv.trimEnd().split('\r\n') }),
      },
    }
    await routes.find((route) => route.path === url.pathname)!.answer(visit as never, callerWith(admin))
    return { ...answer, names: answer.rows.map(({ name }) => name) }
  }
}

await t.test(`${count} counters and locks hide no gap and no queue`, async (t) => {
  const ask = monitorOf(admin)
  t.strictSame((await ask('gaps')).names, [last.sequence])
  t.equal((await ask('sequences')).total, count + 1)
  t.strictSame((await ask('sequences?find=zz2')).names, [last.sequence])
  const locks = await ask('holdings')
  t.strictSame([locks.total, locks.names[0], locks.rows[0]?.queued], [count + 1, last.lock, last.waiters])
  t.strictSame((await ask('holdings?name=zz2')).names, [last.lock])
  for (const list of ['sequences', 'holdings']) {
    t.equal((await ask(`${list}?format=csv`)).lines.length, count + 2, `the export of ${list} is whole`)
  }
  const { numbering, attention } = await new Watch(new Readings()).look(admin)
  t.strictSame(numbering, { counters: count + 1, gapsDue: 1 })
  t.equal(attention.filter(({ code }) => code === 'gapsDue').length, 1)

  const first = await collect(admin, { op: 'lock.list', namespace }, 'locks', { limit: 3 })
  t.strictSame([first.rows.length, first.total], [3, count + 1], 'a cut list knows its total')
  const queued = await collect(admin, { op: 'lock.list', namespace, queued: true }, 'locks', { limit: 3 })
  t.strictSame([queued.rows.map(({ name }) => name), queued.total], [[last.lock], 1])
})

await t.test('doctor and alarms read only the counter that needs attention', async (t) => {
  const numbering = await surveyNumbering(admin, Date.now())
  t.strictSame([numbering?.counters.map(({ name }) => name), numbering?.gapsDue?.count], [[last.sequence], 1])
})

await t.test('a page that does not fit into a frame is read in parts', async (t) => {
  const owner = session.owner('o'.repeat(512))
  const names = Array.from({ length: 1_000 }, (_, at) => `wide/${at}/`.padEnd(512, 'x'))
  await Promise.all(names.map((name) => owner.lock(name)))
  const request = { op: 'lock.list', namespace, prefix: 'wide/' } as const
  await t.rejects(admin.request({ ...request, limit: 1_000 }), { code: 'answerTooLarge' })
  const { rows } = await collect(admin, request, 'locks')
  t.strictSame(
    rows.map(({ name }) => name),
    names.toSorted(),
  )
})

await admin.close()
await session.close()
await cluster.close()
