import { createHash } from 'node:crypto'
import { resolve } from 'node:path'
import { type Behalf, decodeRequest, encodeRequest, operationList, roles, Writer } from '@tranca/protocol'
import { ownershipOfEvent } from '@tranca/protocol/internal'
import t from 'tap'
import { type Identity, identityOf } from '../src/environment/identity.ts'
import { parseConfig } from '../src/index.ts'
import { Access } from '../src/security/access.ts'
import { forbiddenIn } from '../src/security/forbidden.ts'
import { Restriction, Rights } from '../src/security/rights.ts'
import { missingRole } from '../src/security/roles.ts'
import { bindSessionKey } from '../src/security/session-key.ts'

const base = {
  cluster: 'erp',
  id: 1,
  data: 'data',
  members: [{ id: 1, name: 'n1', peer: '127.0.0.1:5655', client: '127.0.0.1:5555' }],
}
type Operation = Parameters<typeof forbiddenIn>[0]
const caller = { session: 1, namespace: 'own' }
const tls = { ca: 'ca.crt', cert: 'n1.crt', key: 'n1.key' }

function placed(files: Readonly<Record<string, string>>) {
  return Object.fromEntries(
    Object.entries(files).map(([name, file]) => [name, resolve('/etc/tranca', file)] as const),
  )
}

function configOf(more: object) {
  return parseConfig(JSON.stringify({ ...base, ...more }), '/etc/tranca/n1.yml')
}

function complaint(more: object): string {
  try {
    configOf(more)
    return ''
  } catch (error) {
    return (error as Error).message
  }
}

const hashOf = (token: string) => createHash('sha256').update(token).digest('hex')
const client = (role: 'monitor' | 'client' | 'admin', name: string, more: object = {}): Identity => {
  return { kind: 'client', cluster: 'erp', role, name, serial: '1', ...more }
}

function principalOf(
  access: Access,
  identity: Identity | undefined,
  token: string | undefined,
  behalf?: Behalf,
) {
  const found = access.judge({ identity, token, behalf })
  return typeof found === 'string' ? undefined : { name: found.name, role: found.role }
}

t.test('a certificate names one member or client, in one form only', async (t) => {
  const named = (subjectAltName: string | undefined) =>
    identityOf({ subjectAltName, serialNumber: '00AB:cd' })
  t.same(named('DNS:n1, IP Address:10.0.0.1, URI:tranca://erp/member/12'), {
    kind: 'member',
    cluster: 'erp',
    id: 12,
    serial: 'abcd',
  })
  t.match(named('URI:tranca://erp/admin/maria'), { kind: 'client', role: 'admin', name: 'maria' })
  for (const bad of [
    undefined,
    '',
    'DNS:tranca://erp/member/1',
    'URI:tranca://erp/member/0',
    'URI:tranca://erp/member/01',
    'URI:tranca://erp/member/n1',
    'URI:tranca://erp/root/maria',
    'URI:tranca://erp/authority/erp',
    'URI:tranca://erp/admin/maria/more',
    'URI:tranca://erp/admin/',
    'URI:tranca://erp/admin/ma ria',
    'URI:https://tranca://erp/admin/maria',
    'URI:tranca://erp/member/1, URI:tranca://erp/admin/maria',
    // A name that contains what looks like another one.
    'DNS:"x, URI:tranca://erp/admin/maria, y"',
  ]) {
    t.equal(named(bad), undefined, String(bad))
  }
})

