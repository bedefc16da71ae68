import t from 'tap'
import {
  type ActivateRequest,
  type ActivationAnswer,
  type ActivationRequest,
  activationCauses,
  checkInstallationId,
  checkOneTimeCode,
  formatMessage,
  isInstallationId,
  newInstallationId,
  newOneTimeCode,
  nonceHashOf,
  parseRequest,
  publicKeyOfPem,
  type RefreshRequest,
  readAnswerTo,
  refusalText,
  signAnswer,
  signRequest,
  verifyRequest,
} from '../../src/activation/index.ts'
import { generateKeyPair, keyPairOfSeed, signKey } from '../../src/index.ts'
import { license } from '../kit.ts'

const vendor = generateKeyPair()
const cluster = keyPairOfSeed(Buffer.alloc(32, 7))
const installationId = newInstallationId(Buffer.from('an installation'))
const sentAt = '2026-03-01T12:00:00.000Z'
const common = {
  format: 1,
  installationId,
  clusterUuid: '7f4df3f2-6d53-4a0b-8f6e-0d4b8f1f2a11',
  nonce: '0123456789ABCDEF',
  sentAt,
} as const
const sender = { cluster: 'erp', members: [{ name: 'n1', host: 'erp-1', port: 5555 }], version: '0.1.0' }

const activate: ActivateRequest = {
  ...common,
  ...sender,
  kind: 'activate',
  code: newOneTimeCode(Buffer.from('1234567')),
  publicKey: publicKeyOfPem(cluster.publicKeyPem),
  replaces: { installationId: 'acme-main', serial: 12 },
}
const refresh: RefreshRequest = {
  ...common,
  ...sender,
  kind: 'refresh',
  serial: 3,
  counter: 1,
  lastNonceHash: nonceHashOf('before'),
  usage: [
    {
      day: '2026-02-28',
      product: 4000,
      unitMs: 1,
      checkouts: 2,
      peak: 1,
      denied: 1,
      causes: { exhausted: 1 },
    },
  ],
}
const requests: readonly ActivationRequest[] = [
  activate,
  refresh,
  { ...common, kind: 'emergency', lastNonceHash: '0'.repeat(64), reason: 'Sunday, and the contract ended' },
  { ...common, kind: 'release', lastNonceHash: '0'.repeat(64) },
]

await t.test('an id and a code are read as people type them', async (t) => {
  t.match(installationId, /^TR-([0-9A-HJKMNP-TV-Z]{4}-){3}[0-9A-HJKMNP-TV-Z]{4}$/)
  t.equal(isInstallationId(installationId), true)
  t.equal(isInstallationId('acme-main'), false)
  const spoken = installationId.toLowerCase().replaceAll('-', ' ').replaceAll('0', 'o').replaceAll('1', 'l')
  t.equal(checkInstallationId(spoken, 'id'), installationId)
  t.equal(checkInstallationId(installationId.replaceAll('-', '').slice(2), 'id'), installationId)
  t.equal(checkOneTimeCode(activate.code.toLowerCase(), 'code'), activate.code)
})

await t.test(
  'every single wrong character, and two in each other’s place, are found before any call',
  async (t) => {
    const plain = installationId.replaceAll('-', '').slice(2)
    let tried = 0
    for (let at = 0; at < plain.length; at += 1) {
      for (const digit of '0123456789ABCDEFGHJKMNPQRSTVWXYZ') {
        if (digit === plain[at]) continue
        const wrong = plain.slice(0, at) + digit + plain.slice(at + 1)
        if (isInstallationIdTyped(wrong)) t.fail(`${wrong} for ${plain}`)
        tried += 1
      }
      const [a, b] = plain.slice(at, at + 2)
      if (b === undefined || a === b) continue
      const turned = plain.slice(0, at) + b + a + plain.slice(at + 2)
      if (isInstallationIdTyped(turned)) t.fail(`${turned} for ${plain}`)
    }
    t.equal(tried, 16 * 31)
    for (const text of ['', 'TR-', 'acme-main', `${installationId}0`, 7]) {
      t.throws(() => checkInstallationId(text, 'id'), { message: /^id is .*expected TR- and 16 letters/ })
    }
    t.throws(() => checkOneTimeCode('4H7K-M2Q', 'code'), { message: /^code is/ })
  },
)

