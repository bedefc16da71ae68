// The edit lock: leases that belong to a user, their take-over, and the saves under them.
import t from 'tap'
import { type Client, granted, outcome, refused, WALL, World } from './kit.ts'

const MINUTE_MS = 60_000

/** Returns the requests of one user at one server, for the names that `names` lists with spaces. */
function editor(server: Client, user: string, names = 'A', application = 'shop') {
  const asked = { names: names.split(' '), application, user }
  const terms = { ...asked, durationMs: MINUTE_MS }
  const locks = asked.names.map((name) => ({ name, mode: 'exclusive' }) as const)
  const acquire = (more = {}) => server.do({ op: 'lock.leaseAcquire', ...terms, renewOnly: false, ...more })
  return {
    acquire,
    token: () => granted(acquire()).token as number,
    renew: () => acquire({ renewOnly: true }),
    takeOver: () => server.do({ op: 'lock.leaseTakeOver', ...terms, reason: 'at lunch' }),
    release: () => granted(server.do({ op: 'lock.leaseRelease', ...asked })).wasHeld,
    save: (token: number, waitMs = 0) =>
      server.do({
        op: 'lock.acquire',
        owner: user,
        locks,
        waitMs,
        priority: 0,
        lease: { application, user, token },
      }),
    endSave: (token: unknown) =>
      server.do({ op: 'lock.release', owner: user, names: asked.names, token: token as number }),
  }
}

function start(limits = {}) {
  const world = new World(limits)
  const [one, two] = [world.open('web-1'), world.open('web-2')]
  const sessions = () =>
    granted(world.query({ op: 'session.list', limit: 10 })).sessions as {
      session: number
      client: string
      namespace: string
    }[]
  const { namespace } = sessions()[0]!
  return {
    world,
    one,
    two,
    maria: editor(one, 'maria'),
    bia: editor(two, 'bia'),
    keepers: () => sessions().filter((session) => 'holdsLeases' in session),
    holders: () => granted(world.query({ op: 'lock.get', namespace, name: 'A' })).holders,
    history: () =>
      granted(world.query({ op: 'history.list', limit: 100, timeline: true })).lines as { kind: string }[],
    /** Lets time pass, with a new leader that knows only the rows. */
    pass(ms: number) {
      world.ledger.checkInvariants()
      world.failOver()
      world.pass(ms)
      world.ledger.checkInvariants()
    },
  }
}

await t.test(
  'a user keeps a lease from any server, and others learn who has it and for how long',
  async (t) => {
    const { maria, bia, one, two, holders, keepers, pass } = start()
    const token = maria.token()
    one.do({ op: 'session.close' })
    pass(10_000)
    const times = { sinceMs: WALL, untilMs: WALL + 10_000 + MINUTE_MS }
    t.strictSame(granted(editor(two, 'maria').acquire()), { token, ...times })
    const holder = { user: 'maria', application: 'shop', ...times }
    t.match(bia.acquire(), { cause: 'held', detail: holder })
    t.match(bia.renew(), { cause: 'notHolder', detail: holder })
    t.match(two.lock('maria', 'A'), { cause: 'held', detail: holder })
    t.equal(bia.release(), false)
    t.match(holders(), [{ owner: 'maria', client: 'shop', token, ...times }])
    pass(MINUTE_MS - 1)
    t.equal(outcome(bia.acquire()), 'held')
    pass(1)
    t.strictSame([holders(), keepers()], [[], []])
    t.equal(outcome(editor(two, 'maria').renew()), 'notHolder')
    t.ok(bia.token() > token)
    t.strictSame([bia.release(), bia.release(), keepers()], [true, false, []])
  },
)

await t.test('several names are taken together or not at all, and each is leased by itself', async (t) => {
  const { maria, one, two, pass } = start()
  const first = maria.token()
  editor(two, 'bia', 'C').acquire()
  t.match(refused(editor(one, 'maria', 'B C').acquire()), { name: 'C', user: 'bia' })
  t.equal(editor(one, 'maria', 'B').release(), false)
  const both = editor(one, 'maria', 'A B A')
  const token = both.token()
  t.strictSame([token > first, maria.token(), outcome(both.save(first))], [true, first, 'notHolder'])
  t.equal(outcome(both.endSave(granted(both.save(token)).token)), 'ok')
  t.strictSame([maria.release(), both.release(), both.release()], [true, false, false])
  pass(0)
})