t.test('rights by namespace: which request of which role reaches what', async (t) => {
  const rights = [
    { client: 'test-*', namespaces: ['homologation', 'dev-*'] },
    { client: 'all', namespaces: ['*'] },
    { client: '*', namespaces: ['production'] },
  ]
  const access = new Access(configOf({ access: { rights } }))
  const open = new Access(configOf({}))
  for (const role of roles) {
    const isAdmin = role === 'admin'
    for (const [name, namespace, expected] of [
      ['test-1', 'homologation', true],
      ['test-1', 'dev-7', true],
      ['test-1', 'production', false],
      ['test-1', 'homologation2', false],
      ['test-1', '', false],
      ['all', 'production', true],
      ['all', '', true],
      ['erp', 'production', true],
      ['erp', 'homologation', false],
    ] as const) {
      t.equal(
        access.rights.restrictionOf({ role, name })?.mayUse(namespace) ?? true,
        isAdmin || expected,
        `${role} ${name} ${namespace}`,
      )
      t.equal(open.rights.restrictionOf({ role, name }), undefined, 'without entries nobody is limited')
    }
  }

  const nothing = new Restriction({ namespaces: [] })
  const ledger = {
    sessions: { namespaceOf: (session: number) => `of ${session}` },
    licenses: { namespacesOfLicense: () => [] },
  }
  const lists: string[] = []
  for (const { example, name: op, kind, scope } of operationList) {
    const forbidden = forbiddenIn({ ...(example as object), op } as Operation, nothing, caller, ledger)
    const { namespace, session } = example as { namespace?: string; session?: number }
    if (scope === 'public') t.equal(forbidden, undefined, op)
    else if (scope === 'cluster') t.strictSame(forbidden, { namespace: '', allowed: [] }, op)
    else if (namespace) t.strictSame(forbidden, { namespace, allowed: [] }, op)
    else if (session) t.strictSame(forbidden, { namespace: `of ${session}`, isHidden: true }, op)
    else if (kind === 'command') t.strictSame(forbidden, { namespace: 'own', allowed: [] }, op)
    else if (forbidden === undefined) lists.push(op)
  }
  // These name no namespace, so the ledger or the rule for answers must keep them to the caller's own.
  t.strictSame(lists.sort(), [
    'history.list',
    'license.borrowToken',
    'license.borrowed',
    'license.denials',
    'license.explain',
    'license.grants',
    'license.metrics',
    'license.named',
    'namespace.list',
    'session.list',
    'site.check',
    'site.list',
  ])

  t.match(complaint({ access: { rights: [{ client: 'a*b', namespaces: ['x'] }] } }), /rights.*client/)
  t.match(complaint({ access: { rights: [{ client: 'a', namespaces: [] }] } }), /rights.*namespaces/)
})

t.test('rights by name: every name in a request counts, also inside of another one', async (t) => {
  const names = { lock: ['SC5*', 'month-end'], sequence: ['SF2.*'], code: ['none'], semaphore: ['jobs'] }
  const rights = new Rights([
    { client: 'sales', namespaces: ['*'], names },
    { client: 'numbers', namespaces: ['*'], names: { sequence: ['SF2.*'] } },
    { client: '*', namespaces: ['*'] },
  ])
  const forbiddenName = (who: Behalf, operation: Operation) => {
    const restriction = rights.restrictionOf(who)
    return (restriction && (forbiddenIn(operation, restriction, caller, undefined) as { name: string }))?.name
  }
  const sales = { name: 'sales', role: 'client' } as const
  // Nothing in the examples is allowed: whatever reaches a name is refused, by every role but the administrator.
  const free: string[] = []
  for (const { example, name: op } of operationList) {
    const operation = { prefix: '', ...(example as object), op } as unknown as Operation
    for (const role of roles) {
      const isFree = forbiddenName({ name: 'sales', role }, operation) === undefined
      if (role === 'admin') t.ok(isFree, op)
      else if (isFree && role === 'client') free.push(op)
      t.equal(forbiddenName({ name: 'other', role }, operation), undefined, op)
    }
  }
  const named = free.filter((op) => /^(lock|code|semaphore|sequence|bundle)\b/.test(op))
  t.same(named, [], 'a new operation has its names where the others have them')

  const cases: [object, string | undefined][] = [
    [{ op: 'lock.acquire', locks: [{ name: 'SC5000001' }, { name: 'month-end' }] }, undefined],
    [{ op: 'lock.acquire', locks: [{ name: 'SC5000001' }, { name: 'month-ends' }] }, 'month-ends'],
    [{ op: 'lock.release', names: ['SC5', 'SC6'] }, 'SC6'],
    [{ op: 'lock.list', prefix: 'SC51' }, undefined],
    [{ op: 'lock.list', prefix: '' }, ''],
    [{ op: 'lock.list', prefix: 'month-end' }, 'month-end'],
    [{ op: 'sequence.next', name: 'SF2.nf' }, undefined],
    [{ op: 'bundle', parts: [{ op: 'license.checkout' }, { op: 'sequence.next', name: 'SA1' }] }, 'SA1'],
  ]
  for (const [operation, expected] of cases)
    t.equal(forbiddenName(sales, operation as Operation), expected, JSON.stringify(operation))
  const numbers = { name: 'numbers', role: 'client' } as const
  t.equal(forbiddenName(numbers, { op: 'lock.acquire', locks: [{ name: 'x' }] } as never), undefined)

  for (const [kind, name, value, expected] of [
    ['lock.granted', 'SC5000001', '', true],
    ['lock.granted', 'SC6', '', false],
    ['holding.taken', 'SC6', 'lock', false],
    ['holding.taken', 'jobs', 'semaphore', true],
    ['license.granted', 'SC6', '', true],
  ] as const) {
    t.equal(
      rights.restrictionOf(sales)!.maySee(ownershipOfEvent({ kind, name, value })),
      expected,
      `${kind} ${name}`,
    )
  }
  const misspelled = { client: 'a', namespaces: ['*'], names: { locks: ['x'] } }
  t.match(complaint({ access: { rights: [misspelled as never] } }), /rights.*names/)
})

