import { writeFile } from 'node:fs/promises'
import {
  decodeDemand,
  encode,
  expectedAnswer,
  formatToken,
  type Hardlock,
  type HardlockBook,
  HardlockError,
  makeVerifier,
  type Proof,
  Prover,
} from '@tranca/hardlock'
import { pino } from 'pino'
import t from 'tap'
import { openHardlock } from '../src/environment/open-hardlock.ts'
import { HardlockDuties } from '../src/hardlock/hardlock-duties.ts'
import { Hardlocks } from '../src/hardlock/hardlocks.ts'
import { HeldDevice } from '../src/hardlock/held-device.ts'
import { type OwnHardlock, OwnHardlocks } from '../src/hardlock/own-hardlocks.ts'
import { Reports } from '../src/hardlock/reports.ts'
import { limits } from '../src/limits.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { Metrics } from '../src/parts/metrics.ts'
import { FrameKind } from '../src/peers/frames.ts'
import { VirtualClock } from './virtual-clock.ts'

const LOOK_MS = 1_000

/** Callbacks of promises run before this resolves. */
const settled = () => new Promise<void>((resolve) => setImmediate(resolve))

/** A device that does what the test says, when it says so. */
class Scripted implements Hardlock {
  readonly device = { driver: 'test', serial: '7', model: 'dongle', place: 'usb' }
  isClosed = false
  challenge = async () => Buffer.alloc(20)
  present = async () => {}
  async close(): Promise<void> {
    this.isClosed = true
  }
}

await t.test('a device that opens too late is closed, and opened anew', async (t) => {
  const clock = new VirtualClock()
  const opened: Scripted[] = []
  const waiting: ((hardlock: Hardlock) => void)[] = []
  const open = () => new Promise<Hardlock>((resolve) => waiting.push(resolve))
  const device = new HeldDevice({ clock, lookMs: LOOK_MS, open, changed: () => {} })
  const answer = async () => {
    opened.push(new Scripted())
    waiting.shift()!(opened.at(-1)!)
    await settled()
  }
  device.start()
  clock.advance(limits.hardlockOpenMs)
  t.equal(device.trouble?.code, 'TIMED_OUT')
  t.equal(waiting.length, 1, 'one that hangs is not opened twice')
  await answer()
  t.ok(opened[0]!.isClosed, 'else nobody could open it again')
  t.equal(device.serial, '')
  clock.advance(LOOK_MS)
  await answer()
  t.equal(device.serial, '7')
  t.notOk(opened[1]!.isClosed)
  await device.stop()
  t.ok(opened[1]!.isClosed)
})

await t.test('a member that stops while its device opens leaves nothing open', async (t) => {
  const clock = new VirtualClock()
  const hardlock = new Scripted()
  let answer = (_: Hardlock) => {}
  const open = () => new Promise<Hardlock>((resolve) => (answer = resolve))
  const device = new HeldDevice({ clock, lookMs: LOOK_MS, open, changed: () => {} })
  device.start()
  await device.stop()
  answer(hardlock)
  await settled()
  t.ok(hardlock.isClosed)
})

await t.test(
  'a device that does not answer is gone at once, and is asked again when it is back',
  async (t) => {
    const clock = new VirtualClock()
    const hardlock = new Scripted()
    let changes = 0
    const device = new HeldDevice({
      clock,
      lookMs: LOOK_MS,
      open: async () => hardlock,
      changed: () => changes++,
    })
    device.start()
    await settled()
    t.ok(device.isFree)
    hardlock.present = () => Promise.reject(new HardlockError('LOST', 'unplugged'))
    clock.advance(LOOK_MS)
    await settled()
    t.match(device.trouble, { code: 'LOST' })
    t.equal(device.serial, '')
    hardlock.present = async () => {}
    clock.advance(LOOK_MS)
    await settled()
    t.equal(device.serial, '7')
    t.equal(changes, 3)
    await device.stop()
  },
)

