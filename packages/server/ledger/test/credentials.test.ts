import type { ResultOf } from '@tranca/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { type Limits, type RowEntry, restored } from '../src/index.ts'
import { laterRevocations } from '../src/internal.ts'
import { type Client, GAPLESS, granted, lockOperation, outcome, refused, seeded, WALL, World } from './kit.ts'

const shown = (name: string, serial: string, keyId = `key of ${serial}`) => ({
  name,
  serial,
  keyId,
  role: 'client',
  endMs: 0,
})

/** A cluster, and what its administrator `ana` does. */
function scene(limits: Partial<Limits> = {}, world = new World(limits)) {
  const see = (credential: ReturnType<typeof shown>, { session } = { session: 0 }) =>
    world.ledger.applyDuty({ op: 'credential.seen', ...credential, session })
  const open = (name: string, serial: string): Client => {
    const client = world.open(`process of ${name}`)
    see(shown(name, serial), client)
    return client
  }
  const ana = open('ana', 'a0')
  return {
    world,
    see,
    open,
    revoke: (name: string, more: object = {}, by = ana) =>
      by.do({ op: 'credential.revoke', name, reason: '', force: false, ...more }),
    record: (credential: ReturnType<typeof shown>, force = false) =>
      ana.do({ op: 'credential.record', ...credential, force }),
    isOut: (...credential: Parameters<typeof shown>) =>
      world.ledger.credentials.isRefused(credential[0], shown(...credential)),
    page: (after = ' ', limit = 1_000) =>
      granted(world.query({ op: 'credential.list', after, limit })) as unknown as ResultOf<'credential.list'>,
  }
}

t.test('a revocation ends all sessions of the name, and what they held goes to others', async (t) => {
  const { world, open, see, revoke, isOut } = scene()
  const [erp, other] = [open('erp', 'e1'), open('other', 'b1')]
  const http = world.openRemote('http')
  see(shown('erp', 'token:1', ''), http)
  erp.lock('u', 'A')
  erp.reserve('u', 'nf', { spec: GAPLESS })
  http.call('k', lockOperation('u', 'B'))
  world.failOver()
  t.strictSame(granted(revoke('erp', { reason: 'stolen' })), { sessions: 2 })
  t.equal(outcome(erp.lock('u', 'C')), 'sessionUnknown')
  t.equal(outcome(other.lock('v', ['A', 'B'])), 'ok')
  t.equal(granted(other.reserve('v', 'nf')).value, '000001')
  world.failOver()
  t.strictSame([isOut('erp', 'e1'), isOut('erp', 'never seen'), isOut('other', 'b2')], [true, true, false])
  const [line] = granted(world.query({ op: 'history.list', limit: 1 })).lines as Record<string, unknown>[]
  t.strictSame([line?.kind, line?.name, line?.reason], ['client.revoked', 'erp', 'stolen'])
  const late = open('erp', 'e2')
  t.equal(outcome(late.lock('u', 'C')), 'sessionUnknown', 'one that the leader had accepted just before')
  t.equal(isOut('erp', 'e2'), true)
})

t.test('only what is recorded afterwards gets in; a renewal shares the fate of its key', async (t) => {
  const { open, record, revoke, isOut } = scene()
  open('erp', 'e1')
  revoke('erp')
  t.equal(outcome(record(shown('erp', 'e2'))), 'ok')
  t.strictSame(
    [isOut('erp', 'e2'), isOut('erp', 'e3', 'key of e2'), isOut('erp', 'e4', 'key of e1')],
    [false, false, true],
  )
  t.equal(outcome(record(shown('erp', 'e4', 'key of e1'))), 'credentialRevoked')
  t.equal(outcome(record(shown('erp', 'e1'), true)), 'ok')
  const [first, second] = [open('erp', 'e1'), open('erp', 'e2')]
  t.strictSame(granted(revoke('erp', { serial: 'e1' })), { sessions: 1 })
  t.strictSame([outcome(first.lock('u', 'A')), outcome(second.lock('u', 'A'))], ['sessionUnknown', 'ok'])
})

