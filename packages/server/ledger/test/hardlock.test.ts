import { generateKeyPairSync, randomBytes, sign } from 'node:crypto'
import { claimBytes, type HardlockClaim, type Verifier } from '@tranca/license-key'
import t from 'tap'
import { lockOperation, outcome } from './kit.ts'
import { checkin, checkout, emergencyBody, keyBody, LicenseWorld, take } from './license-kit.ts'

/** A cluster in which all members are of this version. */
function makeWorld(): LicenseWorld {
  const world = new LicenseWorld()
  return world
}

const led = (world: LicenseWorld, isMissing: boolean, graceMs = 0) =>
  world.ledger.applyDuty({ op: 'hardlock.led', isMissing, graceMs })

await t.test('without a hardlock what is granted stays, and no license is new', async (t) => {
  const world = makeWorld()
  world.install(keyBody([{ id: 1, quantity: 5 }]))
  const erp = world.open('erp')
  const { grant } = take(erp, 1, { user: 'ana' })
  led(world, true, 10_000)
  t.match(checkout(erp, 1, { user: 'rui' }), { ok: false, cause: 'noHardlock' })
  t.ok(erp.do({ op: 'license.renew', owner: 'u', grant }), 'what is granted is served')
  const second = checkout(erp, 1, { user: 'ana' })
  t.match(second, { ok: true, value: { status: 'waived' } }, 'a user who has a unit opens another window')
  erp.lock('u', 'A')
  t.notOk(world.ledger.hardlocks.isOver)
  led(world, false)
  t.ok(checkout(erp, 1, { user: 'rui' })?.ok, 'with a hardlock again')
})

await t.test('after the time of grace nothing is given, and everything can be given back', async (t) => {
  const world = makeWorld()
  const erp = world.open('erp')
  erp.lock('u', 'A')
  led(world, true, 5_000)
  world.pass(3_000)
  // A change of leaders does not begin the time anew.
  led(world, true, 5_000)
  world.pass(2_001)
  t.match(
    erp.do({
      op: 'lock.acquire',
      owner: 'u',
      locks: [{ name: 'B', mode: 'exclusive' }],
      waitMs: 0,
      priority: 0,
    }),
    { ok: false, cause: 'noHardlock' },
  )
  t.ok(erp.do({ op: 'lock.release', owner: 'u', names: ['A'] })?.ok)
  led(world, false)
  erp.lock('u', 'B')
})

await t.test(
  'who waits when the time is over keeps the place, and gets nothing before there is a hardlock',
  async (t) => {
    const world = makeWorld()
    const [erp, job] = [world.open('erp'), world.open('job')]
    erp.lock('u', ['A', 'B'])
    job.send(101, lockOperation('u', 'A', -1))
    job.send(102, lockOperation('v', 'B', 2_000))
    led(world, true, 1_000)
    world.pass(1_001)
    t.ok(erp.do({ op: 'lock.release', owner: 'u', names: ['A', 'B'] })?.ok)
    t.equal(world.answerOf(job, 101), undefined)
    world.pass(1_001)
    t.match(world.answerOf(job, 102), { ok: false, cause: 'noHardlock' }, 'it is told what it waited for')
    led(world, false)
    t.ok(world.answerOf(job, 101)?.ok)
  },
)

/** Someone who can answer one challenge, as a device can. */
class Answerer {
  readonly verifier: Verifier
  readonly #pair = generateKeyPairSync('ed25519')