await t.test('a device that does not count makes room for one that does', async (t) => {
  const clock = new VirtualClock()
  const plugged = ['own', 'also own'].map((serial) => {
    const hardlock = new Scripted()
    return Object.assign(hardlock, { device: { ...hardlock.device, serial } })
  })
  let listed = 'own'
  let [found] = plugged
  let changes = 0
  const device = new HeldDevice({
    clock,
    lookMs: LOOK_MS,
    open: async () => found ?? Promise.reject(new HardlockError('IN_USE', 'by this program')),
    counts: (serial) => serial === listed,
    changed: () => changes++,
  })
  device.start()
  await settled()
  // A license key is installed that lists the hardlock, and not the key with which somebody signs in.
  listed = 'hardlock'
  const pass = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += LOOK_MS) {
      clock.advance(LOOK_MS)
      await settled()
    }
  }
  found = undefined
  await pass(limits.hardlockOtherMs)
  found = plugged[1]
  await pass(limits.hardlockOtherMs)
  t.equal(device.serial, 'own', 'no other one counts')
  t.equal(changes, 1)
  t.ok(plugged[1]!.isClosed)
  const hardlock = new Scripted()
  found = Object.assign(hardlock, { device: { ...hardlock.device, serial: 'hardlock' } })
  await pass(limits.hardlockOtherMs)
  t.equal(device.serial, 'hardlock')
  t.ok(plugged[0]!.isClosed)
  t.notOk(hardlock.isClosed)
  t.equal(changes, 2)
  await device.stop()
})

await t.test('whoever only claims to have a device takes it from nobody', (t) => {
  const reports = new Reports(new VirtualClock())
  const proof: Proof = { serial: '7', signatures: {} }
  reports.heard(1, proof, { isProved: false, present: [] })
  t.strictSame(reports.rivals(2, '7', undefined), [])
  t.strictSame(reports.rivals(2, '7', 1), [1], 'unless it is enrolled there')
  reports.heard(1, proof, { isProved: true, present: [] })
  t.strictSame(reports.rivals(2, '7', undefined), [1])
  t.strictSame(reports.rivals(1, '7', 1), [])
  t.end()
})

const secret = Buffer.alloc(20, 1)
const verifier = makeVerifier(Buffer.alloc(32), expectedAnswer(secret, Buffer.alloc(32)))
const escrow = makeVerifier(Buffer.alloc(32, 2), expectedAnswer(secret, Buffer.alloc(32, 2)))
const consent = {
  original: '7',
  devices: [{ serial: '7', use: 'member' as const, verifiers: [verifier] }],
  family: [verifier],
}
const enrolled = new Map([['7', 2]])
const hardlocks = {
  escrows: [escrow],
  enrolled,
  struck: new Set<string>(),
  isMissing: false,
  needsProofs: true,
}

/** What member 2 shows when it stands in that term. */
function proofFor(term: number): Proof {
  const prover = new Prover(2)
  prover.hold('7')
  const book: HardlockBook = { cluster: 'life', consent, day: '2026-03-01', ...hardlocks }
  for (const question of prover.questions(book)) {
    prover.answered(question, expectedAnswer(secret, Buffer.from(question.challenge, 'base64')))
  }
  return prover.proof(book, term)
}

/** The hardlocks of member 1, which has none itself and follows member 3 in `term`. */
function witnessIn(
  term: number,
  owners: ReadonlyMap<string, number> = enrolled,
  clock = new VirtualClock(),
): Hardlocks {
  const body = JSON.stringify({ hardlock: consent })
  const context = {
    config: {
      id: 1,
      cluster: 'c',
      timing: { electionMs: 500 },
      hardlock: { devices: [], lookSeconds: 1, proofSeconds: 30 },
    },
    environment: { clock, random: () => 0 },
    ledger: () => ({
      incarnation: 'life',
      hardlocks: { ...hardlocks, enrolled: owners },
      licenses: { licenseKey: () => ({ serial: 1, body, nowMs: 0 }), emergencyDays: () => [] },
    }),
    logger: pino({ level: 'silent' }),
    metrics: new Metrics({ process: false }),
    members: {
      all: () => [2, 4].map((id) => ({ id, name: `n${id}` })),
      find: (id: number) => ({ id, name: `n${id}` }),
    },
    replica: () => ({
      leadership: { term, leader: 3, role: 'follower' },
      isServing: false,
      raft: { leader: 3 },
    }),
  } as unknown as NodeContext
  const admin = { successor: () => undefined, handOver: async () => {} }
  return new Hardlocks(context, { send: () => true }, { admin, stand: () => {} })
}

