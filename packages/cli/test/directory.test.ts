// Needs: cluster, openssl, slapd
// Sign-in by the company's directory, with OpenLDAP, a real member, and the configuration of docs/monitor.md.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, openAdmin } from '@tranca/client'
import { openGateway } from '@tranca/gateway'
import { hashPassword } from '@tranca/monitor'
import { Directory, peopleWith, watchDirectory } from '@tranca/monitor/internal/directory'
import { loadConfig } from '@tranca/node'
import { freePorts } from '@tranca/tool/free-ports'
import t, { type Test } from 'tap'
import { parse, stringify } from 'yaml'
import { tranca, until } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'
import { SUFFIX, selfSigned, startSlapd } from './slapd.ts'

t.setTimeout(600_000)

let laterMs = 0
const { now } = performance
t.intercept(performance, 'now', { value: () => now.call(performance) + laterMs })
const MINUTE_MS = 60_000

const PASSWORD = 'senha do diretório'
const LOCAL_PASSWORD = 'uma senha local'
const SERVICE_PASSWORD = 'só-da-conta-de-serviço'

const dnOf = (name: string, unit = 'People') => `cn=${name.replace(/[,+]/g, '\\$&')},ou=${unit},${SUFFIX}`
const groupDn = (name: string) => dnOf(name, 'Groups')
const person = (uid: string, cn = uid, more = '') =>
  `dn: ${dnOf(cn)}\nobjectClass: inetOrgPerson\ncn: ${cn}\nsn: x\nuid: ${uid}\nuserPassword: ${PASSWORD}\n${more}`
const group = (name: string, members: readonly string[]) =>
  `dn: ${groupDn(name)}\nobjectClass: groupOfNames\ncn: ${name}\n${members.map((dn) => `member: ${dn}\n`).join('')}`
const leavers = ['moved', 'dropped', 'disabled', 'deleted', 'renewed']
const admins = ['ana', 'ti', 'twin 1', 'guessed', 'Luz, Marina (TI)', ...leavers]
const entries = [
  `dn: ${SUFFIX}\nobjectClass: domain\ndc: example\n`,
  ...['People', 'Groups', 'Services'].map(
    (ou) => `dn: ou=${ou},${SUFFIX}\nobjectClass: organizationalUnit\nou: ${ou}\n`,
  ),
  `dn: ${dnOf('tranca', 'Services')}\nobjectClass: person\ncn: tranca\nsn: x\nuserPassword: ${SERVICE_PASSWORD}\n`,
  ...['ana', 'ti', 'josé', 'outsider', 'posix', 'busy', ...leavers].map((uid) => person(uid)),
  person('m*(l)\\2a', 'Luz, Marina (TI)'),
  person('guessed', 'guessed', 'uid: alias\n'),
  person('twin', 'twin 1'),
  person('twin', 'twin 2'),
  group(
    'Tranca admins',
    admins.map((name) => dnOf(name)),
  ),
  group('Help desk', [dnOf('ana'), dnOf('moved'), groupDn('Night shift')]),
  // Each of the two is in the other.
  group('Night shift', [dnOf('JOSÉ'), groupDn('Help desk')]),
  `dn: ${groupDn('ERP team')}\nobjectClass: posixGroup\ncn: ERP team\ngidNumber: 500\nmemberUid: posix\n`,
  // More than the server sends, and the one that counts is the last.
  ...Array.from({ length: 20 }, (_, at) => group(`Project ${at}`, [dnOf('busy')])),
  group('Auditors', [groupDn('Auditors'), dnOf('busy')]),
]

const folder = t.testdir()
const secret = (name: string, text: string, mode = 0o600) => {
  writeFileSync(join(folder, name), `${text}\n`, { mode })
  return join(folder, name)
}
const slapd = await startSlapd(t, folder, entries.join('\n'))
const [closedPort, httpPort] = await freePorts(2)
const closedUrl = `ldaps://127.0.0.1:${closedPort}`

const blockOf = (page: string) =>
  parse(
    /```yaml\n(.*?)```/s.exec(
      readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), 'utf8'),
    )![1]!,
  )
const written = {
  ...blockOf('monitor.md').http.directory,
  urls: [closedUrl, slapd.url],
  ca: slapd.ca,
  bindPasswordFile: secret('password', SERVICE_PASSWORD),
  timeoutMs: 20_000,
}
const member = { id: 1, name: 'n1', peer: '127.0.0.1:1', client: '127.0.0.1:2' }

