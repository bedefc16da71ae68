// Needs: vendor
import {
  formatKeyFile,
  generateKeyPair,
  type KeyFile,
  type KeyPair,
  verifyKey,
  verifyValidation,
} from '@tranca/license-key'
import { requestCodeOf } from '@tranca/license-key/activation'
import { followerNonce, SUCCESSIONS_PATH } from '@tranca/license-key/internal'
import { signingKeyOf, successorPem } from '@tranca/vendor/internal'
import { Signing } from '@tranca/vendor/signing'
import t from 'tap'
import { compose } from '../src/mail/texts.ts'
import { warnOfVendorKey } from '../src/rounds/key-notices.ts'
import { TestCluster } from './kit/cluster.ts'
import { customer, openHands } from './kit/service.ts'

t.setTimeout(800_000)
const hands = await openHands()
t.teardown(() => hands.close())
const { service } = hands

function successorOf({ privateKeyPem }: KeyPair): KeyPair {
  const next = generateKeyPair()
  return { ...next, privateKeyPem: successorPem(signingKeyOf(privateKeyPem), next.privateKeyPem) }
}
const a = generateKeyPair()
const b = successorOf(a)
const c = successorOf(b)

function signWith(...keys: readonly KeyPair[]): void {
  const privateKeys = keys.map(({ privateKeyPem }) => privateKeyPem)
  const signing = new Signing({ privateKeys, marks: hands.marks, now: service.now })
  service.signer.ask = (name, question) => signing.answer(name, question)
}
signWith(a)
const ana = await customer(hands, 'acme')
const desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })

async function activated(alias: string, follows: boolean): Promise<TestCluster> {
  const { id, code } = await ana.do('createInstallation', { contract: 'acme-1', alias, type: 'production' })
  const cluster = Object.assign(new TestCluster(hands, alias, id), {
    namesKeys: true,
    follows,
    trusts: a.publicKeyPem,
  })
  await cluster.activate(code)
  return cluster
}

async function renewed(cluster: TestCluster): Promise<string> {
  await cluster.refresh()
  await cluster.confirm()
  return cluster.ledger.key!.keyId
}

const listed = async () =>
  (await desk.ask('keys', {})).lacking.map(
    ({ alias, remedy, isCutOff }) => `${alias} ${remedy}${isCutOff ? ' cutOff' : ''}`,
  )

let lastLetter = 0
async function newLetters(): Promise<readonly string[]> {
  await warnOfVendorKey(service)
  const query = service.store.db
    .selectFrom('mails')
    .selectAll()
    .where('template', 'like', 'key%' as never)
  const rows = await query.where('id', '>', lastLetter).orderBy('id').execute()
  lastLetter = rows.at(-1)?.id ?? lastLetter
  for (const { template, data } of rows) {
    for (const language of ['en', 'pt-BR'] as const) {
      t.notMatch(compose(language, template as 'keyUpgrade', data).text, /[{}]|vendorPublicKey/)
    }
  }
  return rows.map(({ template, data }) => `${data.alias} ${template}`)
}

