// Needs: time
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer, type TLSSocket } from 'node:tls'
import t from 'tap'
import {
  Authority,
  type CertifiedKey,
  hostsOutside,
  makeAuthority,
  permittedBy,
  scopeAfter,
  widenAuthority,
} from '../src/authority.ts'
import { hostsIn } from '../src/trust.ts'
import { forge } from './forge.ts'

const validity = { nowMs: Date.now(), days: 30 }
const memberAt = (...hosts: string[]) => ({ kind: 'member', id: 1, name: 'n1.erp', hosts }) as const
const words = (text: string) => text.split(' ').filter(Boolean)

/** What OpenSSL says at each end of a connection. */
async function handshake(ca: string, member: CertifiedKey, client?: CertifiedKey) {
  const lenient = { ca, rejectUnauthorized: false }
  const server = createServer({ ...lenient, ...member, requestCert: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const accepted = once(server, 'secureConnection')
  const near = connect({
    ...lenient,
    ...client,
    host: '127.0.0.1',
    port,
    checkServerIdentity: () => undefined,
  })
  const [[far]] = (await Promise.all([accepted, once(near, 'secureConnect')])) as [[TLSSocket], unknown]
  const verdict = { member: near.authorized, client: far.authorized }
  for (const socket of [near, far]) socket.destroy()
  server.close()
  return verdict
}

// Cluster, hosts, --permit; what a later member may be called; what it may not.
const scopes = [
  ['erp', '10.0.0.1', '', '10.200.3.4 127.0.0.2 ::1 erp', '11.0.0.1 192.168.0.1 fd00::1 ::ffff:10.0.0.1'],
  ['erp', '172.20.1.1 192.168.5.5', '', '172.31.0.1 192.168.0.1', '172.32.0.1 10.0.0.1 169.254.169.254'],
  ['erp', '203.0.113.7 2001:db8::7', '', '2001:DB8:0::7', '203.0.113.8 2001:db8::8'],
  ['erp', 'fd12:3456:789a:1::1 fe80::1%eth0', '', 'fd12:3456:789a:2::9', 'fd12:3456:789b::1 fe80::2'],
  ['erp', 'N1.Erp.Acme.com.br.', '', 'lb.erp.acme.com.br', 'www.acme.com.br xerp.acme.com.br 10.0.0.1'],
  ['erp', 'acme.com.br acme.com', '', 'www.acme.com', 'bank.com.br bank.com'],
  [
    'erp',
    'a.elb.us-east-1.amazonaws.com a.duckdns.org',
    '',
    '',
    'b.elb.us-east-1.amazonaws.com b.duckdns.org',
  ],
  ['erp', 'n1.corp erp08 db_1', '', 'lb.corp erp09 erp10 db_2', 'erp99 other'],
  ['com', '10.0.0.1 app', '', 'com app', 'bank.com bank.app'],
  ['com', 'n1.acme.com', '', 'n2.acme.com', 'bank.com com'],
  ['com.br', '10.0.0.1', '', 'com.br', 'bank.com.br'],
  ['erp..x_', '10.0.0.1', '', '', 'x_'],
  [
    'erp',
    '10.0.0.1',
    '203.0.113.77/26 *.dr.acme.com net',
    '203.0.113.64 a.dr.acme.com',
    '203.0.113.63 a.acme.com a.net',
  ],
  ['erp', '10.0.0.1', '0.0.0.0/0 ::/0', '203.0.113.1 2001:db8::1', ''],
] as const

for (const [cluster, hosts, permit, inside, outside] of scopes) {
  await t.test(`the authority of ${cluster} at ${hosts} ${permit} agrees with OpenSSL`, async (t) => {
    const root = await makeAuthority(cluster, validity, { hosts: words(hosts), permit: words(permit) })
    const authority = await Authority.open(root)
    const member = await authority.issue(memberAt(...words(`${hosts} ${inside}`)), validity)
    const client = await authority.issue({ kind: 'client', name: 'maria.silva' }, validity)
    t.strictSame(await handshake(root.cert, member, client), { member: true, client: true })
    for (const host of words(`${outside} www.bank.example`)) {
      t.strictSame(hostsOutside(root.cert, [host]), [host])
      if (host !== cluster)
        await t.rejects(authority.issue(memberAt(host), validity), { code: 'HOST_NOT_PERMITTED' })
      t.equal((await handshake(root.cert, await forge(root, [host]))).member, false, host)
    }
    const next = await makeAuthority(cluster, validity, scopeAfter(root.cert, { hosts: [] }))
    const sorted = (pem: string) => Object.values(permittedBy(pem)!).map((list) => [...list].sort())
    t.strictSame(sorted(next.cert), sorted(root.cert), 'its successor permits the same')
  })
}

await t.test('a site in the common name alone is refused, too', async (t) => {
  const root = await makeAuthority('erp', validity, { hosts: ['n1.acme.com'] })
  t.equal((await handshake(root.cert, await forge(root, [], 'n2.acme.com'))).member, true)
  t.equal((await handshake(root.cert, await forge(root, [], 'www.bank.example'))).member, false)
})

await t.test(
  'certificates of an authority without constraints are renewed only for permitted hosts',
  async (t) => {
    const old = await Authority.open(await makeAuthority('erp', validity))
    const root = await makeAuthority('erp', validity, { hosts: ['10.0.0.1'] })
    const authority = await Authority.open(root)
    const near = await old.issue(memberAt('10.0.0.1'), validity)
    const far = await old.issue(memberAt('10.0.0.1', 'erp.acme.com'), validity)
    const client = await old.issue({ kind: 'client', name: 'app.acme.com' }, validity)
    const member = await authority.rekey(near.cert, 'n1.crt', validity)
    const renewed = { ...client, cert: await authority.renew(client.cert, 'app.crt', validity) }
    t.strictSame(await handshake(root.cert, member, renewed), { member: true, client: true })
    t.strictSame(hostsIn(new X509Certificate(member.cert)), hostsIn(new X509Certificate(near.cert)))
    await t.rejects(authority.renew(far.cert, 'n1.crt', validity), {
      code: 'HOST_NOT_PERMITTED',
      detail: { hosts: 'erp.acme.com' },
    })
  },
)

await t.test('a widened authority accepts the clients that it had', async (t) => {
  const root = await makeAuthority('erp', validity, { hosts: ['10.0.0.1'] })
  const client = await (await Authority.open(root)).issue({ kind: 'client', name: 'app' }, validity)
  t.equal(await widenAuthority(root, ['10.9.0.1']), root)
  const wide = await widenAuthority(root, ['192.168.0.1'])
  const member = await (await Authority.open(wide)).issue(memberAt('192.168.0.1', '10.0.0.1'), validity)
  t.strictSame(await handshake(wide.cert, member, client), { member: true, client: true })
  t.strictSame(hostsOutside(wide.cert, ['www.bank.example']), ['www.bank.example'])
})

await t.test('what is no host or network is refused', async (t) => {
  for (const entry of ['10.0.0.0/33', '10.0.0', 'a b', 'acme.com/8', '', 'https://acme.com', '*', 'com'])
    await t.rejects(makeAuthority('erp', validity, { hosts: ['n1.acme.com'], permit: [entry] }), {
      code: 'CERT_UNUSABLE',
    })
})