t.test('every operation has a least role, and each role may do what those before it may', async (t) => {
  for (const { name, kind } of operationList) {
    const allowed = roles.filter((role) => missingRole(role, name) === undefined)
    t.same(allowed, roles.slice(roles.length - allowed.length), `${name}: ${allowed}`)
    t.ok(allowed.includes('admin'), `${name}: an administrator may do it`)
    // Hashes of passwords and tokens are for administrators.
    if (kind === 'read' && name !== 'user.password' && name !== 'credential.list')
      t.ok(allowed.includes('monitor'), `${name}: changes nothing, so a monitor may read it`)
    if (kind === 'command') t.notOk(allowed.includes('monitor'), `${name}: a monitor changes nothing`)
  }
  for (const name of [
    'member.remove',
    'leader.transfer',
    'key.install',
    'license.rules',
    'sequence.set',
    'sequence.accept',
    'backup.read',
    'user.set',
    'user.password',
    'node.password',
  ] as const)
    t.equal(missingRole('client', name), 'admin', name)
})

t.test('without TLS and tokens nobody is asked; with either everybody is', async (t) => {
  t.same(principalOf(new Access(configOf({})), undefined, undefined), { role: 'admin', name: '' })
  const access = new Access(configOf({ tls }))
  t.equal(principalOf(access, undefined, undefined), undefined)
  t.equal(principalOf(access, undefined, 'tranca-anything'), undefined)
  t.same(principalOf(access, client('monitor', 'zabbix'), undefined), { role: 'monitor', name: 'zabbix' })
  t.equal(principalOf(access, client('admin', 'maria', { cluster: 'other' }), undefined), undefined)
  const member: Identity = { kind: 'member', cluster: 'erp', id: 1, serial: '1' }
  t.equal(principalOf(access, member, undefined), undefined, 'a member is no client')
})

t.test(
  'a token must be right, whatever the certificate says; two of one name are good at once',
  async (t) => {
    const tokens = [
      { name: 'erp', role: 'client', sha256: hashOf('tranca-old') },
      { name: 'erp', role: 'client', sha256: hashOf('tranca-new') },
      { name: 'zabbix', role: 'monitor', sha256: hashOf('tranca-z') },
    ]
    const access = new Access(configOf({ tls, access: { tokens } }))
    for (const token of ['tranca-old', 'tranca-new'])
      t.same(principalOf(access, undefined, token), { name: 'erp', role: 'client' })
    t.same(principalOf(access, client('admin', 'maria'), 'tranca-z'), { name: 'zabbix', role: 'monitor' })
    for (const wrong of ['', 'tranca-ol', 'tranca-old ', hashOf('tranca-old'), 'x'.repeat(4096)]) {
      t.equal(principalOf(access, client('admin', 'maria'), wrong), undefined, wrong.slice(0, 20))
    }
  },
)

t.test('a certificate that was revoked by its serial number is good for nothing', async (t) => {
  const access = new Access(configOf({ tls, access: { revoked: ['00:AB:CD'] } }))
  t.equal(principalOf(access, client('admin', 'maria', { serial: 'abcd' }), undefined), undefined)
  t.ok(principalOf(access, client('admin', 'maria', { serial: 'abce' }), undefined))
  const member = (id: number, serial: string): Identity => ({ kind: 'member', cluster: 'erp', id, serial })
  access.proveMember(member(2, '1'), 2)
  t.throws(() => access.proveMember(member(2, 'abcd'), 2), { code: 'PEER_UNPROVED' })
})

t.test('only its own certificate proves a member', async (t) => {
  const access = new Access(configOf({ tls }))
  const member = (id: number, cluster = 'erp'): Identity => ({ kind: 'member', cluster, id, serial: '1' })
  access.proveMember(member(3), 3)
  for (const stranger of [undefined, member(2), member(3, 'other'), client('admin', '3')]) {
    t.throws(() => access.proveMember(stranger, 3), {
      code: 'PEER_UNPROVED',
      message: /expected tranca:..erp.member.3/,
    })
  }
})