async function post(path: string, body: object): Promise<unknown> {
  const headers = { 'content-type': 'application/json' }
  return (
    await fetch(`${hands.server.url}/${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
  ).json()
}

/** Who signed a file, and how many successions it has. */
function signed(text: string) {
  const { keyId, successions = [] } = JSON.parse(text) as KeyFile
  return [keyId, successions.length]
}

const current = await activated('current', true)
const older = await activated('older', false)
const asleep = await activated('asleep', true)
const order = {
  format: 1,
  customer: { id: 'H', name: 'Hard' },
  utcOffsetMinutes: -180,
  products: [{ id: 10, quantity: 5 }],
}
for (const installationId of ['silent', 'validating'])
  await desk.do('issueOrder', {
    order: { ...order, customer: { id: installationId, name: `h-${installationId}` }, installationId },
  })
const validate = (nonce: string) =>
  post('validate', { installationId: 'validating', serial: 1, cluster: 'erp', nonce })
const renew = async (installation: string) => signed((await desk.do('renew', { installation })).text)
await validate('0'.repeat(32))

await t.test(
  'each cluster gets the newest key that it can accept, and only the others get a letter',
  async (t) => {
    t.strictSame([await listed(), await newLetters()], [[], []])
    t.throws(() => signWith(a, b), { code: 'USAGE' })
    signWith(b, a)
    t.strictSame(await listed(), [
      'older upgrade',
      'silent unknown',
      'validating upgrade',
      'asleep none',
      'current none',
    ])
    const backup = { ...current.ledger }
    t.strictSame([await renewed(current), await renewed(older)], [b.keyId, a.keyId])
    t.strictSame(await listed(), ['older upgrade', 'silent unknown', 'validating upgrade', 'asleep none'])
    t.strictSame(await newLetters(), ['older keyUpgrade'])
    t.strictSame(await newLetters(), [])
    t.strictSame(
      (await ana.ask('keyNotices', {})).notices.map(({ alias }) => alias),
      ['older', 'asleep'],
    )
    const { text } = await ana.ask('authorization', { installation: current.installation })
    t.ok(
      verifyKey(JSON.parse(text) as KeyFile, a.publicKeyPem, backup.followed).ok,
      'also for a restored cluster',
    )
    t.strictSame(signed((await ana.ask('authorization', { installation: older.installation })).text), [
      a.keyId,
      0,
    ])
  },
)

await t.test('an emergency key suits the cluster, and programs of each age', async (t) => {
  const { text, plain = [] } = await ana.do('emergency', {
    installation: current.installation,
    reason: 'storm',
  })
  t.strictSame([text, ...plain.map((each) => each.text)].map(signed), [
    [b.keyId, 1],
    [b.keyId, 0],
    [a.keyId, 0],
  ])
  t.equal(formatKeyFile((await current.emergency('storm')).key!), text)
  t.equal((await older.emergency('storm')).key?.keyId, a.keyId)
})

await t.test(
  'a cluster with a hardlock shows by its validation that it can follow, or people say it',
  async (t) => {
    t.strictSame(
      [await renew('silent'), await renew('validating')],
      [
        [a.keyId, 0],
        [a.keyId, 0],
      ],
    )
    t.strictSame(signed(JSON.stringify(await validate('0'.repeat(32)))), [a.keyId, 0])
    const answer = await validate(followerNonce('0'.repeat(32)))
    t.strictSame(
      [signed(JSON.stringify(answer)), verifyValidation(answer, a.publicKeyPem).ok],
      [[b.keyId, 1], true],
    )
    t.strictSame(await renew('validating'), [b.keyId, 1])
    const { db } = service.store
    await hands.person('tec@silent.example')
    await db
      .insertInto('members')
      .values({ email: 'tec@silent.example', customer: 'silent', role: 'technical' })
      .execute()
    hands.nowMs += 60_000
    const owner = await hands.person('tec@silent.example')
    await db.updateTable('installations').set({ keyNotice: '' }).where('id', '=', 'silent').execute()
    t.strictSame(await newLetters(), ['silent keyDeclare'])
    await t.rejects(ana.do('declareUpgrade', { installation: 'silent', isUpgraded: true }), {
      code: 'unknown',
    })
    await t.rejects(ana.do('declareUpgrade', { installation: older.installation, isUpgraded: true }), {
      code: 'wrongState',
    })
    await owner.do('declareUpgrade', { installation: 'silent', isUpgraded: true })
    t.strictSame(await renew('silent'), [b.keyId, 1])
    await owner.do('declareUpgrade', { installation: 'silent', isUpgraded: false })
    t.strictSame(await renew('silent'), [a.keyId, 0], 'a wrong word can be taken back')
  },
)

await t.test(
  'without the earlier keys, a cluster follows after its upgrade, also by a typed code',
  async (t) => {
    signWith(c)
    t.strictSame(await listed(), [
      'older upgrade cutOff',
      'silent upgrade cutOff',
      'asleep none',
      'current none',
      'validating none',
    ])
    t.strictSame(await newLetters(), ['older keyCutOff', 'silent keyCutOff'])
    const [notice] = (await ana.ask('keyNotices', {})).notices
    t.strictSame(notice!.pem, c.publicKeyPem + a.publicKeyPem)
    await t.rejects(older.refresh(), { code: 'otherKey' })
    t.strictSame([await renewed(asleep), await renewed(current)], [c.keyId, c.keyId])
    Object.assign(older, { follows: true, namesKeys: false })
    const request = older.refreshRequest()
    const { text } = await ana.do('offlineRequest', {
      installation: older.installation,
      code: requestCodeOf(request),
    })
    t.equal(older.take(request, text).key?.keyId, c.keyId)
    t.strictSame(await post(SUCCESSIONS_PATH, {}), signingKeyOf(c.privateKeyPem).successions)
  },
)

await t.test('a key without a succession must be configured', async (t) => {
  signWith(generateKeyPair(), c)
  t.equal(await renewed(current), c.keyId)
  t.ok((await listed()).includes('current configure'))
  t.ok((await newLetters()).includes('current keyConfigure'))
})
