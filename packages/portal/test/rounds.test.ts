// Needs: vendor
import { createHmac } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { sendEvents } from '../src/rounds/hooks.ts'
import { backUp, tidy } from '../src/rounds/housekeeping.ts'
import { sendMails } from '../src/rounds/mails.ts'
import { TestCluster } from './kit/cluster.ts'
import { customer, DAY_MS, openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())
const { service } = hands
const ana = await customer(hands, 'acme')

t.test('webhooks are signed, and tried again until the program answers', async (t) => {
  const got: { event: string; signature: string; text: string }[] = []
  let status = 500
  const program = createServer((request, response) => {
    let text = ''
    request.on('data', (part: Buffer) => (text += part))
    request.on('end', () => {
      const { event } = JSON.parse(text) as { event: string }
      got.push({ event, text, signature: String(request.headers['tranca-signature']) })
      response.writeHead(status).end()
    })
  })
  await new Promise<void>((resolve) => program.listen(0, '127.0.0.1', resolve))
  t.teardown(() => program.close())
  const url = `http://127.0.0.1:${(program.address() as AddressInfo).port}/`
  hands.hooks.push({ url, secret: 'a secret', events: ['activated', 'released'] })

  const { id, code } = await ana.do('createInstallation', {
    contract: 'acme-1',
    alias: 'Matriz',
    type: 'production',
  })
  const cluster = new TestCluster(hands, 'srv-1', id)
  await cluster.activate(code)
  await cluster.emergency('nobody asked for this event')
  await cluster.release()
  await sendEvents(service)
  t.same(
    got.map(({ event }) => event),
    ['activated', 'released'],
  )
  const [{ text, signature }] = got as [(typeof got)[0]]
  t.equal(signature, createHmac('sha256', 'a secret').update(text).digest('hex'))
  await sendEvents(service)
  t.equal(got.length, 2, 'not at once')
  status = 204
  hands.nowMs += 61_000
  await sendEvents(service)
  await sendEvents(service)
  t.equal(got.length, 4, 'and then no more')
})

t.test('a letter that nobody takes is seen by the desk, and can be sent again', async (t) => {
  const desk = await hands.person('renata@vendor.example', { desk: 'clerk' })
  const sent: { to: string; subject: string; text: string }[] = []
  let isDown = true
  const transport = {
    sendMail: async (mail: (typeof sent)[0]) => {
      if (isDown) throw new Error('552 the box is full')
      sent.push(mail)
    },
  }
  const post = { transport: transport as never, from: 'licenses@vendor.example' }
  for (let hour = 0; hour < 10; hour++) {
    await sendMails(service, post)
    hands.nowMs += 3_600_000
  }
  const { rows } = (await desk.fetch('list/mails')) as {
    rows: { id: number; state: string; tries: number }[]
  }
  t.match(rows[0], { state: 'failed', tries: 5, error: '552 the box is full' })
  const cases = (await desk.fetch('list/cases?kind=mailFailed')) as { rows: { id: string }[] }
  t.equal(cases.rows.length, rows.length)
  isDown = false
  await desk.do('retryMail', { id: rows[0]!.id })
  await sendMails(service, post)
  t.match(sent, [{ to: 'admin@acme.example', subject: 'Chave de emergência gerada para Matriz' }])
  t.notMatch(sent[0]!.text, /\{\w+\}/, 'every value is filled in')
  const stored = await service.store.db
    .selectFrom('mails')
    .select('data')
    .where('state', '=', 'sent')
    .execute()
  t.same(
    stored.map(({ data }) => 'link' in data),
    [false],
    'a copy of the store has no link that opens an account',
  )
  t.match(sent[0]!.text, /nobody asked for this event/)
  t.match(sent[0]!.text, /foi gerada para 1 de dezembro de 2026/)
})

t.test('old things go, and backups are kept in number', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-backup-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  for (let hour = 0; hour < 3; hour++) {
    hands.nowMs += 3_600_000
    await backUp(service, { folder, keep: 2 })
  }
  t.equal(readdirSync(folder).length, 2)
  hands.nowMs += 100 * DAY_MS
  await tidy(service)
  t.same(await service.store.db.selectFrom('mails').selectAll().where('state', '!=', 'waiting').execute(), [])
  t.ok((await service.store.db.selectFrom('audit').select('seq').execute()).length > 0, 'the audit stays')
})

