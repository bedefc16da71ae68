import t from 'tap'
import { diagnose } from '../src/diagnose.ts'
import { readGateUnits } from '../src/gate-units.ts'
import { checkGateUnits } from '../src/rules/gate-units.ts'
import { lineOf, type Style } from '../src/texts/index.ts'
import { cluster } from './kit.ts'

const style = {
  language: 'en',
  duration: (ms: number) => `${ms / 60_000}m`,
  number: String,
} as unknown as Style
const holder = { session: 17, client: 'batch', owner: 'cron', token: 44 }
const lock = { namespace: 'shop', name: 'month end', holder, heldMs: 1_200_000, queued: 0, waiters: [] }
const ana = { client: 'erp1', owner: 'ana' }

const linesOf = (examination: Record<number, object>) =>
  diagnose(cluster({ examination }))
    .filter(({ topic }) => topic === 'locks')
    .map((finding) => `${finding.severity} ${lineOf(finding, style)}`)

t.test('a stuck lock names its holder, its waiters and the cure', async (t) => {
  const missed = { count: 1, ageMs: 60_000, last: [ana] }
  const locks = [
    { ...lock, waitedMs: 600_000, queued: 3, waiters: [ana] },
    { ...lock, waitedMs: 600_000, missed },
    { ...lock, missed },
  ]
  const cure = `If the holder hangs, stop it, or take the lock away: tranca lock release 'month end' --force --token 44 -n shop --reason 'stuck lock'`
  const held = 'cron (batch) has held it for 20m'
  t.strictSame(linesOf({ 1: { stuckLocks: { count: 4, locks } } }), [
    `warn The lock month end in shop has kept requests waiting for 10m. ${held}. Waiting: ana (erp1), +2. ${cure}`,
    `warn The lock month end in shop has kept requests waiting for 10m. ${held}. Waiting: ana (erp1). ${cure}`,
    `warn The lock month end in shop has turned away 1 request, the last one 1m ago. ${held}. Turned away: ana (erp1). ${cure}`,
    'warn At least 1 more lock is stuck. To see the queues of a namespace, run: tranca lock list --queued',
  ])
  t.strictSame(linesOf({ 2: { stuckLocks: { count: 3, locks } } }), [], "only the leader's report counts")
})

t.test('a holder of several stuck locks has one finding, whose command frees them all', async (t) => {
  const first = { ...lock, waitedMs: 600_000, queued: 1, waiters: [ana] }
  const locks = [
    { ...first, more: { count: 2, names: ['stock', 'price list'], tokens: [45, 47] } },
    { ...first, more: { count: 900 } },
  ]
  const start = (count: number) =>
    `warn cron (batch) keeps others out of the lock month end in shop, and out of ${count} more. It has held that lock for 20m. Kept out: ana (erp1). If the holder hangs, stop it, or`
  t.strictSame(linesOf({ 1: { stuckLocks: { count: 904, locks } } }), [
    `${start(2)} take these locks away: tranca lock release 'month end' stock 'price list' --force --token 44,45,47 -n shop --reason 'stuck lock'`,
    `${start(900)} end its session, whose other owners then lose what they hold too: tranca session end 17 --reason 'stuck lock'`,
  ])
})

t.test('only the users that a gate invented are named, on whichever page they are', async (t) => {
  const unit = (user: string, more = {}) => {
    return {
      product: 4016,
      name: 'Named',
      installation: 'production',
      assigned: true,
      user,
      by: 'tranca@web1',
      ...more,
    }
  }
  const innocent = [
    'request',
    'request-',
    'request-01',
    'request-1a',
    'request-ana',
    'requests-1',
    'pull-request-1',
    'ana-1',
  ]
  const first = [
    ...innocent.map((user) => unit(user)),
    unit('/CN=ana-1', { by: 'erp1' }),
    unit('request-2', { assigned: false }),
  ]
  const request = async ({ after }: { after?: string }) =>
    after === undefined
      ? { named: first, next: 'more' }
      : { named: [unit('request-13'), unit('/rest/desk-1')] }
  const gateUnits = await readGateUnits({ request } as never)
  const found = checkGateUnits({ gateUnits, best: {} } as never)
  const [ofTenant] = checkGateUnits({ gateUnits, best: { rights: { namespaces: ['shop'] } } } as never)
  t.equal(ofTenant!.values.namespace, 'shop')
  t.strictSame(
    found.map((finding) => lineOf(finding, style).split(': ').at(-1)),
    ['request-13', '/rest/desk-1'].map(
      (user) => `tranca license unassign 4016 ${user} --installation production`,
    ),
  )
})
