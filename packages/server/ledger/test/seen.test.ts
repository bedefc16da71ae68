// A command that takes something away applies only to what its dialog has shown.
import type { ResultOf } from '@tranca/protocol'
import t from 'tap'
import type { Holder } from '../src/contract.ts'
import { GAPLESS, granted, outcome, refused, SCOPE, World } from './kit.ts'
import { checkin, keyBody, LicenseWorld, take } from './license-kit.ts'

const reason = 'it hangs, and nobody answers'
const CHANGED = 'changedMeanwhile'

function shownOf(holders: unknown) {
  const all = (holders as Holder[]).map(({ session, owner, token, sinceMs }) => ({
    session,
    owner,
    token,
    sinceMs,
  }))
  return { holders: all, holderCount: all.length }
}

function locks(level?: number) {
  const world = new World({}, level)
  const [erp, admin] = [world.open('erp'), world.open('admin')]
  const holders = () =>
    granted(world.query({ op: 'lock.get', namespace: 'erp', name: 'order' })).holders as Holder[]
  const release = (more: object) =>
    admin.do({ op: 'holding.forceRelease', kind: 'lock', name: 'order', reason, ...more })
  return { world, erp, admin, holders, release, owners: () => holders().map(({ owner }) => owner) }
}

t.test('a lock is not taken from the next user of the same server', async (t) => {
  const { erp, holders, release, owners } = locks()
  erp.lock('ana', 'order')
  erp.lock('bruno', 'order', -1)
  const seen = shownOf(holders())
  erp.unlock('ana', 'order')
  for (const shown of [{ seen, session: erp.session }, { token: seen.holders[0]!.token }])
    t.match(release(shown), { cause: CHANGED, detail: { what: 'holders', holders: [{ owner: 'bruno' }] } })
  t.strictSame(owners(), ['bruno'])
  t.match(release({ session: 999 }), { cause: 'notHeld', detail: { holders: [{ owner: 'bruno' }] } })
  const again = shownOf(holders())
  erp.lock('carla', 'order', -1)
  t.strictSame(granted(release({ seen: again })), { ended: 1 }, 'a longer queue changes nothing')
  t.strictSame(owners(), ['carla'])
})

t.test('a shared lock is taken from the holders shown, or from the holder of one token', async (t) => {
  const { erp, holders, release, owners } = locks()
  for (const owner of ['ana', 'bruno']) erp.lock(owner, 'order', 0, 'shared')
  const seen = shownOf(holders())
  erp.lock('carla', 'order', 0, 'shared')
  t.equal(outcome(release({ seen })), CHANGED)
  granted(release({ token: seen.holders[1]!.token }))
  t.strictSame(owners(), ['ana', 'carla'])
  t.equal(outcome(release({ seen })), CHANGED, 'as many holders, but others')
  t.strictSame(granted(release({ seen: shownOf(holders()) })), { ended: 2 })
})

t.test('a record code, which has no token, is not taken from its next holder', async (t) => {
  const { world, erp, release } = locks()
  const code = { owner: 'ana', code: 'order' }
  const shown = () => {
    const { codes } = granted(
      world.query({ op: 'code.list', namespace: 'erp', prefix: '', limit: 9 }),
    ) as ResultOf<'code.list'>
    return shownOf(codes.map(({ holder }) => holder))
  }
  granted(erp.do({ op: 'code.reserve', ...code }))
  const seen = shown()
  granted(erp.do({ op: 'code.release', ...code }))
  world.pass(1)
  granted(erp.do({ op: 'code.reserve', ...code }))
  t.equal(outcome(release({ kind: 'code', seen })), CHANGED)
  t.strictSame(granted(release({ kind: 'code', seen: shown() })), { ended: 1 })
})

t.test('while members of the last release apply the log too, nothing is compared', async (t) => {
  const { erp, admin, release } = locks(9)
  erp.lock('ana', 'order')
  t.strictSame(refused(release({ session: 999 })), { name: 'order' })
  t.strictSame(granted(release({ seen: { holders: [], holderCount: 0 } })), { ended: 1 })
  for (const name of ['olga', 'Olga'])
    granted(admin.do({ op: 'user.set', name, role: 'admin', password: 'hash' }))
  for (const name of ['olga', 'Olga'])
    granted(admin.do({ op: 'user.remove', name, seen: 'none', keepsAdmin: true }))
})

t.test('a session is not ended if it holds a kind of thing that was not shown', async (t) => {
  const { erp, admin } = locks()
  const end = (seen: readonly 'locks'[]) =>
    admin.do({ op: 'session.end', session: erp.session, reason, seen })
  erp.lock('ana', ['one', 'two'])
  t.match(end([]), { cause: CHANGED, detail: { what: 'session', locks: 2 } })
  t.equal(outcome(end(['locks'])), 'ok')
})

function licenses() {
  const world = new LicenseWorld()
  const products = [
    { id: 10, quantity: 9, consumerKey: ['host'] },
    { id: 30, quantity: 9, nature: 'named' },
  ]
  granted(world.install(keyBody(products)))
  return { world, products, erp: world.open('erp'), admin: world.open('admin') }
}