t.test('mistakes revoke nothing, and one administrator always remains', async (t) => {
  const { world, open, revoke, isOut } = scene()
  world.ledger.applyDuty({ op: 'member.set', id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2' })
  const bia = open('bia', 'b0')
  open('admin', 'c0')
  t.equal(outcome(revoke('bai')), 'unknownClient')
  t.equal(outcome(revoke('bia', { serial: 'b1' })), 'unknownClient')
  t.equal(outcome(revoke('bia', { reason: 'x'.repeat(256) })), 'invalid')
  const whyNot = (name: string, more = {}) => refused(revoke(name, { force: true, ...more })).why
  t.strictSame(
    [whyNot('ana'), whyNot('ana', { serial: 'a0' }), whyNot('admin'), whyNot('n1')],
    ['own', 'own', 'shared', 'member'],
  )
  t.equal(outcome(revoke('admin', { serial: 'c0' })), 'ok')
  t.equal(outcome(revoke('offline', { force: true })), 'ok')
  t.strictSame([isOut('offline', 'f0'), isOut('admin', 'c0'), isOut('admin', 'c1')], [true, true, false])
  t.strictSame([outcome(revoke('bia')), outcome(revoke('ana', {}, bia))], ['ok', 'sessionUnknown'])
})

t.test('the list is paged, and a full one forgets no revocation and no exception', async (t) => {
  const { world, page, record, revoke, see, isOut } = scene({ clientsMax: 3 })
  for (const name of ['c', 'b', 'd']) see(shown(name, '1'))
  const names = ({ clients, next }: ReturnType<typeof page>) => [clients.map(({ name }) => name), next]
  t.strictSame(
    [names(page(undefined, 2)), names(page('b', 2))],
    [
      [['ana', 'b'], 'b'],
      [['c'], undefined],
    ],
  )
  for (const name of ['x', 'y', 'z']) t.equal(outcome(revoke(name, { force: true })), 'ok')
  t.strictSame(refused(revoke('w', { force: true })), { max: 3 })
  for (let at = 0; at < 64; at++) record(shown('x', `x${at}`))
  see(shown('x', 'old'))
  t.strictSame(refused(record(shown('x', 'more'))), { max: 64, name: 'x' })
  world.failOver()
  t.strictSame([isOut('x', 'x0'), isOut('x', 'old')], [false, true])
})

const rowsOf = (world: World): RowEntry[] => structuredClone([...world.ledger.rows()])

function restore(rows: RowEntry[], others: RowEntry[][]): World {
  const members = [{ id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2' }]
  const revocations = laterRevocations(rows, others)
  const made = restored(rows, {
    incarnation: '2-beef',
    index: 1_000,
    term: 9,
    wallMs: WALL,
    by: 'ana',
    members,
    revocations,
  })
  const world = new World()
  world.goOnWith(made.rows, made)
  return world
}

t.test('a backup from before the list gets the revocations that a later state knows', async (t) => {
  const world = new World()
  world.open('early')
  const backup = rowsOf(world)
  scene({}, world).revoke('erp', { force: true })
  const { ledger } = restore(backup, [rowsOf(world)])
  t.ok(ledger.credentials.isRefused('erp', shown('erp', 'e1')))
})

t.test(
  'the ledger judges as a simple model does, also after a restore of any earlier state beside the last one',
  async (t) => {
    const step = fc.tuple(
      fc.constantFrom('see', 'record', 'revoke', 'revokeOne', 'failOver'),
      fc.constantFrom('1', '2', '3'),
    )
    const property = fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const { world, record, revoke, see } = scene()
      const out = new Set<string>()
      const states = [rowsOf(world)]
      const isAsModel = ({ ledger }: World) =>
        ['1', '2', '3', '4'].every(
          (serial) => ledger.credentials.isRefused('erp', shown('erp', serial)) === out.has(serial),
        )
      for (const [what, serial] of steps) {
        if (what === 'see') see(shown('erp', serial))
        else if (what === 'failOver') world.failOver()
        else if (what === 'record') {
          record(shown('erp', serial), true)
          out.delete(serial)
        } else {
          revoke('erp', { force: true, ...(what === 'revokeOne' && { serial }) })
          for (const each of what === 'revoke' ? ['1', '2', '3', '4'] : [serial]) out.add(each)
        }
        if (!isAsModel(world)) return false
        states.push(rowsOf(world))
      }
      const last = states.at(-1)!
      return states.every(
        (earlier) => isAsModel(restore(earlier, [last])) && isAsModel(restore(last, [earlier])),
      )
    })
    await t.resolves(fc.assert(property, { numRuns: 60, ...seeded() }))
  },
)

t.test('the issuer of a certificate is added to its entry, and outlives a failover', async (t) => {
  const { world, see, record } = scene()
  const signed = { ...shown('erp', 'e1'), issuer: 'ca1' }
  const known = () => {
    const { credentials } = world.ledger
    return [credentials.has('erp', signed), credentials.issuerOf('erp', 'e1')]
  }
  see(shown('erp', 'e1'))
  t.strictSame(known(), [false, undefined])
  see(signed)
  record(shown('erp', 'e1'))
  world.failOver()
  t.strictSame(known(), [true, 'ca1'])
})