function configWith(changes: object): string {
  const file = join(folder, 'node.yml')
  const http = { directory: { ...written, urls: slapd.url, ...changes } }
  writeFileSync(file, stringify({ cluster: 'erp', id: 1, data: 'data', members: [member], http }))
  return file
}

await t.test('tranca user test names each mistake, and no password', async (t) => {
  t.strictSame(blockOf('pt-BR/monitor.md').http.directory.groups, written.groups)
  const cases: readonly (readonly [changes: object, name: string[], code: number, says: string])[] = [
    [{}, [], 0, `The directory ${slapd.url} works for n1.`],
    [{}, ['ANA'], 0, `${dnOf('ana')} signs in as ldap:ana, with role admin.`],
    [{ urls: slapd.plainUrl }, ['ana'], 0, 'with role admin'],
    [{ nameAttribute: 'CN' }, ['twin 1'], 0, 'as ldap:twin 1,'],
    [{}, ['twin'], 1, 'More than one entry'],
    [{}, ['outsider'], 1, 'in none of http.directory.groups'],
    [{}, ['busy'], 1, "more groups than the server's size limit"],
    [{}, ['nobody'], 1, 'Nobody below'],
    [{ urls: [closedUrl, slapd.url] }, ['ana'], 1, `${closedUrl} does not answer n1`],
    [{ ca: selfSigned(folder, 'other') }, [], 1, 'http.directory.ca has its authority'],
    [{ ca: undefined }, [], 1, 'http.directory.ca has its authority'],
    [{ ca: written.bindPasswordFile }, [], 1, 'http.directory.ca cannot be used on n1 (wrong content)'],
    [{ urls: slapd.url.replace('127.0.0.1', 'localhost') }, [], 1, 'is for another name'],
    [{ urls: slapd.plainUrl.replace('ldap:', 'ldaps:') }, [], 1, 'does not answer n1'],
    [{ bindPasswordFile: secret('old', 'another') }, ['ana'], 1, 'refuses the service account of n1'],
    [{ bindPasswordFile: secret('empty', '') }, [], 1, 'cannot be used on n1 (wrong content)'],
    [{ bindPasswordFile: secret('open', SERVICE_PASSWORD, 0o644) }, [], 1, 'other users can read it'],
    [{ bindPasswordFile: SERVICE_PASSWORD }, [], 1, 'it is not there'],
    [{ bindDn: 'tranca@example.com' }, [], 1, 'refuses the service account of n1'],
    [{ base: 'DC=example,DC=org' }, [], 1, 'does not show DC=example,DC=org'],
    [{ base: `ou=Groups,${SUFFIX}` }, [], 1, 'shows nobody with uid'],
    [{ groups: { admin: groupDn('Tranca admin') } }, [], 1, `shows no group ${groupDn('Tranca admin')}`],
    [{ groups: { admin: `ou=People,${SUFFIX}` } }, ['ana'], 1, 'shows no group'],
    [{ groups: { admin: 'Tranca admins' } }, [], 2, 'DC=com\' (value: "Tranca admins")'],
    [{ groups: {} }, [], 2, 'groups: empty'],
    [{ urls: 'ldap://dc1.invalid' }, [], 2, 'would send passwords in plain text'],
    [{ urls: 'dc1.invalid:636' }, [], 2, 'expected ldaps://host'],
    [{ urls: `ldaps://tranca:${SERVICE_PASSWORD}@dc1.invalid` }, [], 2, 'has credentials'],
    [{ bindPassword: SERVICE_PASSWORD }, [], 2, 'bindPassword'],
  ]
  for (const [changes, name, code, says] of cases) {
    const ran = await tranca(['user', 'test', ...name, '-c', configWith(changes)], { state: folder })
    const said = (ran.stdout + ran.stderr).replace(/\s+/g, ' ')
    t.strictSame([ran.code, said.includes(says), said.includes(SERVICE_PASSWORD)], [code, true, false], said)
  }
})