await t.test('a listed device whose secret was overwritten makes room for a good one', async (t) => {
  const clock = new VirtualClock()
  const plugged = ['overwritten', 'good'].map((serial) => {
    const own = serial === 'good' ? secret : Buffer.alloc(20, 9)
    const hardlock = new Scripted()
    return Object.assign(hardlock, {
      device: { ...hardlock.device, serial },
      challenge: async (challenge: Uint8Array) => expectedAnswer(own, challenge),
    })
  })
  const own: OwnHardlocks = new OwnHardlocks({
    member: 1,
    clock,
    lookMs: LOOK_MS,
    proofMs: 30_000,
    open: [async () => plugged.find(({ device }) => !own.isForeign(device.serial))!],
    counts: () => true,
    changed: () => {},
  })
  const devices = plugged.map(({ device }) => ({ ...consent.devices[0]!, serial: device.serial }))
  const book: HardlockBook = {
    cluster: 'life',
    day: '2026-03-01',
    ...hardlocks,
    consent: { ...consent, devices },
  }
  const [{ device }] = own.all as [OwnHardlock]
  device.start()
  await settled()
  own.prepare(book)
  await settled()
  t.equal(device.serial, 'overwritten')
  t.equal(own.held(book), undefined)
  for (let passed = 0; passed <= limits.hardlockOtherMs; passed += LOOK_MS) {
    clock.advance(LOOK_MS)
    await settled()
    own.prepare(book)
    await settled()
  }
  t.equal(device.serial, 'good')
  t.ok(own.held(book))
  t.ok(plugged[0]!.isClosed)
  const otherKey = { ...book, consent: { ...book.consent!, family: [...consent.family] } }
  own.prepare(otherKey)
  t.notOk(own.isForeign('overwritten'), 'by another license key it may be right')
  await device.stop()
})

await t.test('whether a device is of the family is checked again, whatever else it answers', async (t) => {
  const clock = new VirtualClock()
  let current = Buffer.alloc(20, 9)
  const hardlock = Object.assign(new Scripted(), {
    challenge: async (challenge: Uint8Array) => expectedAnswer(current, challenge),
  })
  const own = new OwnHardlocks({
    member: 1,
    clock,
    lookMs: LOOK_MS,
    proofMs: 30_000,
    open: [async () => hardlock],
    counts: () => true,
    changed: () => {},
  })
  const book: HardlockBook = { cluster: 'life', day: '2026-03-01', ...hardlocks, consent }
  const before = { ...book, consent: { ...consent, family: [escrow] } }
  own.all[0]!.device.start()
  await settled()
  own.prepare(before)
  await settled()
  t.equal(own.held(before), undefined, 'it is of another family')

  current = secret
  own.prepare(book)
  await settled()
  t.ok(own.held(book), 'by the next license key it is right, and counts at once')

  current = Buffer.alloc(20, 9)
  for (let passed = 0; passed <= 30_000; passed += LOOK_MS) {
    clock.advance(LOOK_MS)
    await settled()
    own.prepare(book)
    await settled()
    // Other members ask it all the time.
    own.ask(book, { secret: 'family', challenge: escrow.challenge }, () => {})
    await settled()
  }
  t.equal(own.held(book), undefined, 'somebody has overwritten its secret')
  await own.all[0]!.device.stop()
})

await t.test('a leader without a hardlock that hands over in vain gives no new licenses', (t) => {
  const clock = new VirtualClock()
  const proposed: object[] = []
  let tries = 0
  let term = 5
  const context = {
    config: { hardlock: { graceSeconds: 10, withoutMinutes: 15 } },
    environment: { clock },
    ledger: () => ({ hardlocks: { isMissing: proposed.length > 0, isUnproved: false, needsProofs: false } }),
    logger: pino({ level: 'silent' }),
    replica: () => ({
      isServing: true,
      leadership: { term },
      proposeDuty: (duty: object) => proposed.push(duty),
    }),
  } as unknown as NodeContext
  let isThere = true
  const own = { held: () => (isThere ? {} : undefined) } as unknown as OwnHardlocks
  // The disk of the other member is full, for example: it does not stand.
  const admin = { successor: () => 2, handOver: async () => void tries++ }
  const duties = new HardlockDuties(context, { own, admin })
  const book: HardlockBook = { cluster: 'life', day: '2026-03-01', ...hardlocks, consent }
  duties.tick(book)
  isThere = false
  const pass = (ms: number) => {
    for (let passed = 0; passed < ms; passed += LOOK_MS) {
      duties.tick(book)
      clock.advance(LOOK_MS)
    }
  }
  pass(12_000)
  t.equal(tries, 1)
  t.strictSame(proposed, [], 'the other one is about to take over')
  pass(5_000)
  t.strictSame(proposed, [{ op: 'hardlock.led', isMissing: true, graceMs: 900_000 }])
  const before = tries
  pass(30_000)
  t.ok(tries > before, 'it still tries')
  for (term of [7, 9]) {
    tries = 0
    duties.tick(book)
    duties.tick(book)
    t.equal(tries, 1, 'as a caretaker it tries at once, whenever it tried in an earlier term')
  }
  t.end()
})

