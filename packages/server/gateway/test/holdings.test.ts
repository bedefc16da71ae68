// Needs: time
import { randomUUID } from 'node:crypto'
import { connect } from '@tranca/client'
import t from 'tap'
import { openGateway } from '../src/index.ts'
import { causeOf } from '../src/routes/holding.ts'
import { REST, startGate } from './gate-kit.ts'

t.setTimeout(800_000)

const { place } = await startGate(t)
const other = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: [place.address] } })
t.teardown(() => other.close())
const admin = await connect({ addresses: place.address, namespace: 'erp', client: 'admin' })
t.teardown(() => admin.close())

const reason = 'the report hangs'
const force = (kind: 'lock' | 'code' | 'semaphore', name: string) =>
  admin.request({ op: 'holding.forceRelease', kind, name, reason })

/** A program with a session. It checks at another gateway than the one that has granted. */
async function openProgram() {
  const headers: Record<string, string> = { 'content-type': 'application/json', 'tranca-owner': 'maria' }
  const ask = (method: string, path: string, body: object = {}, more: Record<string, string> = {}) =>
    place.ask(path, {
      method,
      headers: { ...headers, 'idempotency-key': randomUUID(), ...more },
      body: JSON.stringify(body),
    })
  const { session } = (await ask('POST', '/v1/sessions', { namespace: 'erp', client: 'app' })).body
  headers['tranca-session'] = session
  const check = async (holdings: readonly unknown[], waitMs = 0) => {
    const body = JSON.stringify({ holdings, waitMs })
    const answer = await fetch(`${other.url}/v1/holdings/check`, { method: 'POST', headers, body })
    return { status: answer.status, body: (await answer.json()) as { lost: { index: number }[] } }
  }
  const lost = async (holdings: readonly unknown[], waitMs = 0) =>
    (await check(holdings, waitMs)).body.lost.map(({ index }) => index)
  /** One thing of each kind. */
  const takeAll = async (name: string) => {
    const { token } = (await ask('POST', '/v1/locks', { names: [name], company: '01' })).body
    await ask('PUT', `/v1/codes/${name}`)
    await ask('POST', `/v1/semaphores/${name}/acquire`, { total: 3, permits: 2 })
    const license = (await ask('POST', '/v1/licenses/checkout', { product: REST, user: 'maria' })).body
    const spec = { kind: 'gapless', width: 6 }
    const { reservation } = (await ask('POST', `/v1/sequences/${name}/reserve`, { spec })).body
    return [
      { kind: 'lock', name, company: '01', token },
      { kind: 'code', name },
      { kind: 'semaphore', name, permits: 2 },
      { kind: 'license', grant: license.grant },
      { kind: 'reservation', reservation },
    ] as const
  }
  return { id: Number.parseInt(session, 10), ask, check, lost, takeAll }
}

await t.test(
  'a lock is held under its first token after an overlapping request for a whole document',
  async (t) => {
    const { ask, lost } = await openProgram()
    const take = async (names: string[]) => (await ask('POST', '/v1/locks', { names })).body
    const release = async (names: string[], token: number) =>
      (await ask('POST', '/v1/locks/release', { names, token })).status
    const lines = Array.from({ length: 2_000 }, (_, at) => `item${at % 1_200}`)
    const stale = await take(['item7'])
    await release(['item7'], stale.token)
    const outer = await take(['item7'])
    const inner = await take(lines)
    t.strictSame(
      [inner.counts.length, inner.counts[7], inner.counts[1_207], inner.counts[8]],
      [2_000, 2, 2, 1],
    )
    const under = (token: number) => ({ kind: 'lock', name: 'item7', token })
    t.strictSame(await lost([outer.token, inner.token, stale.token].map(under)), [2])
    t.strictSame([await release(lines, inner.token), await release(['item7'], outer.token)], [200, 200])
    t.strictSame((await admin.request({ op: 'lock.list', prefix: 'item', namespace: 'erp' })).locks, [])
    t.match(await ask('POST', '/v1/locks', { names: [...lines, 'more'] }), {
      status: 400,
      body: { field: 'names', expected: /2,?000/ },
    })
  },
)

await t.test('each shared call of one owner is held under its own token', async (t) => {
  const { ask, lost } = await openProgram()
  const share = async (more: object = { call: 'handle' }) => {
    const { token } = (await ask('POST', '/v1/locks', { names: ['S'], mode: 'shared', ...more })).body
    return { kind: 'lock', name: 'S', token }
  }
  const all = [await share(), await share(), await share()]
  t.strictSame(await lost(all), [])
  await ask('POST', '/v1/locks/release', { names: ['S'], token: all[1]!.token })
  t.strictSame(await lost(all), [1], 'an older call does not stand in for it')
  const many = Array.from({ length: 200 }, () => all).flat()
  t.strictSame(
    await lost(many),
    Array.from({ length: 200 }, (_, at) => 3 * at + 1),
    'several pages',
  )
  const reentrant = await share({})
  const parts = [{ op: 'lock.acquire', locks: [{ name: 'S', mode: 'shared' }] }]
  const ofBundle = { ...reentrant, token: (await ask('POST', '/v1/bundles', { parts })).body.token }
  t.strictSame(await lost([...all, reentrant, ofBundle]), [1])
  await force('lock', 'S')
  t.strictSame(await lost([...all, reentrant, await share()]), [0, 1, 2, 3], 'nor does a later call')
  await ask('DELETE', '/v1/owners/maria')
})

