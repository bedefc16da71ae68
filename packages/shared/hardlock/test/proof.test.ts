import { createHmac, randomBytes } from 'node:crypto'
import { type ConsentedDevice, type HardlockConsent, isSigned } from '@tranca/license-key'
import t from 'tap'
import {
  AnswerKey,
  type Candidature,
  challengeOf,
  decodeDemand,
  decodeProof,
  encode,
  type HardlockBook,
  isAnswer,
  isTag,
  judge,
  limits,
  type Meeting,
  makeVerifier,
  type Proof,
  Prover,
  tagOf,
} from '../src/index.ts'

/** A device whose secrets the test knows, as the vendor does. */
class Device {
  readonly serial: string
  readonly secrets: Readonly<Record<'family' | 'device', Buffer>>

  constructor(serial: string, family: Buffer) {
    this.serial = serial
    this.secrets = { family, device: randomBytes(20) }
  }

  answer(challenge: Uint8Array | string, secret: 'family' | 'device'): Buffer {
    const bytes = typeof challenge === 'string' ? Buffer.from(challenge, 'base64') : challenge
    return createHmac('sha1', this.secrets[secret]).update(bytes).digest()
  }

  get listed(): ConsentedDevice {
    const challenges = Array.from({ length: 8 }, () => randomBytes(32))
    const verifiers = challenges.map((each) => makeVerifier(each, this.answer(each, 'device')))
    return { serial: this.serial, use: 'member', verifiers }
  }
}

const family = randomBytes(20)
const [A, B, C] = ['A', 'B', 'C'].map((serial) => new Device(serial, family)) as [Device, Device, Device]
const consent: HardlockConsent = {
  original: 'A',
  devices: [A.listed, B.listed],
  family: [makeVerifier(Buffer.alloc(32), A.answer(Buffer.alloc(32), 'family'))],
}

/** Member 1 led with A in term 4 and left something to check by; 2 has B; 3 is a witness. */
function bookOf(change: Partial<HardlockBook> = {}): HardlockBook {
  const escrows = [escrowBy(A), escrowBy(A)]
  const enrolled = new Map([
    ['A', 1],
    ['B', 2],
  ])
  return { cluster: 'c', consent, day: '2026-03-01', enrolled, escrows, struck: new Set(), ...change }
}

function escrowBy(device: Device) {
  const challenge = randomBytes(32)
  return makeVerifier(challenge, device.answer(challenge, 'family'))
}

/** A member that has asked its device all that it will need. */
function proverOf(member: number, device: Device, book: HardlockBook): Prover {
  const prover = new Prover(member)
  prover.hold(device.serial)
  ask(prover, device, book)
  return prover
}

function ask(prover: Prover, device: Device, book: HardlockBook): void {
  for (const each of prover.questions(book)) {
    prover.answered(each, device.answer(each.challenge, each.secret))
  }
}

function verdict(book: HardlockBook, member: number, proof: Proof | undefined, rest?: Partial<Candidature>) {
  const candidature = { member, term: 5, proof, rivals: [], metLately: false, needsCaretaker: false, ...rest }
  return judge(book, candidature)?.doubt ?? 'may lead'
}

await t.test('a verifier knows the right answer, and no other', async (t) => {
  const challenge = randomBytes(32)
  const answer = A.answer(challenge, 'device')
  const verifier = makeVerifier(challenge, answer)
  t.ok(isAnswer(verifier, answer))
  for (const wrong of [B.answer(challenge, 'device'), answer.subarray(1), Buffer.alloc(0)]) {
    t.notOk(isAnswer(verifier, wrong))
  }
})

await t.test('a clone proves itself to a witness that has no device', async (t) => {
  const book = bookOf()
  const proof = proverOf(2, B, book).proof(book, 5)
  t.equal(verdict(book, 2, proof), 'may lead')
  const sent = decodeProof(encode(proof))
  t.strictSame(sent, proof)
  t.equal(verdict(bookOf({ consent: undefined }), 3, undefined), 'may lead', 'no hardlock is asked for')
})