await t.test('a sign-in that fails shows at once, also if the check does not see its cause', async (t) => {
  const bindPasswordFile = secret('watched', SERVICE_PASSWORD)
  const directory = new Directory(loadConfig(configWith({ bindPasswordFile })).http.directory!)
  let checked: (() => void) | undefined
  const check = directory.check.bind(directory)
  // Each check waits for the test.
  directory.check = () => new Promise((resolve) => (checked = () => resolve(check())))
  const seen: string[] = []
  watchDirectory(directory, ([server]) => seen.push(server?.trouble ?? 'ok'), 1)
  const checkNow = async () => {
    const run = checked!
    checked = undefined
    run()
    await until('the check has ended', () => checked !== undefined)
  }
  await checkNow()
  await t.rejects(directory.lookUp('busy'))
  await directory.lookUp('ana')
  await checkNow()
  t.strictSame(seen, ['ok', 'failed'])
  laterMs += 11 * MINUTE_MS
  await checkNow()
  t.strictSame(seen.splice(0), ['ok', 'failed', 'ok'])
  for (const isCheckedMeanwhile of [false, true]) {
    secret('watched', 'has ended')
    await t.rejects(directory.lookUp('ana'))
    if (isCheckedMeanwhile) await checkNow()
    secret('watched', SERVICE_PASSWORD)
    await (isCheckedMeanwhile ? checkNow() : directory.lookUp('ana'))
    t.strictSame(seen.splice(0), ['bindRefused', 'ok'])
  }
})