function isInstallationIdTyped(text: string): boolean {
  try {
    checkInstallationId(text, 'id')
    return true
  } catch {
    return false
  }
}

await t.test('a signed request is read as JSON and as a file, and with nothing changed', async (t) => {
  for (const body of requests) {
    const signed = signRequest(body, cluster.privateKeyPem)
    for (const text of [JSON.stringify(signed), formatMessage(signed)]) {
      const read = parseRequest(text)
      if (!read.ok) return t.fail(JSON.stringify(read))
      t.same(read.request.body, body)
      t.match(verifyRequest(read.request, activate.publicKey), { ok: true })
      const changed = { ...read.request, body: { ...read.request.body, nonce: 'FEDCBA9876543210' } }
      t.match(verifyRequest(changed, activate.publicKey), { ok: false, cause: 'damaged' })
      t.match(verifyRequest(read.request, publicKeyOfPem(vendor.publicKeyPem)), {
        ok: false,
        cause: 'otherKey',
      })
    }
  }
})

await t.test('a request that breaks a rule names the field', async (t) => {
  const signed = signRequest(refresh, cluster.privateKeyPem)
  const cases: readonly [object, string][] = [
    [{ kind: 'license' }, 'body.kind'],
    [{ installationId: 'acme-main' }, 'body.installationId'],
    [{ clusterUuid: 'one' }, 'body.clusterUuid'],
    [{ counter: 0 }, 'body.counter'],
    [{ lastNonceHash: '' }, 'body.lastNonceHash'],
    [{ user: 'ana' }, 'body.user'],
    [{ members: [{ name: 'n1', host: 'erp-1', port: 0 }] }, 'body.members[0].port'],
  ]
  for (const [change, field] of cases) {
    const text = JSON.stringify({ ...signed, body: { ...refresh, ...change } })
    t.match(parseRequest(text), { ok: false, cause: 'invalid', detail: { field } })
  }
  for (const text of ['', '{"body"', 'null', '[]']) t.equal(parseRequest(text).ok, false, text)
})

await t.test('an answer counts for exactly one request', async (t) => {
  const key = signKey({ ...license, installationId }, vendor.privateKeyPem)
  const answer: ActivationAnswer = {
    format: 1,
    kind: 'answer',
    to: 'refresh',
    installationId,
    nonce: refresh.nonce,
    answeredAt: sentAt,
    key,
  }
  const signed = signAnswer(answer, vendor.privateKeyPem)
  const text = JSON.stringify(signed)
  t.same(readAnswerTo(refresh, text, vendor.publicKeyPem), { ok: true, answer })
  t.same(readAnswerTo(refresh, formatMessage(signed), vendor.publicKeyPem), { ok: true, answer })
  t.match(readAnswerTo({ ...refresh, nonce: 'FEDCBA9876543210' }, text, vendor.publicKeyPem), {
    ok: false,
    cause: 'otherRequest',
    detail: { field: 'body.nonce' },
  })
  t.match(readAnswerTo(activate, text, vendor.publicKeyPem), { ok: false, cause: 'otherRequest' })
  t.match(readAnswerTo(refresh, text, cluster.publicKeyPem), { ok: false, cause: 'otherKey' })
  t.match(readAnswerTo(refresh, '<html>', vendor.publicKeyPem), { ok: false, cause: 'damaged' })
  const { key: _, ...without } = answer
  t.throws(() => signAnswer({ ...without, to: 'activate' }, vendor.privateKeyPem), {
    message: /body\.key is absent/,
  })
  t.throws(() => signAnswer({ ...answer, refusal: { cause: 'ended' } }, vendor.privateKeyPem), {
    message: /body\.key is/,
  })
})

await t.test('every refusal has a text in both languages, with its fields', async (t) => {
  const fields = { cluster: 'erp', other: 'test', since: '2026-03-01', next: '2026-04-02', reason: 'unpaid' }
  for (const cause of activationCauses) {
    const texts = (['en', 'pt-BR'] as const).map((language) => refusalText({ cause, ...fields }, language))
    t.not(texts[0], texts[1], cause)
    for (const text of texts) t.notMatch(text, /[{}?]/, cause)
  }
})