await t.test('attacks on a vote', async (t) => {
  const book = bookOf()
  const good = proverOf(2, B, book).proof(book, 5)
  const stranger = new Device('B', randomBytes(20))
  const cases: readonly (readonly [string, string, HardlockBook, number, Proof | undefined, object?])[] = [
    ['a witness that stands', 'nothingShown', book, 3, undefined],
    ['a recording, in another term', 'unproved', book, 2, good, { term: 6 }],
    ['a recording, by another member', 'unproved', book, 3, good],
    [
      'a recording, by a member that has a hardlock of its own',
      'unproved',
      book,
      1,
      { ...good, serial: 'A' },
    ],
    ['a recording, in another cluster', 'unproved', { ...book, cluster: 'd' }, 2, good],
    ['a recording, after other leaders', 'unproved', bookOf(), 2, good],
    ["another family's device", 'unproved', book, 2, proverOf(2, stranger, book).proof(book, 5)],
    ['a clone that the key does not list', 'unlisted', book, 3, { ...good, serial: 'C' }],
    [
      'a clone under a listed serial',
      'unproved',
      book,
      3,
      proverOf(3, new Device('A', family), book).proof(book, 5),
    ],
    [
      'a device that the vendor struck',
      'struck',
      { ...book, consent: { ...consent, devices: [A.listed], struck: ['B'] } },
      2,
      good,
    ],
    ['a device that an administrator struck', 'struck', { ...book, struck: new Set(['B']) }, 2, good],
    [
      'a device that another member shows and has enrolled',
      'shownTwice',
      book,
      3,
      { ...good, serial: 'B' },
      { rivals: [2] },
    ],
    ['a caretaker that nobody needs', 'notNeeded', book, 3, { serial: '', signatures: {} }],
  ]
  for (const [name, expected, ledger, member, proof, rest] of cases) {
    t.equal(verdict(ledger, member, proof, rest), expected, name)
  }
  t.equal(verdict(book, 2, good, { rivals: [3] }), 'may lead', 'whoever has it enrolled keeps it')
  const none = { serial: '', signatures: {} }
  t.equal(verdict(book, 3, none, { needsCaretaker: true }), 'may lead', 'nobody has a hardlock')
  for (const voter of [bookOf({ consent: { ...consent, devices: [A.listed] } }), bookOf()]) {
    t.not(verdict(voter, 2, good), 'may lead')
    t.equal(
      verdict(voter, 2, good, { needsCaretaker: true }),
      'may lead',
      'a voter that lags ends no cluster',
    )
  }
})

await t.test('soft hardlocks count until their day', async (t) => {
  const soft = new Device('soft-1', family)
  const allowed = { ...consent, devices: [soft.listed], softUntil: '2026-03-31' }
  const book = bookOf({ consent: allowed, enrolled: new Map([['soft-1', 1]]) })
  const proof = proverOf(1, soft, book).proof(book, 5)
  t.equal(verdict(book, 1, proof), 'may lead')
  t.equal(verdict({ ...book, day: '2026-04-01' }, 1, proof), 'softEnded')
})

await t.test('a device that was carried to another machine proves itself there', async (t) => {
  const book = bookOf()
  const prover = proverOf(3, B, book)
  t.equal(verdict(book, 3, prover.proof(book, 5)), 'may lead')
})

await t.test('a voter with another ledger says what it would believe, and gets it', async (t) => {
  const book = bookOf()
  const renewed = { ...consent, devices: [A.listed, B.listed] }
  const cases = {
    'one that lags': bookOf(),
    'one with another key': bookOf({ consent: renewed, escrows: [] }),
  }
  for (const [name, voter] of Object.entries(cases)) {
    const prover = proverOf(2, B, book)
    const candidature = { member: 2, term: 5, rivals: [], metLately: false, needsCaretaker: false }
    const demand = judge(voter, { ...candidature, proof: prover.proof(book, 5) })
    t.equal(demand?.doubt, 'unproved', name)
    const heard = decodeDemand(encode(demand!))
    t.strictSame(heard, demand)
    prover.demanded(3, heard!)
    ask(prover, B, book)
    t.equal(judge(voter, { ...candidature, proof: prover.proof(book, 5, 3) }), undefined, name)
  }
})

