// Needs: cluster
import { readFileSync } from 'node:fs'
import { connect, type Session } from '@tranca/client'
import t from 'tap'
import { startTestCluster, tranca, until } from './kit.ts'

const AT_ONCE = 500
const spec = { kind: 'fast', digits: 'decimal', width: 6, start: '000001' } as const

t.setTimeout(240_000)
// The member inherits it.
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --max-old-space-size=128`
const state = t.testdir()
const cluster = await startTestCluster(`${state}/cluster`, 1)
const { addresses } = cluster
const sessions: Session[] = []
t.teardown(async () => {
  await Promise.all(sessions.map((session) => session.close()))
  await cluster.close()
})

async function ownerIn(namespace: string) {
  const session = await connect({ addresses, namespace, client: 'erp', ttlMs: 120_000, deadlineMs: 60_000 })
  sessions.push(session)
  return session.owner('ana')
}

async function findingsOfMemory() {
  const { stdout } = await tranca(['doctor', '-o', 'json'], { addresses, state })
  const { findings } = JSON.parse(stdout) as { findings: { severity: string; text: string }[] }
  return findings.filter(({ text }) => text.includes('memory'))
}

async function metric(name: string): Promise<string> {
  const page = await (await fetch(`http://${cluster.member('n1').admin}/metrics`)).text()
  return page.split('\n').find((line) => line.startsWith(name)) ?? ''
}

await t.test('a program that makes a sequence for each order is named, then refused', async (t) => {
  const [shop, other] = [await ownerIn('shop'), await ownerIn('other')]
  let order = 0
  const draw = () =>
    Promise.all(
      Array.from({ length: AT_ONCE }, () => shop.sequence(`item-of-order-${++order}`, { spec }).next()),
    )

  while (order < 15_000) await draw()
  await until('doctor warns', async () => (await findingsOfMemory()).length > 0)
  t.match(await findingsOfMemory(), {
    length: 1,
    0: {
      severity: 'warn',
      text: /n1, 128 MiB.*sequence remove (['"])item-of-order-\*\1 --records FILE -n shop/,
    },
  })
  t.match(
    await metric('tranca_data_largest_bytes'),
    'namespace="shop",kind="sequences",pattern="item-of-order-*"',
  )

  const runAway = async () => {
    while (order < 60_000) await draw()
  }
  await t.rejects(runAway(), { code: 'memoryExceeded', detail: { namespace: 'shop' } })
  t.match(await findingsOfMemory(), { length: 1, 0: { severity: 'bad' } })
  const log = readFileSync(cluster.member('n1').log, 'utf8')
  t.equal(log.split('more than half of the memory').length - 1, 1, 'the log says it once')

  const serves = async (times: number) => {
    t.match(await shop.sequence('item-of-order-1').next(), { value: String(times + 1).padStart(6, '0') })
    await t.resolves(shop.withLock('SA1', () => undefined))
    await t.resolves(other.sequence(`new-${times}`, { spec }).next())
  }
  await serves(1)
  await cluster.restart('n1')
  await cluster.whenReady()
  await serves(2)
})