  constructor() {
    const x = Buffer.from(this.#pair.publicKey.export({ format: 'jwk' }).x!, 'base64url')
    this.verifier = { challenge: randomBytes(32).toString('base64'), publicKey: x.toString('base64') }
  }

  sign(claim: HardlockClaim): { challenge: string; signature: string } {
    const signature = sign(null, claimBytes(claim), this.#pair.privateKey).toString('base64')
    return { challenge: this.verifier.challenge, signature }
  }
}

/** A cluster whose license key asks for a hardlock, with the devices `soft-1` and `soft-2`. */
function licensedWorld(world = makeWorld()) {
  const devices = [1, 2].map((at) => ({ serial: `soft-${at}`, answerer: new Answerer() }))
  const listed = devices.map(({ serial, answerer }) => {
    return { serial, use: 'member', verifiers: [answerer.verifier] }
  })
  const hardlock = {
    original: 'soft-1',
    devices: listed,
    family: [new Answerer().verifier],
    softUntil: '2099-12-31',
  }
  const key = (serial: number) =>
    keyBody([{ id: 1, quantity: 50 }], {}, { serial, hardlockId: 'soft-1', hardlock })
  t.ok(world.install(key(1))?.ok)
  const claimOf = (change: Partial<HardlockClaim> = {}): HardlockClaim => {
    const { incarnation: cluster } = world.ledger
    return { says: 'leads', cluster, term: world.term, member: 1, serial: 'soft-1', ...change }
  }
  const ledBy = (answerer: Answerer, change: Partial<HardlockClaim> = {}, named = claimOf(change)) => {
    const { serial, member } = named
    const proof = { serial, member, ...answerer.sign(claimOf(change)) }
    return world.ledger.applyDuty({ op: 'hardlock.led', isMissing: false, graceMs: 0, proof })
  }
  const enroll = (
    answerer: Answerer,
    { member = 1, term = world.term + 1, serial = 'soft-1', ...more } = {},
  ) => {
    const signed = answerer.sign(claimOf({ says: 'stands', member, term, serial, ...more }))
    return world.ledger.applyDuty({ op: 'hardlock.proved', serial, member, term, ...signed })
  }
  const leave = () => {
    const answerer = new Answerer()
    const result = world.ledger.applyDuty({ op: 'hardlock.verifier', ...answerer.verifier })
    return { answerer, result }
  }
  let users = 0
  const gives = () => {
    const answer = checkout(world.open('erp'), 1, { user: `u${++users}` })
    return answer?.ok === true || answer
  }
  const [one, two] = devices.map(({ answerer }) => answerer) as [Answerer, Answerer]
  return { world, one, two, key, claimOf, ledBy, enroll, leave, gives }
}
const noHardlock = { ok: false, cause: 'noHardlock' }

await t.test('a leader gives no license before it has proved its hardlock to all members', async (t) => {
  const { world, one, two, claimOf, ledBy, gives } = licensedWorld()
  t.equal(gives(), true, 'the first leader did not know that it would be asked')
  world.newLeader()
  world.pass(20_000)
  t.match(gives(), noHardlock)
  led(world, false)
  t.match(gives(), noHardlock, 'its word is not enough')
  const before = world.term
  t.match(ledBy(one, { term: before - 1 }), noHardlock, 'what an earlier leader said')
  t.match(ledBy(one, { says: 'stands' }), noHardlock, 'what voters were shown')
  t.match(ledBy(one, { cluster: 'other' }), noHardlock, 'what was said in another cluster')
  t.match(ledBy(one, {}, claimOf({ member: 2 })), noHardlock, 'what another member said')
  t.match(ledBy(one, { serial: 'soft-3' }), noHardlock, 'a device that the key does not list')
  t.match(ledBy(two, { serial: 'soft-1' }), noHardlock, "another device's answer")
  t.match(gives(), noHardlock)
  t.match(ledBy(one), { ok: true })
  t.equal(gives(), true)
  world.failOver()
  t.match(gives(), noHardlock, 'each leader proves it anew')
  world.ledger.applyDuty({ op: 'hardlock.struck', serial: 'soft-1', isStruck: true, by: 'ana' })
  t.match(ledBy(one), noHardlock, 'a struck device')
  t.match(ledBy(two, { serial: 'soft-2', member: 2 }), { ok: true })
  t.equal(gives(), true)
})

await t.test('who waits for a license gets it when the leader has proved its hardlock', async (t) => {
  const { world, one, ledBy } = licensedWorld()
  const [erp, job] = [world.open('erp'), world.open('job')]
  const all = take(erp, 1, { user: 'ana', units: 50 })
  const asked = { owner: 'u', feature: '', product: 1, user: 'rui', group: '', company: '', host: '' }
  job.send(101, { op: 'license.checkout', ...asked, units: 1, mode: 'use', waitMs: 60_000, priority: 0 })
  world.newLeader()
  world.pass(20_000)
  checkin(erp, all, 'ana')
  t.equal(world.answerOf(job, 101), undefined)
  t.match(ledBy(one), { ok: true })
  t.match(world.answerOf(job, 101), { ok: true })
})

await t.test('an emergency key does without a hardlock on its day', async (t) => {
  const { world, gives } = licensedWorld()
  world.newLeader()
  world.pass(20_000)
  t.match(gives(), noHardlock)
  const day = new Date(world.wallMs - 3 * 3_600_000).toISOString().slice(0, 10)
  t.ok(world.install(emergencyBody(1, day))?.ok)
  t.equal(gives(), true)
  t.match(led(world, false), { ok: true })
  world.pass(86_400_000)
  world.calendar(world.wallMs)
  t.match(gives(), noHardlock, 'the day is over')
})

await t.test('nobody writes into the ledger which device a member has, without a proof of it', async (t) => {
  const { world, one, two, enroll } = licensedWorld()
  const { hardlocks } = world.ledger
  t.match(enroll(two), noHardlock, "with another device's answer")
  t.match(enroll(one, { term: world.term }), noHardlock, 'with a recording')
  t.match(enroll(one, { serial: 'soft-3' }), noHardlock, 'of a device that nobody knows')
  t.equal(hardlocks.enrolled.size, 0)
  t.match(enroll(one), { ok: true })
  t.match(enroll(one, { member: 2 }), { ok: true }, 'it was carried there')
  t.strictSame([...hardlocks.enrolled], [['soft-1', 2]], 'a device belongs to one member')
})

await t.test('only a leader with a hardlock leaves what its successor is checked by', async (t) => {
  const { world, one, two, key, ledBy, enroll, leave } = licensedWorld()
  t.match(leave().result, noHardlock)
  ledBy(one)
  enroll(one)
  const left = Array.from({ length: 6 }, () => leave())
  const challenges = () => world.ledger.hardlocks.escrows.map(({ challenge }) => challenge)
  t.strictSame(
    challenges(),
    left.slice(2).map(({ answerer }) => answerer.verifier.challenge),
    'the last ones are kept',
  )
  world.newLeader()
  t.match(ledBy(one), noHardlock, 'an old answer, though there are newer challenges')
  t.match(ledBy(left[0]!.answerer), noHardlock)
  t.match(ledBy(left[5]!.answerer), { ok: true })
  world.newLeader()
  t.match(ledBy(two, { serial: 'soft-2', member: 2 }), { ok: true }, 'one that is not enrolled yet')
  // The devices may have got other secrets.
  t.ok(world.install(key(2))?.ok)
  t.strictSame(challenges(), [])
  t.match(ledBy(one), { ok: true })
})

await t.test(
  'an escrow of hashes is stored at level 9, and is gone and refused from level 10 on',
  async (t) => {
    const world = new LicenseWorld({}, 9)
    const escrow = { challenge: 'one', term: 2, members: [1], hashes: 'many' }
    const row = () => JSON.stringify(world.rows().find(([key]) => key === 'y/hardlocks')?.[1])
    const propose = () =>
      [
        world.ledger.applyDuty({ op: 'hardlock.escrow', ...escrow, spent: ['old'] }),
        world.ledger.applyDuty({ op: 'hardlock.enrolled', serial: 'soft-1', member: 1, spent: [] }),
      ].map(outcome)
    const missing = { missingSinceMs: 0, missingEndsMs: 0 }
    t.strictSame(propose(), ['ok', 'noHardlock'])
    world.failOver()
    t.equal(row(), JSON.stringify({ escrows: [escrow], enrolled: [], spent: ['old'], ...missing }))
    world.raise()
    t.strictSame(propose(), ['noHardlock', 'noHardlock'])
    world.failOver()
    t.equal(row(), JSON.stringify({ enrolled: [], ...missing }))
  },
)

await t.test('a rise of the feature level gives a leader no further time for its proof', async (t) => {
  const { world, one, ledBy, gives } = licensedWorld(new LicenseWorld({}, 9))
  world.newLeader()
  world.pass(20_000)
  world.raise()
  t.match(gives(), noHardlock)
  ledBy(one)
  t.equal(gives(), true)
})

await t.test('what an administrator struck stays struck until it is accepted again', async (t) => {
  const world = makeWorld()
  const strike = (serial: string, isStruck: boolean) =>
    world.ledger.applyDuty({ op: 'hardlock.struck', serial, isStruck, by: 'ana' })
  strike('17', true)
  strike('17', true)
  strike('18', true)
  strike('18', false)
  world.install(keyBody([]))
  world.failOver()
  t.strictSame([...world.ledger.hardlocks.struck], ['17'])
  t.match(world.query({ op: 'history.list', limit: 3 }), {
    value: {
      lines: [{ kind: /license/ }, { kind: 'hardlock.accepted' }, { kind: 'hardlock.struck', by: 'ana' }],
    },
  })
})

await t.test('an old key file brings no revoked hardlock back', async (t) => {
  const world = makeWorld()
  const verifier = {
    challenge: Buffer.alloc(32).toString('base64'),
    publicKey: Buffer.alloc(32).toString('base64'),
  }
  const key = (serial: number, devices: readonly string[], struck: readonly string[]) => {
    const hardlock = {
      original: 'soft-1',
      devices: devices.map((device) => ({ serial: device, use: 'member', verifiers: [verifier] })),
      family: [verifier],
      softUntil: '2026-12-31',
      struck,
    }
    return keyBody([], {}, { serial, hardlockId: 'soft-1', hardlock })
  }
  const before = key(1, ['soft-1', 'soft-2'], [])
  t.ok(world.install(before)?.ok)
  t.ok(world.install(key(2, ['soft-1'], ['soft-2']))?.ok)
  t.match(world.install(before), { ok: false, cause: 'keyOlder' })
  world.failOver()
  t.match(world.install(before), { ok: false, cause: 'keyOlder' }, 'nor after a change of leaders')
  t.match(JSON.parse(world.ledger.licenses.licenseKey().body), { hardlock: { struck: ['soft-2'] } })
})

await t.test(
  'a waiting key with new verifiers refuses nobody, also if a leader begins at midnight',
  async (t) => {
    for (const isElection of [false, true]) {
      const world = makeWorld()
      const midnightMs = Date.parse('2027-02-01T00:00:00-03:00')
      const [old, next] = ['2026-01-01', '2027-02-01'].map((validFrom, at) => {
        const answerer = new Answerer()
        const devices = [{ serial: '7', use: 'member', verifiers: [answerer.verifier] }]
        const body = keyBody(
          [{ id: 1, quantity: 5 }],
          {},
          { serial: at + 1, validFrom, validUntil: '2027-12-31' },
        )
        world.install(
          JSON.stringify({ ...JSON.parse(body), hardlock: { original: '7', devices, family: [] } }),
        )
        return answerer
      })
      const proves = (answerer: Answerer): boolean => {
        const who = { serial: '7', member: 2 }
        const signed = answerer.sign({
          says: 'leads',
          cluster: world.ledger.incarnation,
          term: world.term,
          ...who,
        })
        return world.ledger.applyDuty({
          op: 'hardlock.led',
          isMissing: false,
          graceMs: 0,
          proof: { ...who, ...signed },
        }).ok
      }
      world.pass(midnightMs - 1 - world.wallMs)
      t.ok(proves(old!))
      const erp = world.open('erp')
      world.pass(1)
      if (isElection) world.failOver()
      t.notOk(proves(old!))
      t.ok(checkout(erp, 1, { user: 'ana' })?.ok)
      world.pass(15_000)
      t.equal(
        checkout(erp, 1, { user: 'rui' })?.ok,
        !isElection,
        'a new leader must still prove its hardlock',
      )
      t.ok(proves(next!))
      t.ok(checkout(erp, 1, { user: 'bia' })?.ok)
    }
  },
)