t.test(
  "a session's key is bound to the name of who opened it, in the bytes of the log as well",
  async (t) => {
    const key = Uint8Array.from({ length: 16 }, (_, i) => i)
    const request = {
      id: 7,
      acks: [5, 6],
      operation: { op: 'session.resume' as const, session: 17, key, outstanding: [3] },
    }
    const writer = new Writer()
    encodeRequest(writer, 'session.resume', 7, [5, 6], request.operation)
    const plain = writer.take().subarray(4)
    const ana = bindSessionKey(request, plain, { role: 'client', name: 'ana' })
    const again = bindSessionKey(request, plain, { role: 'admin', name: 'ana' })
    const bia = bindSessionKey(request, plain, { role: 'client', name: 'bia' })
    t.same(ana.operation, again.operation)
    t.notSame(ana.operation.key, bia.operation.key)
    t.notSame([...ana.operation.key], [...key])
    const decoded = decodeRequest(ana.bytes)
    t.match(decoded, { kind: 'command', id: 7, acks: [5, 6] })
    t.same(decoded.kind === 'command' && decoded.operation, ana.operation)
    t.equal(ana.bytes.length, plain.length, 'one key in place of another')
    t.equal(bindSessionKey(request, plain, { role: 'admin', name: '' }).bytes, plain, 'nobody has a name')
  },
)

t.test(
  'a configuration says what it protects with, and nothing travels in plain text by accident',
  async (t) => {
    const open = { members: [{ ...base.members[0], client: '10.0.0.1:5555', peer: '10.0.0.1:5655' }] }
    t.match(complaint(open), /insecure: true/)
    t.equal(complaint({ ...open, tls }), '')
    const config = configOf({ ...open, tls: { ...tls, admin: { ca: 'a', cert: 'b', key: '/c' } } })
    t.match(config.tls, placed({ ca: 'ca.crt', cert: 'n1.crt', key: 'n1.key' }))
    t.same(config.tls?.admin, placed({ ca: 'a', cert: 'b', key: '/c' }))
    t.match(complaint({ tls, insecure: true }), /insecure: true, but tls is also configured/)
    const tokens = [{ name: 'erp', role: 'client', sha256: hashOf('x') }]
    t.match(
      complaint({ ...open, insecure: true, access: { tokens } }),
      /tokens would travel .* in plain text/,
    )
    t.equal(complaint({ access: { tokens } }), '', 'on loopback nobody listens')
    t.match(complaint({ access: { tokens: [{ name: 'erp', role: 'root', sha256: hashOf('x') }] } }), /role/)
    const pasted = complaint({
      access: { tokens: [{ name: 'erp', role: 'client', sha256: 'tranca-secret' }] },
    })
    t.match(pasted, /access\.tokens\.0: .*64 hex/)
    t.notMatch(pasted, /tranca-secret/, 'a token in the place of its hash is not told')
    t.match(complaint({ tls: { ca: 'a', cert: 'b' } }), /tls\.key/)
    const named = { members: [{ ...base.members[0], client: '127.example.com:5555' }] }
    t.match(complaint(named), /insecure: true/, 'a host name that only looks like loopback')
  },
)

t.test('only members and administrators are believed when they speak for others', async (t) => {
  const tokens = [{ name: 'boss', role: 'admin', sha256: hashOf('tranca-boss') }]
  const access = new Access(configOf({ tls, access: { tokens, revoked: ['abcd'] } }))
  const member: Identity = { kind: 'member', cluster: 'erp', id: 1, serial: '1' }
  const ana = { name: 'ana', role: 'client' } as const
  t.same(principalOf(access, member, undefined, ana), ana)
  t.same(principalOf(access, client('admin', 'maria'), undefined, ana), ana)
  t.same(principalOf(access, undefined, 'tranca-boss', ana), ana)
  t.equal(principalOf(access, client('client', 'erp'), undefined, ana), undefined)
  t.equal(principalOf(access, undefined, undefined, ana), undefined)
  t.equal(principalOf(access, member, 'wrong', ana), undefined)
  t.equal(principalOf(access, { ...member, cluster: 'other' }, undefined, ana), undefined)
  t.equal(principalOf(access, member, undefined, { ...ana, serial: '00:AB:CD' }), undefined, 'revoked')
  t.same(principalOf(new Access(configOf({})), undefined, undefined, ana), ana, 'where nobody is asked')
})
