// Needs: postgres
// Emergency mode with a real PostgreSQL server and a real cluster. Processes are cut off, and the cluster stays healthy.
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Connector,
  connect,
  type Draws,
  type Query,
  type SequenceOptions,
  type Transport,
  type WireHandlers,
} from '@tranca/client'
import { tlsTransport } from '@tranca/client/internal'
import { dayOf, formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { findingsOf } from '@tranca/testbed/erp/going-back/reports'
import { Postgres } from '@tranca/testbed/postgres'
import { Rig } from '@tranca/testbed/rig'
import t from 'tap'

t.setTimeout(600_000)

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const folder = t.testdir()
const postgres = await Postgres.open()
const cluster = await Rig.open(folder, new AbortController().signal)
const pool = postgres.pool({ max: 20 })
const query = (sql: string) => pool.query(sql)
const { ca, cert, key } = cluster.credentials
const tls = { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) }
const reach = { addresses: cluster.addresses, namespace: 'erp' }
const plain = await connect({ ...reach, tls })

const admin = await connect({ ...reach, ...cluster.members.network })

const vendor = generateKeyPair()
const file = join(folder, 'today.key.json')
const wallMs = () => Date.parse('2031-03-01T12:00:00Z')
const today = { installationId: 'example-1', day: dayOf(wallMs(), 0), utcOffsetMinutes: 0 }
writeFileSync(
  file,
  formatKeyFile(
    signKey({ format: 1, kind: 'emergency', serial: 2, number: 1, ...today }, vendor.privateKeyPem),
  ),
)
await query('CREATE TABLE invoice (number text)')

/** A process whose way to the cluster can be cut. */
async function program(client: string) {
  const real = tlsTransport(tls)
  const wires = new Set<() => void>()
  let isCut = false
  const transport: Transport = {
    dial(address: string, handlers: WireHandlers) {
      if (isCut) return { write: () => undefined, backlog: 0, close: () => undefined }
      const wire = real.dial(address, handlers)
      wires.add(() => Object.assign(wire, { write: () => undefined }))
      return wire
    },
  }
  const database = { query, sequences: ['nf', 'order', 'yearly', 'ended', 'gone', 'reused'] }
  const emergency = {
    vendorPublicKey: vendor.publicKeyPem,
    installationId: today.installationId,
    file,
    wallMs,
    database,
  }
  const erp = new Connector({
    ...reach,
    client,
    transport,
    ttlMs: 6_000,
    emergency: { ...emergency, afterMs: 6_000, lookMs: 200 },
  })
  const numbers = await erp.numbers({ query })
  const transaction = async <T>(
    work: (draw: Draws, lock: Draws['lock'], query: Query) => Promise<T>,
  ): Promise<T> => {
    const connection = await pool.connect()
    const own = (sql: string) => connection.query(sql)
    try {
      return await numbers.transaction(own, (draw) => work(draw, draw.lock, own))
    } finally {
      connection.release()
    }
  }
  // A draw waits until the program has bound its sequences, and has copied their counters.
  await transaction((draw) => draw.many('nf', 0))
  return {
    erp,
    transaction,
    invoice: (options: SequenceOptions = {}, name = 'nf') =>
      transaction(async (draw, _, query) => {
        const { text } = await draw(name, options)
        await query(`INSERT INTO invoice VALUES ('${text}')`)
        return text
      }),
    cut: async () => {
      isCut = true
      for (const silence of wires) silence()
      await once(erp, 'emergencyBegan')
    },
    heal: async () => {
      isCut = false
      await once(erp, 'emergencyEnded')
    },
  }
}

/** Resolves when a statement waits for another transaction. */
async function somebodyWaits(): Promise<void> {
  while ((await query('SELECT 1 FROM pg_locks WHERE NOT granted')).rowCount === 0);
}