await t.test('each kind is held until it is taken away', async (t) => {
  const { ask, lost, takeAll } = await openProgram()
  const all = await takeAll('A')
  t.strictSame(await lost(all), [])
  t.strictSame(await lost(all.map((one) => ({ ...one, owner: 'ana' }))), [0, 1, 2, 3, 4], 'another owner')
  t.strictSame(await (await openProgram()).lost(all), [0, 1, 2, 3, 4], 'another session')
  t.strictSame(await lost([{ ...all[2], permits: 3 }]), [0])
  const takings = [
    () => force('lock', 'A@01/'),
    () => force('code', 'A'),
    () => force('semaphore', 'A'),
    () => admin.request({ op: 'license.forceRelease', grant: all[3].grant, reason }),
    () => ask('DELETE', '/v1/owners/maria'),
  ]
  for (const [index, take] of takings.entries()) {
    const waiting = lost(all.slice(index), 25_000)
    await take()
    t.strictSame(await waiting, [0], all[index]!.kind)
  }
  await takeAll('A')
  t.strictSame(await lost([all[0], all[3], all[4]], 25_000), [0, 1, 2], 'a later grant is another one')
  await ask('DELETE', '/v1/owners/maria')
})

await t.test('a wait ends with a release and with the session', async (t) => {
  const { id, ask, check } = await openProgram()
  const lock = { kind: 'lock', name: 'B' }
  await ask('POST', '/v1/locks', { names: ['B'] })
  const waitBesideReleases = async () => {
    let isAnswered = false
    const probe = check([lock], 25_000).finally(() => {
      isAnswered = true
    })
    while (!isAnswered) {
      await ask('PUT', '/v1/codes/probe')
      await ask('DELETE', '/v1/codes/probe')
    }
    return probe
  }
  t.strictSame(
    (await waitBesideReleases()).body,
    { lost: [] },
    'after a release, the program sends its new list',
  )
  const waiting = check([lock], 25_000)
  await admin.request({ op: 'session.end', session: id, reason })
  t.equal((await waiting).status, 410)
})

await t.test('a reservation and an owner are lost when their time is over', async (t) => {
  const { ask, lost } = await openProgram()
  const asked = { spec: { kind: 'gapless', width: 6 }, ttlMs: 200 }
  const { reservation } = (await ask('POST', '/v1/sequences/C/reserve', asked)).body
  t.strictSame(await lost([{ kind: 'reservation', reservation }], 25_000), [0])
  await ask('POST', '/v1/locks', { names: ['C'], leaseMs: 200 })
  t.strictSame(await lost([{ kind: 'lock', name: 'C' }], 25_000), [0])
})

await t.test('the reason comes from the event about that thing', async (t) => {
  const by = { revision: 1, namespace: 'erp', session: 1, owner: 'maria' }
  const takings = [
    { ...by, kind: 'holding.taken', name: 'A', value: 'lock', reason },
    { ...by, kind: 'license.revoked', name: '4000', reason: 'idle' },
  ]
  t.strictSame(causeOf({ kind: 'lock', owner: 'maria', name: 'A', token: 1 }, takings), {
    reason: 'forced',
    detail: reason,
  })
  t.strictSame(causeOf({ kind: 'code', owner: 'maria', name: 'A' }, takings), { reason: 'unknown' })
  t.strictSame(causeOf({ kind: 'license', owner: 'maria', grant: 1 }, takings), { reason: 'idle' })
  t.strictSame(causeOf({ kind: 'license', owner: 'ana', grant: 1 }, takings), { reason: 'unknown' })
})

await t.test('a wrong entry is named', async (t) => {
  const { check } = await openProgram()
  const cases = [
    [{ kind: 'seat' }, 'holdings[0].kind'],
    [{ kind: 'code', name: 'A', token: 1 }, 'holdings[0].token'],
    [{ kind: 'license' }, 'holdings[0].grant'],
    [{ kind: 'lock', name: '' }, 'holdings[0].name'],
    [{ kind: 'code', name: 'a\nb' }, 'holdings[0].name'],
    [{ kind: 'reservation', reservation: 'x' }, 'holdings[0].reservation'],
    [null, 'holdings[0]'],
  ] as const
  for (const [entry, field] of cases) t.has(await check([entry]), { status: 400, body: { field } }, field)
  t.has(await check(Array(1_001).fill({ kind: 'code', name: 'A' })), {
    status: 400,
    body: { field: 'holdings' },
  })
})

await t.test('events: the position is known at once, and moves on past events of others', async (t) => {
  const next = async (query: string) => {
    const headers = { accept: 'application/json' }
    return (await place.ask(`/v1/events?namespace=erp&prefix=quiet&${query}`, { headers })).body
  }
  const first = await next('waitMs=0')
  t.strictSame(first.events, [])
  const stream = await fetch(`${place.gateway.url}/v1/events?namespace=erp&prefix=quiet`)
  await admin.owner('ana').lock('loud')
  let text = ''
  for await (const chunk of stream.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk
    if ([...text.matchAll(/^id: (\d+)\n\n/gm)].some(([, id]) => Number(id) >= first.next)) break
  }
  t.notMatch(text, 'data:')
  let later = first
  while (later.next === first.next) later = await next(`from=${first.next}&waitMs=300`)
  t.strictSame(later.events, [])
  await admin.owner('ana').lock('quiet')
  t.match(await next(`from=${later.next}`), { events: [{ name: 'quiet' }] })
})

await t.test('a caller can shorten the time that its request is held open', async (t) => {
  const { ask } = await openProgram()
  await admin.owner('ana').lock('D')
  // Held open for all its time, it would be refused with `timeout`.
  const answer = await ask('POST', '/v1/locks', { names: ['D'], waitMs: 20_000 }, { prefer: 'wait=1' })
  t.equal(answer.status, 202)
  t.equal(answer.headers.get('tranca-safe-ms'), '55000')
})
