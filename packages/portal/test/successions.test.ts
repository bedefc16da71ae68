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
import { SUCCESSIONS_PATH } from '@tranca/license-key/internal'
import { signingKeyOf, successorPem } from '@tranca/vendor/internal'
import { Signing } from '@tranca/vendor/signing'
import t from 'tap'
import { compose } from '../src/mail/texts.ts'
import { warnOfVendorKey } from '../src/rounds/key-notices.ts'
import { sendMails } from '../src/rounds/mails.ts'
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

async function activated(alias: string): Promise<TestCluster> {
  const { id, code } = await ana.do('createInstallation', { contract: 'acme-1', alias, type: 'production' })
  const cluster = Object.assign(new TestCluster(hands, alias, id), {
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
      t.notMatch(compose(language, template as 'keyConfigure', data).text, /[{}]|vendorPublicKey/)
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

const current = await activated('current')
const carried = await activated('carried')
const asleep = await activated('asleep')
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
const validate = () =>
  post('validate', { installationId: 'validating', serial: 1, cluster: 'erp', nonce: '0'.repeat(32) })
const renew = async (installation: string) => signed((await desk.do('renew', { installation })).text)
await validate()

await t.test('each cluster follows a succession, and nobody gets a letter', async (t) => {
  t.strictSame([await listed(), await newLetters()], [[], []])
  t.throws(() => signWith(a, b), { code: 'USAGE' })
  signWith(b, a)
  t.strictSame(await listed(), [
    'asleep none',
    'carried none',
    'current none',
    'silent none',
    'validating none',
  ])
  const backup = { ...current.ledger }
  t.equal(await renewed(current), b.keyId)
  t.strictSame(await listed(), ['asleep none', 'carried none', 'silent none', 'validating none'])
  t.strictSame(await newLetters(), [])
  const { text } = await ana.ask('authorization', { installation: current.installation })
  t.ok(
    verifyKey(JSON.parse(text) as KeyFile, a.publicKeyPem, backup.followed).ok,
    'also for a restored cluster',
  )
})

await t.test('an emergency key has the successions', async (t) => {
  const { text } = await ana.do('emergency', { installation: current.installation, reason: 'storm' })
  t.strictSame(signed(text), [b.keyId, 1])
  t.equal(formatKeyFile((await current.emergency('storm')).key!), text)
})

await t.test(
  'a cluster with a hardlock gets the successions with its validation or its key file',
  async (t) => {
    const answer = await validate()
    t.strictSame(
      [signed(JSON.stringify(answer)), verifyValidation(answer, a.publicKeyPem).ok],
      [[b.keyId, 1], true],
    )
    t.strictSame(await renew('validating'), [b.keyId, 1])
    t.strictSame(await renew('silent'), [b.keyId, 1])
  },
)

/** The key that signs the answer to a code that a person has typed. */
async function renewedByCode(cluster: TestCluster): Promise<string> {
  const request = cluster.refreshRequest()
  const { text } = await ana.do('offlineRequest', {
    installation: cluster.installation,
    code: requestCodeOf(request),
  })
  return cluster.take(request, text).key!.keyId
}

await t.test('without the earlier keys, a cluster follows too, also by a typed code', async (t) => {
  signWith(c)
  t.strictSame(await listed(), [
    'asleep none',
    'carried none',
    'current none',
    'silent none',
    'validating none',
  ])
  t.strictSame(
    [await renewed(asleep), await renewed(current), await renewedByCode(carried)],
    [c.keyId, c.keyId, c.keyId],
  )
  t.strictSame(await newLetters(), [])
  t.strictSame(await post(SUCCESSIONS_PATH, {}), signingKeyOf(c.privateKeyPem).successions)
})

await t.test('a key without a succession must be configured', async (t) => {
  const other = generateKeyPair()
  const about = (lines: readonly string[]) => lines.filter((line) => line.startsWith('current '))
  signWith(other, c)
  t.strictSame([await renewed(current), await renewedByCode(carried)], [c.keyId, c.keyId])
  t.strictSame(
    [about(await listed()), about(await newLetters())],
    [['current configure'], ['current keyConfigure']],
  )
  t.strictSame(await newLetters(), [], 'one letter is enough')

  signWith(other)
  t.strictSame(
    [about(await listed()), about(await newLetters())],
    [['current configure cutOff'], ['current keyCutOff']],
  )
  const { notices } = await ana.ask('keyNotices', {})
  t.strictSame(notices.find(({ alias }) => alias === 'current')!.pem, other.publicKeyPem + c.publicKeyPem)
  await t.rejects(current.refresh(), { code: 'otherKey' })
})

await t.test('a waiting letter of an unknown kind does not hold up the others', async (t) => {
  const { db } = service.store
  const waiting = () =>
    db.selectFrom('mails').select(['id', 'error']).where('state', '=', 'waiting').orderBy('id').execute()
  const [first, ...others] = await waiting()
  t.ok(others.length > 0)
  await db.updateTable('mails').set({ template: 'keyUpgrade' }).where('id', '=', first!.id).execute()
  await sendMails(service, { transport: { sendMail: async () => ({}) } as never, from: 'a@vendor.example' })
  t.strictSame(await waiting(), [
    { id: first!.id, error: 'this version sends no letter of the kind keyUpgrade' },
  ])
})