await t.test('a take-over raises the token, passes the queue, and is in the history', async (t) => {
  const { maria, bia, one, world, history, pass } = start()
  const token = maria.token()
  one.lock('job', 'A', -1)
  const waiting = one.id
  const taken = granted(bia.takeOver()).token as number
  t.ok(taken > token)
  t.equal(granted(bia.takeOver()).token, taken, 'a second click changes nothing')
  t.match(maria.save(token), { cause: 'notHolder', detail: { user: 'bia' } })
  t.strictSame([outcome(maria.renew()), maria.release()], ['notHolder', false])
  const line = { name: 'A', value: '"maria" -> "bia"', reason: 'at lunch', by: 'web-2' }
  const lines = history().filter(({ kind }) => kind === 'lock.takenOver')
  t.match([lines.length, lines], [1, [line]])
  t.equal(world.answerOf(one, waiting), undefined)
  pass(MINUTE_MS)
  t.equal(outcome(world.answerOf(one, waiting)), 'ok')
})

await t.test('a take-over reaches only the leases of its application and namespace', async (t) => {
  const { maria, bia, one, two, world, pass } = start()
  one.lock('job', 'A')
  t.equal(outcome(bia.takeOver()), 'held')
  one.unlock('job', 'A')
  const token = granted(maria.takeOver()).token as number
  const namesake = editor(two, 'maria', 'A', 'mill')
  editor(two, 'maria', 'B', 'mill').acquire()
  t.strictSame([namesake.acquire(), namesake.takeOver(), namesake.save(token)].map(outcome), [
    'held',
    'held',
    'notHolder',
  ])
  t.equal(namesake.release(), false)
  t.equal(outcome(editor(world.open('tenant', { namespace: 'other' }), 'bia').takeOver()), 'ok')
  pass(0)
  t.equal(granted(maria.renew()).token, token)
})

await t.test('a save keeps out a double click and a take-over, and outlasts its lease', async (t) => {
  const { maria, bia, two, pass } = start()
  const token = maria.token()
  t.equal(outcome(maria.save(token, 1_000)), 'invalid')
  const first = granted(maria.save(token)).token as number
  t.ok(first > token)
  pass(1_000)
  const saving = { cause: 'held', detail: { user: 'maria', isSaving: true } }
  t.match([editor(two, 'maria').save(token), bia.takeOver()], [saving, saving])
  t.equal(maria.token(), token, 'another tab renews the lease meanwhile')
  maria.endSave(first)
  const second = granted(maria.save(token)).token
  pass(MINUTE_MS)
  t.strictSame([bia.acquire(), bia.takeOver(), maria.save(token)].map(outcome), ['held', 'held', 'notHolder'])
  t.strictSame([maria.endSave(second), bia.acquire()].map(outcome), ['ok', 'ok'])
})

await t.test('an old tab cannot save after its user has lost the lease and got it again', async (t) => {
  const { maria, bia } = start()
  const old = maria.token()
  bia.takeOver()
  bia.release()
  const token = maria.token()
  t.strictSame(
    [old, token + 1, token].map((each) => outcome(maria.save(each))),
    ['notHolder', 'notHolder', 'ok'],
  )
})

await t.test('a server that dies in a save leaves the lease, after its lock-delay', async (t) => {
  const { maria, bia, world, pass } = start()
  const token = maria.token()
  const dying = world.open('web-3', { lockDelayMs: 5_000 })
  editor(dying, 'maria').save(token)
  world.expire(dying)
  t.strictSame([maria.save(token), bia.takeOver(), maria.renew()].map(outcome), [
    'lockDelay',
    'lockDelay',
    'ok',
  ])
  pass(5_000)
  t.equal(outcome(maria.save(token)), 'ok')
})

await t.test('an administrator ends one lease, or all of an application', async (t) => {
  const { maria, two, keepers, pass } = start()
  const token = maria.token()
  maria.save(token)
  two.do({ op: 'holding.forceRelease', kind: 'lock', name: 'A', reason: 'hangs' })
  t.strictSame([outcome(maria.save(token)), keepers()], ['notHolder', []])
  maria.acquire()
  two.do({ op: 'session.end', session: keepers()[0]!.session, reason: 'hangs' })
  t.strictSame([outcome(maria.renew()), keepers()], ['notHolder', []])
  pass(0)
})

await t.test('at the limit of names, a lease is still renewed, saved and taken over', async (t) => {
  const { maria, bia, one } = start({ namesMax: 1 })
  const token = maria.token()
  t.equal(outcome(editor(one, 'maria', 'B').acquire()), 'namesExceeded')
  const ends = [maria.acquire(), maria.endSave(granted(maria.save(token)).token), bia.takeOver()]
  t.strictSame(ends.map(outcome), ['ok', 'ok', 'ok'])
})

await t.test('take-overs do not push the lines of administrators out of the history', async (t) => {
  const { maria, bia, one, history, pass } = start({ historyMax: 4 })
  one.do({ op: 'semaphore.set', name: 'jobs', total: 4 })
  for (let count = 0; count < 10; count++) for (const user of [maria, bia]) user.takeOver()
  pass(0)
  const count = (wanted: string) => history().filter(({ kind }) => kind === wanted).length
  t.strictSame([count('semaphore.set'), count('lock.takenOver')], [1, 4])
})