await t.test('people of the directory and local users at a member', async (t) => {
  const listen = { http: `127.0.0.1:${httpPort}` }
  const cluster = await SecureCluster.start(t, 1, { listen, http: { directory: written } })
  const command = (...args: string[]) => tranca([...args, ...cluster.adminOptions], cluster.surroundings)
  const { tls } = await cluster.credentials('admin', 'admin')
  const findings = async () =>
    (JSON.parse((await command('doctor', '-o', 'json')).stdout).findings as { code: string }[])
      .map(({ code }) => code)
      .filter((code) => code.startsWith('directory'))

  await t.test('doctor knows of the directory before anybody signs in', async (t) => {
    await until('the first check', async () => (await findings()).length > 0)
    t.strictSame(await findings(), ['directoryUnreachable', 'directoryNoLocalAdmin', 'directory'])
    await command('user', 'add', 'ti', '--role', 'admin', '--password-file', secret('local', LOCAL_PASSWORD))
    t.strictSame(await findings(), ['directoryUnreachable', 'directory'])
    t.match(cluster.logs(), /"trouble":"unreachable".*the directory has trouble/)
    t.notOk(cluster.logs().includes(SERVICE_PASSWORD))
  })

  /** In this process, whose clock the tests move. */
  async function openPages(t: Test, changes: object = {}) {
    const settings = { ...loadConfig(cluster.configOf(1)).http.directory!, ...changes }
    const people = peopleWith(new Directory(settings), 'Ramal 4000')
    const gateway = await openGateway({
      listen: '127.0.0.1:0',
      cluster: { nodes: cluster.addresses, tls },
      people,
    })
    t.teardown(() => gateway.close())
    return async (name: string, password = PASSWORD) => {
      const headers: Record<string, string> = { 'content-type': 'application/json' }
      const ask = async (path: string, body?: object) => {
        const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) }
        const answer = await fetch(gateway.url + path, init)
        headers.cookie ??= answer.headers.get('set-cookie')?.split(';')[0] ?? ''
        return { ...JSON.parse((await answer.text()) || '{}'), status: answer.status }
      }
      const first = await ask('/v1/sign-in', { name, password })
      headers['tranca-page'] = first.page ?? ''
      const outcomeOf = (answer: typeof first): string =>
        answer.status === 200
          ? `${answer.name} ${answer.role}`
          : `${answer.status} ${answer.reason ?? answer.type}`
      return { first, ask, outcome: outcomeOf(first), now: async () => outcomeOf(await ask('/v1/me')) }
    }
  }
  const WRONG = '401 unauthenticated'

  await t.test('who gets in, and with which role', async (t) => {
    const signIn = await openPages(t)
    for (const [name, password, expected] of [
      ['ana', PASSWORD, 'ldap:ana admin'],
      [' ANA ', PASSWORD, 'ldap:ana admin'],
      ['josé', PASSWORD, 'ldap:josé keyUser'],
      ['posix', PASSWORD, 'ldap:posix monitor'],
      ['m*(l)\\2a', PASSWORD, 'ldap:m*(l)\\2a admin'],
      ['ana', '', WRONG],
      ['ana', '\0', WRONG],
      ['ana', 'another', WRONG],
      ['an*', PASSWORD, WRONG],
      ['ana)(uid=ana', PASSWORD, WRONG],
      ['\\61na', PASSWORD, WRONG],
      ['ana\0', PASSWORD, '400 invalid'],
      ['', PASSWORD, WRONG],
      ['twin', PASSWORD, '401 ambiguousName'],
      ['outsider', PASSWORD, '401 noGroup'],
      ['outsider', 'another', WRONG],
      ['ti', LOCAL_PASSWORD, 'ti admin'],
      ['ti', PASSWORD, WRONG],
      ['ldap:ti', PASSWORD, 'ldap:ti admin'],
      ['TI', PASSWORD, 'ldap:ti admin'],
      ['TI', LOCAL_PASSWORD, WRONG],
      [LOCAL_PASSWORD, 'in the wrong field', WRONG],
    ] as const) {
      t.equal((await signIn(name, password)).outcome, expected, JSON.stringify([name, password]))
    }
    t.match((await signIn('outsider')).first.detail, /none of the groups/)
    const admin = openAdmin(cluster.addresses, { tls })
    t.teardown(() => admin.close())
    const lines = await until('the last refusal is in the history', async () => {
      const { lines } = await admin.request({ op: 'history.list', limit: 100 })
      return lines.some(({ reason }) => reason === 'noRole') && lines
    })
    const reported = lines.map(({ kind, name, value, reason }) => [kind, name, value, reason].join(' '))
    for (const line of [
      'signIn.accepted ldap:josé keyUser directory',
      'signIn.refused ldap:ana  wrong',
      'signIn.refused ldap:outsider  noRole',
    ]) {
      t.ok(reported.includes(line), line)
    }
    t.notMatch(reported.join(), /an\*|senha/)
  })

  await t.test('all the ways to write a name have five attempts together', async (t) => {
    const signIn = await openPages(t)
    for (const names of [
      ['josé', 'JOSÉ', 'jose', 'ldap:jose\u0301', 'EXAMPLE\\ｊosé', ' josé'],
      ['guessed', 'alias', 'guessed', 'alias', 'guessed', 'alias'],
    ]) {
      const left = []
      for (const name of names.slice(0, 5)) left.push((await signIn(name, 'another')).first.attemptsLeft)
      t.strictSame(left, [4, 3, 2, 1, 0])
      t.equal((await signIn(names[5]!)).outcome, '429 tooManyAttempts')
    }
    for (let times = 0; times < 5; times++) {
      await signIn('ti', 'another')
      await signIn('ldap:ti')
    }
    t.equal((await signIn('ti', LOCAL_PASSWORD)).outcome, '429 tooManyAttempts', 'a namesake resets nothing')
  })

  await t.test('what changes in the directory counts within a minute', async (t) => {
    const signIn = await openPages(t)
    const all = await Promise.all([...leavers, 'ana'].map((name) => signIn(name)))
    const change = (dn: string, how: string) => slapd.modify(`dn: ${dn}\nchangetype: ${how}\n`)
    change(
      groupDn('Tranca admins'),
      `modify\ndelete: member\nmember: ${dnOf('moved')}\nmember: ${dnOf('dropped')}`,
    )
    change(dnOf('disabled'), 'modify\nadd: pwdAccountLockedTime\npwdAccountLockedTime: 000001010000Z')
    change(dnOf('deleted'), 'delete')
    change(dnOf('renewed'), 'modify\nreplace: userPassword\nuserPassword: another one')
    laterMs += MINUTE_MS
    const outcomes = await Promise.all(all.map((one) => one.now()))
    t.strictSame(outcomes, ['ldap:moved keyUser', WRONG, WRONG, WRONG, WRONG, 'ldap:ana admin'])
  })

  await t.test('while the directory hangs, it is blamed, and local users get in', async (t) => {
    const settings = { urls: [slapd.url], timeoutMs: 20_000 }
    const signIn = await openPages(t, settings)
    const ana = await signIn('ana')
    const resume = slapd.hang()
    // The gateway has room for 64.
    const crowd = Array.from({ length: 60 }, (_, at) => signIn(`person ${at}`))
    t.equal((await Promise.race(crowd)).outcome, '503 busy')
    t.equal((await signIn('ti', LOCAL_PASSWORD)).outcome, 'ti admin')
    resume()
    await Promise.all(crowd)
    t.equal(await ana.now(), 'ldap:ana admin')

    const file = secret('changing', SERVICE_PASSWORD)
    const again = await openPages(t, { bindPasswordFile: file })
    const inside = await again('ana')
    secret('changing', 'has ended')
    for (let times = 0; times < 6; times++) t.equal((await again('ana')).first.type, 'directoryUnavailable')
    laterMs += 14 * MINUTE_MS
    t.equal(await inside.now(), 'ldap:ana admin')
    laterMs += 2 * MINUTE_MS
    t.equal(await inside.now(), WRONG, 'nobody has confirmed her for 15 minutes')
    secret('changing', SERVICE_PASSWORD)
    t.equal((await again('ana')).outcome, 'ldap:ana admin', 'no restart, and no attempt was counted')

    const impatient = await openPages(t, { urls: [slapd.url], timeoutMs: 100 })
    t.teardown(slapd.hang())
    const { first } = await impatient('ana')
    t.match(first, { status: 503, type: 'directoryUnavailable', detail: /directory is not available/ })
  })

  await t.test('a local user whose name began with ldap: in 93a27179 still signs in', async (t) => {
    const name = 'ldap:old'
    const session = await connect({ addresses: cluster.addresses, namespace: 'erp', tls })
    t.teardown(() => session.close())
    await session.request({
      op: 'user.set',
      name,
      role: 'admin',
      password: await hashPassword(LOCAL_PASSWORD),
    })
    const old = await (await openPages(t))(name, LOCAL_PASSWORD)
    t.strictSame([old.outcome, await old.now()], ['ldap:old admin', 'ldap:old admin'])
    t.equal((await command('user', 'passwd', name, '--password-file', join(folder, 'local'))).code, 0)
    t.equal((await command('user', 'remove', name)).code, 0)
  })

  await t.test('a local user changes the own password', async (t) => {
    await command('user', 'add', 'bia', '--role', 'monitor', '--password-file', join(folder, 'local'))
    const [signIn, elsewhere] = [await openPages(t), await openPages(t)]
    const [bia, other, far] = [
      await signIn('bia', LOCAL_PASSWORD),
      await signIn('bia', LOCAL_PASSWORD),
      await elsewhere('bia', LOCAL_PASSWORD),
    ]
    const newPassword = 'outra senha comprida'
    const change = (who: typeof bia, body: object) =>
      who.ask('/v1/me/password', { password: LOCAL_PASSWORD, newPassword, ...body })
    t.match(await change(bia, { password: 'x' }), { status: 400, field: 'password', attemptsLeft: 4 })
    t.match(await change(bia, { newPassword: 'short' }), { status: 400, field: 'newPassword' })
    t.match(await change(bia, { newPassword: '' }), { status: 400, field: 'newPassword' })
    t.equal((await change(bia, {})).status, 204)
    t.equal(await other.now(), WRONG)
    laterMs += MINUTE_MS
    t.strictSame([await bia.now(), await far.now()], ['bia monitor', WRONG])
    t.equal((await signIn('bia', LOCAL_PASSWORD)).outcome, WRONG)
    t.equal((await signIn('bia', newPassword)).outcome, 'bia monitor')
    const namesake = await signIn('ldap:ti')
    t.match(namesake.first, { method: 'directory', passwordHelp: 'Ramal 4000' })
    t.match(await change(namesake, {}), { status: 400, field: '(sign-in)' })
  })

  await t.test('only an administrator sees who is signed in, and signs them out', async (t) => {
    const signIn = await openPages(t)
    const [first, second, ana] = [await signIn('josé'), await signIn('josé'), await signIn('ana')]
    t.equal((await first.ask('/v1/sign-ins')).status, 403)
    t.equal((await first.ask('/v1/sign-ins/end', { name: 'ldap:ana' })).status, 403)
    t.match((await ana.ask('/v1/sign-ins')).people, {
      length: 2,
      0: { name: 'ldap:ana', count: 1 },
      1: { name: 'ldap:josé', role: 'keyUser', method: 'directory', count: 2 },
    })
    t.strictSame(await ana.ask('/v1/sign-ins/end', { name: 'ldap:josé' }), { ended: 2, status: 200 })
    t.strictSame([await first.now(), await second.now(), await ana.now()], [WRONG, WRONG, 'ldap:ana admin'])
  })
})
