// Needs: vendor
import { sql } from 'kysely'
import t from 'tap'
import { historyOf } from '../src/installations/routes.ts'
import { openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())

t.test('the audit finds, counts and exports its oldest lines too', async (t) => {
  const { service } = hands
  const desk = await hands.person('renata@vendor.example', { desk: 'reader' })
  const ask = async (query: string) =>
    (await desk.fetch(`list/audit?${query}`)) as { total: number; rows: { detail: string }[] }
  const before = (await ask('')).total
  const added = 10_100
  await sql`insert into audit (seq, at_ms, done_by, action, customer, target, detail, hash)
    select ${before} + n, 0, 'ana', 'download', '', 'busy', '{"line":' || n || '}', ''
    from generate_series(1, ${added}::int) n`.execute(service.store.db)
  const details = async (query: string) => (await ask(query)).rows.map(({ detail }) => detail)
  t.equal((await ask('')).total, before + added)
  t.strictSame(await details('size=1&page=5001'), ['{"line":5100}'])
  t.strictSame(await details('detail=line":1}'), ['{"line":1}'])
  t.strictSame(await details('target=busy&sort=seq&size=2'), ['{"line":1}', '{"line":2}'])
  t.equal((await ask('target=busy')).total, added)
  const csv = String(await desk.fetch('list/audit?format=csv'))
  t.equal(csv.trimEnd().split('\r\n').length, 1 + before + added)
  const history = await historyOf(service, 'target', 'busy')
  t.equal(history.length + history.at(-1)!.earlier!, added, 'a history that is cut says how long it is')
})