await t.test('a voter that does not know the enrollment believes the device', async (t) => {
  // The dongle came to member 2 while this voter was away.
  const proof = proverOf(2, B, bookOf()).proof(bookOf(), 5)
  for (const escrows of [[], [escrowBy(A)]]) {
    t.equal(verdict(bookOf({ escrows, enrolled: new Map() }), 2, proof), 'may lead')
  }
})

await t.test('the first thing that a leader leaves surprises nobody', async (t) => {
  // The member was enrolled a moment ago, and its device has not been asked since.
  const before = bookOf({ escrows: [] })
  const proof = proverOf(2, B, before).proof(before, 5)
  t.equal(verdict(bookOf({ escrows: [escrowBy(A)] }), 2, proof), 'may lead')
  t.equal(verdict(bookOf(), 2, proof), 'unproved', 'by the second one it had time')
})

await t.test('what a hostile voter collects serves it for nothing', async (t) => {
  const book = bookOf()
  const prover = proverOf(2, B, book)
  const [, listed] = consent.devices
  // It asks for everything that other voters would believe, and is shown all of it, in each election.
  const seen: Record<string, string> = {}
  for (let term = 5; term < 9; term++) {
    for (const { challenge } of listed!.verifiers) {
      prover.demanded(3, { doubt: 'unproved', family: [book.escrows[0]!.challenge], device: [challenge] })
      ask(prover, B, book)
      Object.assign(seen, prover.proof(book, term, 3).signatures)
    }
  }
  t.equal(Object.keys(seen).length, book.escrows.length + listed!.verifiers.length)
  for (const enrolled of [book.enrolled, new Map(), new Map([['B', 3]])]) {
    for (const term of [8, 9, 10]) {
      const lie = { serial: 'B', signatures: seen }
      t.equal(verdict({ ...book, enrolled }, 3, lie, { term }), 'unproved', `term ${term}`)
    }
  }
  const answers = [...listed!.verifiers, ...book.escrows].flatMap(({ challenge }) =>
    (['device', 'family'] as const).map((secret) => B.answer(challenge, secret).toString('base64')),
  )
  const sent = encode(prover.proof(book, 8, 3)).toString()
  t.notOk(
    answers.some((answer) => sent.includes(answer)),
    'no answer of the device leaves the member',
  )
})

await t.test('a hostile voter keeps nobody else from believing, and reaches no device', async (t) => {
  const book = bookOf()
  const prover = proverOf(2, B, book)
  const many = () => Array.from({ length: limits.answersMax }, () => randomBytes(32).toString('base64'))
  for (let times = 0; times < 20; times++) {
    prover.demanded(3, { doubt: 'unproved', family: many(), device: many() })
    ask(prover, B, book)
  }
  prover.demanded(1, { doubt: 'unproved', family: ['', 'AAAA', 'x'.repeat(44)], device: ['AAAA'] })
  t.strictSame(prover.questions(book), [], 'a device takes 32 bytes, and throws at anything else')
  for (const voter of [1, 3, undefined]) {
    const sent = decodeProof(encode(prover.proof(book, 5, voter)))
    t.equal(verdict(book, 2, sent), 'may lead', `shown to ${voter ?? 'all'}`)
  }
})

await t.test(
  'a meeting of two devices is as good as a signature, for the device that is enrolled',
  async (t) => {
    const book = bookOf()
    const proof = { serial: 'B', signatures: {} }
    t.equal(verdict(book, 2, proof), 'unproved')
    t.equal(verdict(book, 2, proof, { metLately: true }), 'may lead')
    t.equal(verdict(book, 3, proof, { metLately: true }), 'unproved', 'which clone it was is not known')
  },
)

await t.test('answers that were kept are worth nothing after the next leaders', async (t) => {
  const before = bookOf()
  const [, listed] = consent.devices
  // An altered program: it asked the device all that it found in the license key, before it was pulled.
  const kept = listed!.verifiers.map(({ challenge }) => {
    return [challenge, new AnswerKey(B.answer(challenge, 'device'))] as const
  })
  const claim = { says: 'stands', cluster: 'c', term: 5, member: 2, serial: 'B' } as const
  const signatures = Object.fromEntries(kept.map(([challenge, key]) => [challenge, key.sign(claim)]))
  t.equal(verdict(before, 2, { serial: 'B', signatures }), 'unproved')
})

