import t from 'tap'
import { SteadyGrant } from '../src/emergency/steady-grant.ts'
import { HeldGrants } from '../src/held-grants.ts'

function session() {
  const { signal } = new AbortController()
  return { signal, grants: new HeldGrants(signal) }
}

t.test('a revocation fires the signal of that grant only, also if it is read later', async (t) => {
  const { grants } = session()
  const [first, second] = [grants.add('u', { grant: 1, token: 7 }), grants.add('u', { grant: 2, token: 8 })]
  grants.revoked({ owner: 'u', token: 7, reason: 'idle' })
  t.strictSame(
    [first.signal.reason.code, first.signal.reason.detail],
    ['unknownGrant', { grant: 1, reason: 'idle' }],
  )
  t.equal(second.signal.aborted, false)
  grants.unknown({ op: 'license.renew', owner: 'u', grant: 2 })
  t.equal(second.signal.reason.detail.reason, 'unknown', 'the event was missed')
})

t.test('returned grants are forgotten, in whichever way they were returned', async (t) => {
  const { signal, grants } = session()
  const held = ['a', 'b', 'c', 'd'].map((owner, at) => grants.add(owner, { grant: at, token: at }))
  grants.done({ op: 'license.checkin', owner: 'a', grant: 0 })
  grants.done({ op: 'owner.release', owner: 'b' })
  grants.done({ op: 'owner.keep', owners: ['d'] })
  held.push(grants.add('young', { grant: 9, token: 9 }))
  grants.done({ op: 'owner.keep', owners: ['d'] })
  grants.abortAll(new Error('lost'))
  t.strictSame(
    held.map((one) => (one.signal === signal ? 'returned' : one.signal.reason.message)),
    ['returned', 'returned', 'returned', 'lost', 'lost'],
  )
})

t.test('with emergency mode, a revoked license ends, and one of a lost session stays', async (t) => {
  const { grants } = session()
  const [revoked, kept] = [1, 2].map((grant) => {
    const held = grants.add('u', { grant, token: grant })
    return new SteadyGrant('u', { wanted: 10, options: {}, grant: held as never })
  })
  grants.revoked({ owner: 'u', token: 1, reason: 'forced' })
  grants.abortAll(new Error('lost'))
  t.strictSame([revoked!.signal.aborted, kept!.signal.aborted], [true, false])
})