t.test('a unit is not released after another connection has joined it', async (t) => {
  const { erp, admin } = licenses()
  const enter = (user: string) => take(erp, 10, { owner: user, user, host: 'counter-1' }).grant
  const [ana, bia] = [enter('ana'), enter('bia')]
  const release = (grants: number, latest: number) =>
    admin.do({ op: 'license.forceRelease', grant: ana, coolDownMs: 0, reason, seen: { grants, latest } })
  checkin(erp, bia, 'bia')
  const rui = enter('rui')
  t.match(release(2, bia), { cause: CHANGED, detail: { what: 'unit', grants: 2, user: 'rui' } })
  checkin(erp, rui, 'rui')
  t.strictSame(granted(release(2, rui)), { ended: 1 }, 'one that has left loses nothing')
})

t.test('a named user who has begun to work, or was assigned anew, keeps the unit', async (t) => {
  const { world, erp, admin } = licenses()
  const ana = { product: 30, user: 'ana' }
  const unassign = (sinceMs: number, isInUse: boolean) =>
    admin.do({ op: 'license.unassign', ...ana, seen: { sinceMs, isInUse } })
  granted(admin.do({ op: 'license.assign', ...ana }))
  const { wallMs } = world
  take(erp, 30, { user: 'ana' })
  t.match(unassign(wallMs, false), { cause: CHANGED, detail: { what: 'named', grants: 1 } })
  t.equal(outcome(unassign(wallMs - 1, true)), CHANGED)
  t.equal(outcome(unassign(wallMs, true)), 'ok')
  t.match(unassign(wallMs, true), { cause: CHANGED, detail: { isGone: true } })
})

t.test("a site's share and the key are not replaced after a colleague's change", async (t) => {
  const { world, products, admin } = licenses()
  const share = { op: 'site.delegate', site: 'recife', product: 10 } as const
  granted(admin.do({ op: 'site.add', site: 'recife', replace: false }))
  granted(admin.do({ ...share, min: 5, max: 8 }))
  const recall = (min: number) => admin.do({ ...share, min: 0, max: 0, seen: { min, max: 8 } })
  t.match(recall(2), { cause: CHANGED, detail: { what: /^share$/, min: 5, max: 8 } })
  t.equal(outcome(recall(5)), 'ok')

  granted(world.install(keyBody(products, {}, { serial: 2 })))
  const install = (seen: number) => {
    world.begin()
    const body = keyBody(products.slice(1), {}, { serial: 3 })
    return world.ledger.applyDuty({ op: 'key.installed', body, signature: '', keyId: '', seen })
  }
  t.match(install(1), { cause: CHANGED, detail: { what: 'key', serial: 2 } })
  t.equal(outcome(install(2)), 'ok')
})

t.test('users: the role shown, the last administrator, and names that differ only in case', async (t) => {
  const { admin } = locks()
  const set = (name: string, role: 'admin' | 'monitor', more: object = {}) =>
    admin.do({ op: 'user.set', name, role, password: 'hash', ...more })
  const remove = (name: string, more: object = {}) => admin.do({ op: 'user.remove', name, ...more })
  const page = { seen: 'admin', keepsAdmin: true }
  granted(set('olga', 'admin', { seen: 'none' }))
  t.match(set('olga', 'monitor', { seen: 'none' }), { cause: CHANGED, detail: { role: 'admin' } })
  t.match(remove('rui', page), { cause: CHANGED, detail: { isGone: true } })
  t.match(set('Olga', 'admin'), { cause: 'invalid', detail: { expectation: { values: { other: 'olga' } } } })
  t.strictSame([remove('olga', page), set('olga', 'monitor', page)].map(outcome), ['lastAdmin', 'lastAdmin'])
  t.equal(outcome(set('olga', 'admin', page)), 'ok', 'a new password')
  granted(set('olga.b', 'admin'))
  t.strictSame([remove('olga', page), remove('olga.b', page)].map(outcome), ['ok', 'lastAdmin'])
  t.equal(outcome(remove('olga.b')), 'ok', 'the command line may remove the last one')
})

t.test('a counter may move on under its dialog, but not back; a declaration may not change', async (t) => {
  const { world, erp, admin } = locks()
  const nf = { owner: 'u', name: 'nf', scope: SCOPE }
  const number = (count: number) => String(count).padStart(GAPLESS.width, '0')
  const set = (to: number, last: number, isHeld = false) =>
    admin.do({ op: 'sequence.set', ...nf, value: number(to), reason, seen: { last: number(last), isHeld } })
  granted(admin.do({ op: 'sequence.set', ...nf, value: number(10), spec: GAPLESS, reason }))
  granted(erp.confirm('u', 'nf', granted(erp.reserve('u', 'nf')).value as string))
  t.match(set(500, 400), { cause: CHANGED, detail: { what: 'counter', last: number(11) } })
  t.equal(outcome(set(500, 11, true)), CHANGED, 'a colleague has released it')
  t.equal(outcome(set(500, 10)), 'ok')

  const { gaps } = granted(
    world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 9 }),
  ) as ResultOf<'sequence.gaps'>
  const file = (protocol: string, seen: { state: string; protocol: string }) =>
    admin.do({
      op: 'sequence.file',
      owner: 'u',
      name: 'nf',
      gaps: [gaps.at(-1)!.id],
      state: 'filed',
      protocol,
      code: '',
      seen,
    })
  granted(file('1', { state: 'open', protocol: '' }))
  t.match(file('2', { state: 'filed', protocol: '' }), {
    cause: CHANGED,
    detail: { is: /^filed$/, protocol: '1' },
  })
  t.equal(outcome(file('2', { state: 'filed', protocol: '1' })), 'ok')
})
