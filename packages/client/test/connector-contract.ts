// What a program may expect of seats, locks, leases and draws. memory.test.ts runs these cases against the connector in
// memory, and cluster/erp-pages.test.ts runs them against a real member.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@tranca/tool/until'
import type { Test } from 'tap'
import type { DrawOptions, EverydayConnector } from '../src/index.ts'

export interface Subject {
  /** An empty namespace, with the sample license key. */
  readonly tranca: EverydayConnector
  readonly database: object
  /** Lets this much time pass. */
  pass(ms: number): unknown
}

const HOUR_MS = 3_600_000
const fail = () => Promise.reject(new RangeError('no stock'))
const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => ({ code: 'no refusal' }),
    ({ name, code, detail }) => ({ name, code, ...detail }),
  )

/** Enters a block, and stays in it until `leave` is called. */
async function enter(block: (work: () => Promise<void>) => Promise<unknown>) {
  const [entered, left] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const done = block(() => {
    entered.resolve()
    return left.promise
  })
  await Promise.race([entered.promise, done])
  return () => {
    left.resolve()
    return done
  }
}

const cases: Record<string, (t: Test, subject: Subject) => Promise<unknown>> = {
  async 'a user has one unit in each group'(t, { tranca }) {
    const free = await tranca.freeUnits(4000)
    const seatOf = (user: string, more = {}) => tranca.seat(4000, { user, group: 'sales', ...more })
    const first = await seatOf('maria', { about: { userName: 'Maria' } }).acquire(HOUR_MS)
    t.match(first, { isNew: true, status: 'inUse', product: 4000, units: 1, isEmergency: false })
    t.strictSame(await seatOf(' MARIA').acquire(2 * HOUR_MS), { ...first, isNew: false })
    t.match(await seatOf('maria', { company: '02' }).acquire(HOUR_MS), { status: 'waived', unit: first.unit })
    await seatOf('maria', { group: 'stock' }).acquire(HOUR_MS)
    const maria = { user: 'maria', group: 'sales', company: '', host: '', product: 4000, status: 'inUse' }
    const seats = await tranca.seats()
    t.strictSame(
      seats.map(({ sinceMs, endsMs, ...seat }) => ({
        ...seat,
        hours: Math.round((endsMs - sinceMs) / HOUR_MS),
      })),
      [
        { ...maria, userName: 'Maria', hours: 2 },
        { ...maria, company: '02', status: 'waived', hours: 1 },
        { ...maria, group: 'stock', hours: 1 },
      ],
    )
    t.ok(Math.abs(seats[0]!.sinceMs - Date.now()) < HOUR_MS / 2)
    t.strictSame([await tranca.freeUnits(4000), await tranca.seats({ product: 4001 })], [free - 2, []])
    t.strictSame([await seatOf('maria').release(), await seatOf('maria').release()], [true, false])
    t.match(await tranca.seats(), [{ company: '02', status: 'waived' }, { group: 'stock' }])
    t.equal(await tranca.freeUnits(4000), free - 2)
    for (const { company, group } of await tranca.seats()) await seatOf('maria', { company, group }).release()
  },

  async 'a seat is refused when no unit is free'(t, { tranca }) {
    const seatOf = (user: unknown) => tranca.seat(4000, { user: `user ${user}`, group: 'sales' })
    const seats = Array.from({ length: await tranca.freeUnits(4000) }, (_, at) => seatOf(at))
    await Promise.all(seats.map((seat) => seat.acquire(HOUR_MS)))
    t.match(await refusalOf(seatOf('late').acquire(HOUR_MS)), {
      ...{ name: 'RefusedError', code: 'exhausted', ticket: /^\w{4}-\w{4}$/ },
      holders: [{ user: /\w/, group: 'sales' }],
    })
    t.strictSame([await tranca.freeUnits(4000), (await tranca.seats()).length], [0, seats.length])
    t.equal((await seats[0]!.acquire(HOUR_MS)).isNew, false)
    await t.rejects(seatOf(0).acquire(999), { code: 'invalid' })
    await t.rejects(tranca.seat(9, { user: 'ana' }).acquire(HOUR_MS), { code: 'notInContract' })
    await t.rejects(tranca.freeUnits(9), { code: 'unknownProduct' })
    await Promise.all(seats.map((seat) => seat.release()))
  },

  async 'a lock has one holder, and its wait has limits'(t, { tranca }) {
    const tokens: number[] = []
    let inside = 0
    const visit = async ({ token }: { token: number }) => {
      t.equal(++inside, 1)
      tokens.push(token)
      await sleep(5)
      inside -= 1
    }
    await Promise.all([['a'], ['b', 'a'], ['a']].map((names) => tranca.withLock(names, visit)))
    t.ok(tokens[0]! < tokens[1]! && tokens[1]! < tokens[2]!)
    await t.rejects(tranca.withLock('a', fail), RangeError)

    const leave = await enter((work) => tranca.withLock('a', work, { user: 'maria' }))
    const ask = (options: object) => refusalOf(tranca.withLock(['b', 'a'], () => undefined, options))
    t.match(await ask({ waitMs: 0 }), { code: 'held', name: 'a', holders: [{ owner: /^maria/ }], queued: 0 })
    t.match(await ask({ waitMs: 20 }), { code: 'timeout', name: 'a' })
    t.match(await ask({ deadlineMs: 20 }), { code: 'deadline' })
    t.match(await ask({ signal: AbortSignal.abort() }), { code: 'aborted' })
    t.match(await ask({ timeout: 20 }), { code: 'invalid' })
    t.match(await ask({ waitMs: 0, company: '02' }), { code: 'no refusal' })
    await leave()
    t.match(await ask({}), { code: 'no refusal' }, 'no request that gave up has kept the lock')

    const leaveReader = await enter((work) => tranca.withLock('a', work, { mode: 'shared' }))
    t.match(
      [await ask({ mode: 'shared' }), await ask({ waitMs: 0 })],
      [{ code: 'no refusal' }, { code: 'held' }],
    )
    await leaveReader()
  },

  async 'nested locks need `within`, and a cycle is refused'(t, { tranca }) {
    await tranca.withLock('a', async (within) => {
      t.equal(await tranca.withLock(['a', 'b'], () => 'nested', { within }), 'nested')
      t.match(await refusalOf(tranca.withLock('a', fail, { waitMs: 0 })), { code: 'held', hinted: true })
    })
    const both = Promise.withResolvers<void>()
    let holders = 0
    const cross = (first: string, second: string) =>
      tranca.withLock(first, async (within) => {
        if (++holders === 2) both.resolve()
        await both.promise
        return (await refusalOf(tranca.withLock(second, () => undefined, { within }))).code
      })
    t.strictSame((await Promise.all([cross('a', 'b'), cross('b', 'a')])).sort(), ['deadlock', 'no refusal'])
  },

  async 'a user edits, saves, and is taken over'(t, { tranca }) {
    const leaseOf = (user: string, application = 'shop') => tranca.lockLease('order', { application, user })
    const [maria, boss] = [leaseOf('maria'), leaseOf('boss')]
    t.equal(await boss.holder(), undefined)
    await t.rejects(maria.renew(HOUR_MS), { code: 'notHolder' })
    await maria.acquire(HOUR_MS)
    const { token, sinceMs } = maria
    await maria.acquire(2 * HOUR_MS)
    const holder = { user: 'maria', application: 'shop', sinceMs, untilMs: maria.untilMs }
    t.strictSame([maria.token, await boss.holder()], [token, holder])
    t.match(await refusalOf(boss.acquire(HOUR_MS)), { code: 'held', ...holder })
    t.match(await refusalOf(tranca.withLock('order', fail, { waitMs: 0 })), { code: 'held', ...holder })
    await t.rejects(leaseOf('boss', 'other').takeOver(HOUR_MS), { code: 'held' })

    const endSave = await enter((work) => maria.save(token, work))
    t.match(await refusalOf(maria.save(token, fail)), { code: 'held', isSaving: true })
    t.match(await refusalOf(boss.takeOver(HOUR_MS)), { code: 'held', isSaving: true })
    await endSave()

    await boss.takeOver(HOUR_MS)
    t.ok(boss.token > token)
    t.match(await refusalOf(maria.save(token, fail)), { code: 'notHolder', user: 'boss' })
    t.strictSame(
      [await maria.release(), await boss.release(), await maria.tryAcquire(HOUR_MS)],
      [false, true, true],
    )
    await t.rejects(maria.save(token, fail), { code: 'notHolder' }, 'an old tab')
    const endLastSave = await enter((work) => maria.save(String(maria.token), work))
    await maria.release()
    t.equal(await boss.tryAcquire(HOUR_MS), false, 'a save outlasts its lease')
    await endLastSave()
  },

  async 'a lease belongs to its key'(t, { tranca }) {
    const job = tranca.lockLease(['job', 'report'], { key: 'night' })
    await job.acquire(HOUR_MS)
    const [same, other] = [tranca.lockLease(['job', 'report'], { key: 'night' }), tranca.lockLease('job')]
    t.strictSame([await other.tryAcquire(HOUR_MS), await other.release()], [false, false])
    await t.rejects(other.renew(HOUR_MS), { code: 'notHolder' })
    t.equal(await same.tryAcquire(HOUR_MS), true)
    const waiting = other.acquire(HOUR_MS, { waitMs: 60_000 })
    t.equal(await same.release(), true)
    await waiting
    t.ok(other.token > job.token)
  },

  async 'seats, leases and a wait for oneself end with time'(t, { tranca, pass }) {
    const seat = tranca.seat(4000, { user: 'maria' })
    const lease = tranca.lockLease('order', { application: 'shop', user: 'maria' })
    await Promise.all([seat.acquire(1_000), lease.acquire(1), tranca.lockLease('job').acquire(1)])
    const nested = tranca.withLock('a', () => refusalOf(tranca.withLock('a', fail)))
    await sleep(0)
    await pass(5_000)
    t.match(await nested, { code: 'deadlock', hinted: true })
    await tranca.withLock(['order', 'job'], () => undefined)
    await until('the seat has ended', async () => (await tranca.seats()).length === 0)
    await t.rejects(lease.save(lease.token, fail), { code: 'notHolder' })
  },

  async 'a committed number is used, and another goes to the next document'(t, { tranca, database }) {
    const numbers = await tranca.numbers(database)
    const draw = (name: string, options?: DrawOptions) =>
      numbers.transaction(async (_, draw) => (await draw(name, options)).text)
    t.equal(await draw('invoice'), '000000001')
    await t.rejects(
      numbers.transaction((_, draw) => draw.many('invoice', 2).then(fail)),
      RangeError,
    )
    t.strictSame(await numbers.transaction((_, draw) => draw.many('invoice', 3)), [
      { value: '000000002', text: '000000002', period: '', reissued: true },
      { value: '000000003', text: '000000003', period: '', reissued: true },
      { value: '000000004', text: '000000004', period: '', reissued: false },
    ])

    const spec = { width: 2, prefix: '{company}-' }
    t.equal(await draw('nf', { company: 'A', spec }), 'A-01')
    t.equal(await draw('nf', { company: 'B', spec, seedIfAbsent: '98' }), 'B-99')
    t.equal(await draw('nf', { company: 'A ' }), 'A-02')
    await t.rejects(draw('nf', { company: 'B' }), { code: 'overflow' })
    await t.rejects(draw('nf', { company: 'C', seedIfAbsent: '7' }), { code: 'badSeed' })
    await t.rejects(draw('nf', { company: 'A', spec: { ...spec, width: 3 } }), { code: 'definitionDiffers' })
    await t.rejects(draw('nf', { companyId: 'A' } as never), { code: 'invalid' })
    const yearly = { width: 3, reset: 'year', prefix: '{year}/', utcOffsetMinutes: 0 } as const
    t.match(await draw('yearly', { spec: yearly }), /^2\d{3}\/001$/)

    await t.rejects(
      numbers.transaction(() => tranca.withLock('a', fail)),
      { code: 'lockInTransaction' },
    )
    await t.rejects(
      numbers.transaction(() => draw('invoice')),
      { code: 'nestedTransaction' },
    )
    const late = await numbers.transaction(async (_, draw) => draw)
    await t.rejects(late('invoice'), { message: /transaction has ended/ })
  },

  async 'closing ends waits and calls'(t, { tranca }) {
    await tranca.lockLease('a').acquire(HOUR_MS)
    const waiting = t.rejects(tranca.withLock('a', fail), { code: 'canceled' })
    t.match(await refusalOf(tranca.withLock('a', fail, { waitMs: 0 })), { code: 'held', queued: 1 })
    await tranca.close()
    await waiting
    await t.rejects(tranca.seats(), { code: 'closed' })
    await t.rejects(tranca.seat(4000, { user: 'maria' }).acquire(HOUR_MS), { code: 'closed' })
  },
}

export async function testContract(t: Test, open: () => Subject): Promise<void> {
  for (const [name, run] of Object.entries(cases)) {
    await t.test(name, async (t) => {
      const subject = open()
      t.teardown(() => subject.tranca.close())
      await run(t, subject)
    })
  }
}
