import { operations } from '@tranca/protocol'
import t from 'tap'
import { cachedWhenSlow } from '../src/admin/rested.ts'
import { Restriction } from '../src/security/rights.ts'
import { visible } from '../src/security/visible.ts'
import { examinationFor } from './examination-kit.ts'

t.test('an examination names no other tenant', async (t) => {
  const rights = [{ client: 'shop', namespaces: ['shop'], names: { lock: ['ours*'] } }]
  const consumer = { kind: 'locks', bytes: 1, isRefused: true }
  const own = { ...consumer, namespace: 'shop', count: 2 }
  const other = { namespace: 'other' }
  const largest = [
    { ...own, ...other, pattern: 'theirs*' },
    { ...own, pattern: 'secret*' },
    { ...own, pattern: 'ours*' },
  ]
  const examination = {
    capacity: { largest, nearLimits: [other] },
    databases: [other, { namespace: 'shop' }],
    neverReconciled: other,
    newCountersHeld: other,
  }
  t.strictSame(examinationFor('shop', examination, rights), {
    capacity: { largest: [consumer, own, largest[2]], nearLimits: [] },
    databases: [{ namespace: 'shop' }],
  })
})

t.test('a tenant does not learn which client has shown that the cluster was set back', async (t) => {
  const tenant = new Restriction({ namespaces: ['shop'] })
  const seen = <T extends object>(op: 'status' | 'history.list', value: T) =>
    visible(value, operations[op].result.fields, (one) => tenant.maySee(one))
  const witnessOf = (proof: string, witness: string) =>
    seen('status', { status: { setBack: { proof, witness } } }).status.setBack.witness
  t.strictSame([witnessOf('less', 'n2'), witnessOf('ahead', 'till')], ['n2', ''])
  const lines = ['cluster.restored', 'cluster.setBack', 'cluster.copyUsed', 'future.kind'].map((kind) => ({
    kind,
  }))
  t.strictSame(seen('history.list', { lines }).lines, [lines[0]])
})

t.test('only a walk that is slow twice is followed by a rest', async (t) => {
  let [nowMs, costMs, walks] = [0, 1, 0]
  const walk = cachedWhenSlow({ nowMs: () => nowMs }, () => {
    nowMs += costMs
    return ++walks
  })
  t.strictSame([walk(), walk(), walk()], [1, 2, 3])
  costMs = 50
  t.strictSame([walk(), walk(), walk()], [4, 5, 5])
  nowMs += 10_000
  t.equal(walk(), 6)
})