t.test('the desk sees the link of an invitation only if no mail brings it', async (t) => {
  const clerk = await hands.person('ivo@vendor.example', { desk: 'clerk' })
  const supervisor = await hands.person('sara@vendor.example', { desk: 'supervisor' })
  const email = 'nova@acme.example'
  const invite = (to: string) =>
    clerk.do('setFirstAdministrator', { customer: 'acme', email: to, name: 'Nova', proof: 'called back' })
  await invite(email)
  await t.rejects(clerk.do('passOnLink', { email }), { code: 'unknown' }, 'a mail server will send it')
  await service.store.db
    .updateTable('mails')
    .set({ state: 'failed' })
    .where('recipient', '=', email)
    .execute()
  t.match((await clerk.do('passOnLink', { email })).link, /password\?token=/, 'all tries have failed')

  Object.assign(service.settings, { lacksMail: true })
  t.teardown(() => void Object.assign(service.settings, { lacksMail: false }))
  t.equal((await clerk.ask('me', {})).lacksMail, true)
  t.strictSame(await clerk.do('forgotPassword', { email: 'nobody@vendor.example' }), { lacksMail: true })
  await invite(email)
  const token = new URL((await clerk.do('passOnLink', { email })).link).searchParams.get('token')!
  const lists = [await clerk.fetch('list/mails'), await clerk.fetch('list/audit'), hands.log]
  t.notOk(JSON.stringify(lists).includes(token), 'no list and no log has the link')
  t.match(JSON.stringify(lists[1]), '"action":"passOnLink"')
  t.strictSame(await clerk.do('setPassword', { token, password: 'outra senha comprida' }), { email })
  await t.rejects(clerk.do('passOnLink', { email }), { code: 'linkEnded' })

  await invite('sara@vendor.example')
  await t.rejects(clerk.do('passOnLink', { email: 'sara@vendor.example' }), { code: 'denied' })
  t.ok((await supervisor.do('passOnLink', { email: 'sara@vendor.example' })).link)
})

t.test('a mail server that comes late gets only the e-mails that are still due', async (t) => {
  const { db } = service.store
  await db.deleteFrom('mails').execute()
  let admin = await customer(hands, 'late')
  const made = await admin.do('createInstallation', {
    contract: 'late-1',
    alias: 'Matriz',
    type: 'production',
  })
  await new TestCluster(hands, 'late', made.id).activate(made.code)
  const supervisor = await hands.person('sol@vendor.example', { desk: 'supervisor' })
  const texts = [{ language: 'pt-BR', text: 'Termos', mandatory: [], optional: [] }]
  const { eula } = await supervisor.do('publishEula', { version: '1', fromMs: hands.nowMs, texts })
  await admin.do('acceptEula', { eula, choices: {} })
  await admin.do('emergency', { installation: made.id, reason: 'long ago' })
  hands.nowMs += 8 * DAY_MS
  admin = await hands.person('admin@late.example')
  const desk = await hands.person('sol@vendor.example', { desk: 'supervisor' })
  for (const name of ['used', 'withdrawn', 'open']) {
    await admin.do('invite', { email: `${name}@late.example`, name, role: 'reader' })
  }
  const used = await db
    .selectFrom('mails')
    .select('data')
    .where('recipient', '=', 'used@late.example')
    .executeTakeFirstOrThrow()
  const token = new URL(used.data.link!).searchParams.get('token')!
  await t.resolves(desk.do('checkLink', { token }))
  await desk.do('setPassword', { token, password: 'outra senha comprida' })
  await t.rejects(desk.do('checkLink', { token }), { code: 'unknown', field: 'token' })
  await admin.do('removePerson', { email: 'withdrawn@late.example' })
  // This person stays with another customer, and so keeps the account.
  await db
    .insertInto('members')
    .values({ email: 'admin@acme.example', customer: 'late', role: 'technical' })
    .execute()
  await admin.do('emergency', { installation: made.id, reason: 'today' })
  await admin.do('removePerson', { email: 'admin@acme.example' })
  await desk.do('setDeskPerson', { email: 'new@vendor.example', name: 'New', role: 'clerk' })
  await desk.do('setDeskPerson', { email: 'gone@vendor.example', name: 'Gone', role: 'clerk' })
  await desk.do('setDeskPerson', { email: 'gone@vendor.example', name: 'Gone', role: 'none' })

  const sent: string[] = []
  const sendMail = async ({ to }: { to: string }) => void sent.push(to)
  await sendMails(service, { transport: { sendMail } as never, from: 'licenses@vendor.example' })
  const mails = await db.selectFrom('mails').selectAll().orderBy('id').execute()
  t.strictSame(mails.map(({ recipient, template, state }) => `${recipient} ${template} ${state}`).sort(), [
    'admin@acme.example emergency outdated',
    'admin@late.example emergency outdated',
    'admin@late.example emergency sent',
    'admin@late.example eula sent',
    'gone@vendor.example invitation outdated',
    'new@vendor.example invitation sent',
    'open@late.example invitation sent',
    'used@late.example invitation outdated',
    'withdrawn@late.example invitation outdated',
  ])
  t.strictSame(
    sent,
    mails.flatMap(({ recipient, state }) => (state === 'sent' ? [recipient] : [])),
  )
  t.strictSame(
    mails.filter(({ data }) => 'link' in data),
    [],
  )
})
