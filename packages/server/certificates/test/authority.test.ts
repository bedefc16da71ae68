import { createPrivateKey, X509Certificate } from 'node:crypto'
import t from 'tap'
import { Authority, makeAuthority } from '../src/authority.ts'

const DAY_MS = 86_400_000
const nowMs = Date.UTC(2026, 0, 10)
const root = await makeAuthority('erp', { nowMs, days: 3_650 })
const other = await makeAuthority('erp', { nowMs, days: 3_650 })
const authority = await Authority.open(root)
const member = await authority.issue(
  { kind: 'member', id: 1, name: 'n1', hosts: ['erp1.example'] },
  { nowMs, days: 30 },
)

await t.test('a member gets a certificate for its hosts, signed by this authority alone', async (t) => {
  const issued = new X509Certificate(member.cert)
  t.equal(issued.verify(new X509Certificate(root.cert).publicKey), true)
  t.equal(issued.verify(new X509Certificate(other.cert).publicKey), false)
  t.equal(issued.checkPrivateKey(createPrivateKey(member.key)), true)
  t.equal(issued.checkHost('erp1.example'), 'erp1.example')
  t.equal(issued.checkHost('erp2.example'), undefined)
  t.equal(issued.ca, false)
  t.equal(Date.parse(issued.validTo), nowMs + 30 * DAY_MS)
})

await t.test('the authority can sign only for TLS servers and clients', async (t) => {
  t.strictSame(new X509Certificate(root.cert).keyUsage, ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'])
})

await t.test('a renewed certificate keeps its key and names, and ends later', async (t) => {
  const later = { nowMs: nowMs + 20 * DAY_MS, days: 30 }
  const renewed = new X509Certificate(await authority.renew(member.cert, 'n1.crt', later))
  t.equal(renewed.checkPrivateKey(createPrivateKey(member.key)), true)
  t.equal(renewed.subjectAltName, new X509Certificate(member.cert).subjectAltName)
  t.equal(Date.parse(renewed.validTo), nowMs + 50 * DAY_MS)
})

await t.test('an authority signs only with its own key, and a member is no authority', async (t) => {
  const mixed = await Authority.open({ cert: root.cert, key: other.key })
  await t.rejects(mixed.issue({ kind: 'client', name: 'app' }, { nowMs, days: 30 }), {
    code: 'CERT_UNUSABLE',
  })
  await t.rejects(Authority.open(member), { code: 'CERT_UNUSABLE' })
})