// Numbers from the time before the table.
const old = plain.owner('old')
await (
  await old.sequence('nf', { spec: { ...spec, prefix: 'FT' }, seedIfAbsent: '000040' }).reserve()
).confirm()
const yearly = { ...spec, reset: 'year', utcOffsetMinutes: -180, prefix: 'F{yy}-' } as const
for (const branch of ['constant', 'largest', 'other', 'named'])
  await (
    await old.sequence('yearly', { spec: yearly, branch, period: '2025', seedIfAbsent: '000040' }).reserve()
  ).confirm()
await old.sequence('unlisted').define(spec)
for (const period of ['2023', '2024'])
  await (await old.sequence('ended', { spec: yearly, period }).reserve()).confirm()
for (const name of ['gone', 'reused']) await old.sequence(name).define(spec)
const remove = async (selection: {
  name: string
  before?: string
  scope?: { company: string; branch: string }
}) => {
  const closed = await admin.request({ op: 'sequence.close', ...selection })
  await admin.request({ op: 'sequence.remove', ...selection, ...closed, digest: 'ab'.repeat(32) })
}
await admin.request({ op: 'sequence.close', name: 'reused' })
await (await program('before the removals')).erp.close()
await admin.request({ op: 'sequence.close', name: 'reused', reuse: true })
await remove({ name: 'ended', before: '2024' })
await remove({ name: 'ended', scope: { company: '*', branch: 'till-*' } })
await remove({ name: 'gone' })
const [a, b, c] = await Promise.all([program('a'), program('b'), program('c')])
t.teardown(async () => {
  await Promise.all([plain, admin, a.erp, b.erp, c.erp].map((one) => one.close({ deadlineMs: 1_000 })))
  await pool.end()
  await Promise.all([postgres.close(), cluster.close()])
})

t.test('a listed sequence gives numbers only through the table', async (t) => {
  const letters = {
    ...spec,
    digits: 'soma1',
    width: 2,
    start: '99',
    reset: 'year',
    utcOffsetMinutes: -180,
  } as const
  t.equal(await a.invoice({ spec: letters, period: '2025' }, 'order'), '99')
  t.equal(await a.invoice({ branch: '02' }), 'FT000001')
  await t.rejects(old.sequence('nf').reserve(), { code: 'databaseOnly' })
})

t.test('a process that is cut off goes on from the counters of the cluster', async (t) => {
  await Promise.all([b.cut(), c.cut()])
  t.equal(await b.invoice(), 'FT000042', 'after the numbers that the table does not have')
  t.equal(await b.invoice({ branch: '02  ' }), 'FT000002')
  t.equal(await b.invoice({ branch: '03', seedIfAbsent: '000700' }), 'FT000701')
  t.equal(await b.invoice({ period: '2025' }, 'order'), '9A')
  const { value, period, isEmergency } = await b.transaction((draw) => draw('order'))
  t.strictSame({ value, period, isEmergency }, { value: '99', period: '2031', isEmergency: true })
})

t.test('without the cluster too, a seed of an earlier period begins no counter', async (t) => {
  const draw = (options: SequenceOptions) =>
    b.transaction(async (draw) => (await draw('yearly', options)).text)
  t.equal(await draw({ branch: 'constant', seedIfAbsent: '000040' }), 'F31-000001')
  t.equal(await draw({ branch: 'largest', seedIfAbsent: '000041' }), 'F31-000001')
  t.equal(await draw({ branch: 'other', seedIfAbsent: '000007' }), 'F31-000008')
  t.equal(await draw({ branch: 'named', seedIfAbsent: '000040', period: '2031' }), 'F31-000041')
})

t.test('what has ended does not begin again, and its neighbors go on', async (t) => {
  await t.rejects(b.invoice({ period: '2023' }, 'ended'), { code: 'periodClosed' })
  await t.rejects(b.invoice({ branch: 'till-7' }, 'ended'), { code: 'sequenceRemoved' })
  await t.rejects(b.invoice({}, 'gone'), { code: 'sequenceRemoved' })
  t.equal(await b.invoice({}, 'reused'), '000001')
  t.equal(await b.invoice({ branch: 'shop', period: '2025' }, 'ended'), 'F25-000001')
  const floors = await query("SELECT serial_no FROM tranca_floors WHERE counter LIKE 'ended/%/2023#%'")
  t.strictSame(floors.rows, [{ serial_no: '000001' }])
  await remove({ name: 'ended', before: '2025' })
  t.equal(await b.invoice({ period: '2024' }, 'ended'), 'F24-000002', 'no program has copied this removal')
})

