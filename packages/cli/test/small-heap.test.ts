// Needs: cluster
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { connect, type Session } from '@tranca/client'
import { openGateway } from '@tranca/gateway'
import t, { type Test } from 'tap'
import { startTestCluster, tranca, until } from './kit.ts'

const spec = { kind: 'fast', digits: 'decimal', width: 6, start: '000001' } as const
const nodeOptions = process.env.NODE_OPTIONS ?? ''
const times = <T>(length: number, make: (at: number) => Promise<T>) =>
  Promise.all(Array.from({ length }, (_, at) => make(at)))

t.setTimeout(240_000)

async function memberWith(t: Test, heapMib: number) {
  t.setTimeout(120_000)
  // The member inherits it.
  process.env.NODE_OPTIONS = `${nodeOptions} --max-old-space-size=${heapMib}`
  const state = t.testdir()
  const cluster = await startTestCluster(`${state}/cluster`, 1)
  const { addresses } = cluster
  const sessions: Session[] = []
  t.teardown(async () => {
    await Promise.all(sessions.map((session) => session.close()))
    await cluster.close()
  })
  return {
    cluster,
    async ownerIn(namespace: string) {
      const session = await connect({
        addresses,
        namespace,
        client: 'erp',
        ttlMs: 120_000,
        deadlineMs: 60_000,
      })
      sessions.push(session)
      return session.owner('ana')
    },
    async findings() {
      const { stdout } = await tranca(['doctor', '-o', 'json'], { addresses, state })
      const { findings } = JSON.parse(stdout) as { findings: { severity: string; text: string }[] }
      return findings.filter(({ text }) => text.includes('memory'))
    },
  }
}

await t.test(
  'a sequence for each order is named and refused, and a larger tenant gets its next day',
  async (t) => {
    const { cluster, ownerIn, findings } = await memberWith(t, 128)
    const [retail, staging] = [await ownerIn('retail'), await ownerIn('staging')]
    const receipt = (owner: typeof retail, day: number, till: number) => {
      const period = new Date(Date.UTC(2026, 0, 1 + day)).toISOString().slice(0, 10)
      return owner
        .sequence('receipt', {
          spec: { ...spec, reset: 'day', utcOffsetMinutes: -180 },
          branch: `${till}`,
          period,
        })
        .next()
    }
    await receipt(staging, 0, 0)
    for (let day = 0; day < 240; day += 1) await times(100, (till) => receipt(retail, day, till))

    let order = 0
    const drawUpTo = async (count: number) => {
      while (order < count)
        await times(500, () => staging.sequence(`item-of-order-${++order}`, { spec }).next())
    }
    await drawUpTo(4_000)
    await until('doctor warns', async () => (await findings()).some(({ text }) => text.includes('staging')))
    const text = /n1, 128 MiB.*grows.*sequence remove (['"])item-of-order-\*\1 --records FILE -n staging/
    t.match(await findings(), { length: 1, 0: { severity: 'warn', text } })

    await t.rejects(drawUpTo(60_000), { code: 'memoryExceeded', detail: { namespace: 'staging' } })
    t.match(await findings(), { length: 1, 0: { severity: 'bad', text } })
    t.match(
      await (await fetch(`http://${cluster.member('n1').admin}/metrics`)).text(),
      'namespace="staging",kind="sequences",pattern="item-of-order-*"',
    )
    const log = readFileSync(cluster.member('n1').log, 'utf8')
    t.equal(log.split('more than half of the memory').length - 1, 1, 'the log says it once')

    const serves = async (round: number) => {
      await t.resolves(times(100, (till) => receipt(retail, 240 + round, till)))
      await t.resolves(retail.sequence(`new-${round}`, { spec }).next())
      await t.resolves(receipt(staging, round, 0))
      t.match(await staging.sequence('item-of-order-1').next(), { value: String(round + 1).padStart(6, '0') })
      await t.resolves(staging.withLock('SA1', () => undefined))
    }
    await serves(1)
    await cluster.restart('n1')
    await cluster.whenReady()
    await serves(2)
  },
)

await t.test(
  'stored answers are refused before they fill the heap, and the member starts with them',
  async (t) => {
    const { cluster, ownerIn, findings } = await memberWith(t, 80)
    const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: cluster.addresses } })
    t.teardown(() => gateway.close())
    const post = async (path: string, body: object, more = {}) => {
      const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': randomUUID(), ...more }
      const response = await fetch(`${gateway.url}/v1/${path}`, {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
      })
      const { type: code = 'ok', session } = (await response.json()) as { type?: string; session?: string }
      return { code, session }
    }
    const userIn = async (namespace: string, owner: string) => {
      const { session } = await post('sessions', { namespace, client: 'appserver-1', ttlMs: 120_000 })
      const headers = { 'Tranca-Session': session, 'Tranca-Owner': owner }
      return async (path: string, more = {}) =>
        (await post(path, { names: ['stock'], ...more }, headers)).code
    }
    const readers = await times(40, (at) => userIn('web', `reader-${at}`))
    for (const reader of readers) await reader('locks', { mode: 'shared' })

    const endings = await times(40, async (at) => {
      const writer = await userIn('web', `writer-${at}`)
      let [code, tries] = ['held', 0]
      for (; code === 'held' && tries < 750; tries += 1) code = await writer('locks')
      return { code, tries }
    })
    t.strictSame(new Set(endings.map(({ code }) => code)), new Set(['memoryExceeded']))
    t.ok(endings.reduce((sum, { tries }) => sum + tries, 0) > 1_000, 'a busy lock alone is no reason')
    t.match(await findings(), {
      length: 1,
      0: { severity: 'bad', text: /grows is stored answers.* namespace web/ },
    })

    await cluster.restart('n1')
    await cluster.whenReady()
    t.equal(await readers[0]!('locks/release'), 'ok')
    t.equal(await (await userIn('shop', 'ana'))('locks'), 'ok')
    await t.resolves(
      (await ownerIn('web')).withLock('SA1', () => undefined),
      'a client that acknowledges its answers',
    )
  },
)