await t.test('a leader proves its hardlock to all, and only for its term', async (t) => {
  const book = bookOf()
  const prover = proverOf(2, B, book)
  const leading = prover.leading(book, 5)!
  const verifier = book.escrows.at(-1)
  t.equal(leading.challenge, verifier!.challenge)
  const claim = { says: 'leads', cluster: 'c', term: 5, member: 2, serial: 'B' } as const
  t.ok(isSigned(verifier!, claim, leading.signature))
  for (const other of [
    { says: 'stands' },
    { cluster: 'd' },
    { term: 6 },
    { member: 3 },
    { serial: 'A' },
  ] as const) {
    t.notOk(isSigned(verifier!, { ...claim, ...other }, leading.signature), JSON.stringify(other))
  }
  const shown = prover.proof(book, 5).signatures[verifier!.challenge]!
  t.notOk(isSigned(verifier!, claim, shown), 'what voters are shown says nothing of a leader')
  prover.hold('')
  t.equal(prover.leading(book, 5), undefined)
  const stranger = proverOf(2, new Device('B', randomBytes(20)), book)
  t.equal(stranger.leading(book, 5), undefined, "another family's device")
  for (const signature of ['', 'x', leading.signature.slice(4), 'A'.repeat(88)]) {
    t.notOk(isSigned(verifier!, claim, signature))
    t.notOk(isSigned({ ...verifier!, publicKey: signature }, claim, leading.signature))
  }
})

await t.test('a device that is gone takes its answers along', async (t) => {
  const book = bookOf()
  const prover = proverOf(2, B, book)
  t.ok(prover.isReady(book))
  prover.hold('')
  t.notOk(prover.isReady(book))
  t.strictSame(prover.proof(book, 5), { serial: '', signatures: {} })
})

await t.test('however many terms pass without a leader, the device need not answer again', async (t) => {
  const book = bookOf()
  const prover = proverOf(2, B, book)
  for (const term of [5, 6, 40, 4000]) {
    t.equal(verdict(book, 2, prover.proof(book, term), { term }), 'may lead', `term ${term}`)
    t.strictSame(prover.questions(book), [])
  }
})

await t.test('what no member sends is nothing', async (t) => {
  for (const text of ['', 'null', '[]', '{"serial":1}', '{"serial":"A","signatures":[1]}', '{"doubt":"x"}']) {
    t.equal(decodeProof(Buffer.from(text)), undefined, text)
    t.equal(decodeDemand(Buffer.from(text)), undefined, text)
  }
  const signatures = Object.fromEntries(Array.from({ length: limits.answersMax + 1 }, (_, at) => [at, 'x']))
  t.equal(decodeProof(encode({ serial: 'A', signatures })), undefined, 'too many')
  t.equal(decodeProof(Buffer.alloc(limits.proofSizeMax + 1, ' ')), undefined, 'too long')
})

await t.test('a meeting belongs to its two members, its direction and its moment', async (t) => {
  const meeting: Meeting = {
    cluster: 'c',
    hardlock: 'HL',
    prover: 1,
    verifier: 2,
    term: 7,
    proverNonce: 'x',
    verifierNonce: 'y',
  }
  const tag = tagOf(A.answer(challengeOf(meeting), 'family'))
  const checks = (other: Partial<Meeting>, device = B) =>
    isTag(device.answer(challengeOf({ ...meeting, ...other }), 'family'), tag)
  t.ok(checks({}), 'two clones')
  t.notOk(checks({}, C.secrets.family === family ? new Device('C', randomBytes(20)) : C), 'another family')
  t.notOk(checks({ prover: 2, verifier: 1 }), "the verifier's own answer shown back")
  t.notOk(checks({ verifierNonce: 'z' }), 'a replay')
  t.notOk(checks({ term: 8 }), 'another term')
  t.notOk(checks({ cluster: 'd' }), 'another cluster')
  t.notOk(checks({ cluster: '', hardlock: 'cHL' }), 'a part that moved')
})
