// Needs: vendor
import { sql } from 'kysely'
import t from 'tap'
import type { Case } from '../src/api/index.ts'
import { migrations } from '../src/store/migrations.ts'
import { TestCluster } from './kit/cluster.ts'
import { customer, DAY_MS, openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())
let ana = await customer(hands, 'acme')
let desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
const reason = 'no power'

async function later(days: number): Promise<void> {
  hands.nowMs += days * DAY_MS
  ana = await hands.person('admin@acme.example')
  desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
}

/** @param earlier the cluster that takes the id; default: a new one */
async function activated(
  { id, code }: { id: string; code: string },
  earlier?: TestCluster,
): Promise<TestCluster> {
  const cluster = new TestCluster(hands, 'erp', id)
  if (earlier) cluster.ledger = { ...earlier.ledger }
  await cluster.activate(code)
  return cluster
}

const newId = () => ana.do('createInstallation', { contract: 'acme-1', alias: 'Matriz', type: 'production' })
const moved = async ({ installation }: TestCluster) =>
  activated(await ana.do('moveInstallation', { installation }))
async function quotaOf({ installation }: TestCluster): Promise<string> {
  const { used, left } = (await ana.ask('installation', { installation })).emergency
  return `${used} used, ${left} left`
}

let cluster = await activated(await newId())

await t.test('the limit follows an installation through changes of its id', async (t) => {
  for (let day = 0; day < 5; day++) {
    hands.nowMs += DAY_MS
    await cluster.emergency(reason)
  }
  await later(0.01)
  cluster = await moved(cluster)
  t.match(
    await cluster.emergency(reason),
    { key: { body: { number: 5 } }, emergencyLeft: 0 },
    'a day counts once',
  )
  await later(1)
  cluster = await moved(cluster)
  t.equal(await quotaOf(cluster), '5 used, 0 left')
  t.match(await cluster.emergency(reason), { refusal: { cause: 'emergencyExceeded', next: '2027-03-02' } })
  await cluster.release()
  cluster = await activated(await newId(), cluster)
  t.equal(await quotaOf(cluster), '5 used, 0 left', 'the cluster has given its id up, and taken another')
  t.equal(await quotaOf(await activated(await newId())), '0 used, 5 left', 'another installation has its own')
})

await t.test('a store of an earlier release learns of these changes', async (t) => {
  const { db } = hands.service.store
  await sql`alter table installations drop column former_ids`.execute(db)
  await sql`alter table acceptances drop column language`.execute(db)
  await sql`alter table mails drop column customer`.execute(db)
  await (await migrations.getMigrations())['0013-former-ids']!.up(db)
  t.equal(await quotaOf(cluster), '5 used, 0 left')
})

await t.test('the keys that a supervisor has allowed follow too, with their limit', async (t) => {
  const raise = () => desk.do('raiseEmergency', { installation: cluster.installation, reason })
  for (let count = 0; count < 5; count++) await raise()
  cluster = await moved(cluster)
  t.equal(await quotaOf(cluster), '5 used, 5 left')
  await t.rejects(raise(), { code: 'raisedTooOften' })
  t.match(await cluster.emergency(reason), { key: { body: { number: 6 } }, emergencyLeft: 4 })
})

await t.test('Today shows since when there is an emergency', async (t) => {
  const issuedMs = hands.nowMs
  hands.nowMs += 3_600_000
  const { rows } = (await desk.fetch('list/cases?kind=emergency')) as { rows: readonly Case[] }
  t.strictSame(
    rows.map(({ sinceMs }) => sinceMs),
    [issuedMs],
  )
  await later(93)
  t.equal(await quotaOf(cluster), '0 used, 5 left')
})

await t.test('after the end of the contract, only a supervisor gives a key', async (t) => {
  const { installation } = cluster
  hands.nowMs = Date.parse('2027-11-30T23:00:00-03:00')
  await later(0)
  t.equal((await ana.do('emergency', { installation, reason })).day, '2027-11-30', 'the last day')
  await later(0.1)
  const clerk = await hands.person('ivo@vendor.example', { desk: 'clerk' })
  const call = { installation, caller: 'Ana', proof: 'called back', reason }
  const ended = { code: 'ended', expected: 'supervisor' }
  await t.rejects(ana.do('emergency', { installation, reason }), ended)
  await t.rejects(clerk.do('emergencyByPhone', call), ended)
  t.match(await cluster.emergency(reason), { refusal: { cause: 'ended' } })
  const { text } = await desk.do('emergencyByPhone', call)
  t.equal(
    (await ana.do('emergency', { installation, reason })).text,
    text,
    'the customer can download that key',
  )
})