const skip = process.platform !== 'linux' && 'only Linux tells which device is in use'
await t.test('a listed device that cannot be opened does not hide the next', { skip }, async (t) => {
  const folder = t.testdir({})
  for (const serial of ['soft-a', 'soft-b', 'soft-c']) {
    const file = `${folder}/${serial}.hardlock`
    await writeFile(file, formatToken({ serial, family: secret, device: secret }), { mode: 0o600 })
  }
  const device = { driver: 'soft', folder } as const
  const allowsSoft = () => true
  const lists = (serial: string) => serial !== 'soft-a'
  const first = await openHardlock(device, { allowsSoft, lists })
  const second = await openHardlock(device, { allowsSoft, lists })
  t.same([first.device.serial, second.device.serial], ['soft-b', 'soft-c'])
  await t.rejects(openHardlock(device, { allowsSoft, lists }), { code: 'IN_USE' })
  await first.close()
  await second.close()
})

await t.test('a proof for a term that has begun shows nothing: it may be a recording', (t) => {
  for (const [term, isBelieved] of [
    [4, false],
    [5, false],
    [6, true],
  ] as const) {
    const clock = new VirtualClock()
    const witness = witnessIn(5, enrolled, clock)
    witness.tick()
    witness.messages.get(FrameKind.hardlock)!(2, Buffer.concat(Reports.encode(term, proofFor(term), ['7'])))
    t.equal(witness.mayLead(2), isBelieved, `in term 5, a proof for ${term}`)
    if (!isBelieved) continue
    t.equal(witness.provers(consent), undefined, 'others may not have said yet what they hold')
    clock.advance(500)
    t.strictSame(witness.provers(consent), [2], 'it has a device of that key')
    t.strictSame(witness.provers(consent, '7'), [], 'which is about to be struck')
    t.strictSame(witness.provers({ ...consent, struck: ['7'] }), [])
  }
  t.end()
})

await t.test('a device that two members show is told, until one of them has none', (t) => {
  const clock = new VirtualClock()
  const witness = witnessIn(5, enrolled, clock)
  const shows = (member: number, proof: Proof) =>
    witness.messages.get(FrameKind.hardlock)!(member, Buffer.concat(Reports.encode(6, proof, [proof.serial])))
  shows(2, proofFor(6))
  t.strictSame(witness.warnings(), [])
  shows(4, proofFor(6))
  t.strictSame(witness.warnings().map(String), ["hardlock 7 of 'n4' is at 'n2', too: one of them is a copy"])
  shows(4, { serial: '', signatures: {} })
  t.strictSame(witness.warnings(), [])
  t.end()
})

await t.test('a member that lies about what it verified convinces no other voter', (t) => {
  const proof = proofFor(6)
  const asks = { type: 'vote', to: 1, term: 6, index: 9, logTerm: 5, transfer: true } as const
  const judged = (witness: Hardlocks, from: number, shown: Proof | undefined) =>
    decodeDemand(
      witness.eligibility.judge({ ...asks, from, ...(shown && { proof: encode(shown) }) }) ?? Buffer.alloc(0),
    )
  const honest = witnessIn(5)
  t.equal(judged(honest, 2, proof), undefined, 'who has the device may lead')
  // Member 3 leads. It says that it has checked member 4, and hands over to it.
  t.match(judged(honest, 4, undefined), { doubt: 'nothingShown' })
  t.match(judged(honest, 4, proof), { doubt: 'unproved' }, 'with the proof of another member')
  // It has even written into the ledger that the device belongs to member 4.
  const deceived = witnessIn(5, new Map([['7', 4]]))
  t.match(judged(deceived, 4, proof), { doubt: 'unproved' })
  const report = Reports.encode(6, proof, ['7'])
  deceived.messages.get(FrameKind.hardlock)!(4, Buffer.concat(report))
  t.notOk(deceived.mayLead(4), 'nor is leadership handed over to it')
  t.end()
})