t.test('what has no arbiter is refused', async (t) => {
  await t.rejects(b.invoice({}, 'unlisted'), {
    code: 'emergencyOnly',
    message: /\(unlisted\).*database\.sequences/,
  })
  await t.rejects(b.erp.owner('ana').sequence('nf').reserve(), { code: 'emergencyOnly' })
  await t.rejects(
    b.erp.owner('ana').withLock('closing', () => 1),
    { code: 'emergencyOnly' },
  )
  await t.rejects(b.invoice({ period: '2025' }), { code: 'invalid' })
})

t.test('a draw waits for an open transaction, and takes its number only after a rollback', async (t) => {
  for (const [end, expected] of [
    ['rollback', 'FT000043'],
    ['commit', 'FT000045'],
  ] as const) {
    let second: Promise<string> | undefined
    await b
      .transaction(async (draw, _, query) => {
        await query(`INSERT INTO invoice VALUES ('${(await draw('nf')).text}')`)
        second = c.invoice()
        await somebodyWaits()
        if (end === 'rollback') throw new RangeError('the user gave up')
      })
      .catch((error: unknown) => t.type(error, RangeError))
    t.equal(await second, expected, end)
  }
})

t.test('a lock excludes both sides until its transaction ends', async (t) => {
  for (const [first, second] of [
    [a, b],
    [b, a],
  ] as const) {
    const order: string[] = []
    let waiting: Promise<unknown> | undefined
    await first.transaction(async (_, lock) => {
      await lock('closing', { company: '01' })
      await lock('closing', { company: '01' })
      await second.transaction((_, lock) => lock('closing', { company: '02' }))
      waiting = second.transaction(async (_, lock) => {
        await lock('closing', { company: '01' })
        order.push('second')
      })
      await somebodyWaits()
      order.push('first')
    })
    await waiting
    t.strictSame(order, ['first', 'second'])
  }
})

t.test('both sides draw at the same time, and the numbers have no double and no hole', async (t) => {
  await query('DELETE FROM invoice')
  const work = async (side: typeof a) => {
    for (let done = 0; done < 15; done++) {
      await side.invoice({ branch: '09' })
    }
  }
  await Promise.all([a, b, b, c, c].map(work))
  await Promise.all([b.heal(), c.heal()])
  await b.invoice({ branch: '09' })
  const { rows } = await query('SELECT number FROM invoice ORDER BY number')
  t.strictSame(
    rows.map(({ number }) => number),
    Array.from({ length: 76 }, (_, at) => `FT${String(at + 1).padStart(6, '0')}`),
  )
})

t.test('the cluster has the numbers as used', async (t) => {
  t.equal((await query('SELECT 1 FROM tranca_unsettled')).rowCount, 0)
  const { gaps } = await plain.request({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 1_000 })
  t.strictSame([...new Set(gaps.map(({ filing }) => `${filing?.state}${filing?.code}`))], ['used'])
  t.equal((await old.sequence('nf').get()).next, '000046')
})

t.test('doctor names the numbers of the counter that was removed meanwhile', async (t) => {
  t.match(
    (await findingsOf(cluster)).map(({ text }) => text).join('\n'),
    /ended\/2024.*from 000002 to 000002/,
  )
})

t.test('after unbind, programs draw without the table again', async (t) => {
  await Promise.all([b.erp.close(), c.erp.close()])
  await a.erp.unbind('nf')
  t.equal((await old.sequence('nf').reserve()).text, 'FT000046')
  await a.cut()
  await t.rejects(a.invoice(), { code: 'emergencyOnly' })
})
