import type { Test } from 'tap'
import { sendMails } from '../../src/rounds/mails.ts'
import { Browser, customer, type Hands, password } from './service.ts'

/** Invitations, tabs, and the help that the vendor's staff gives with accounts. */
export async function peopleCases(t: Test, hands: Hands): Promise<void> {
  const { db } = hands.service.store
  const north = await customer(hands, 'north')
  const south = await customer(hands, 'south')
  const clerk = await hands.person('noa@vendor.example', { desk: 'clerk' })
  const email = 'tiago@north.example'
  const tiago = new Browser(hands.server.url)
  const lastLetter = () =>
    db
      .selectFrom('mails')
      .selectAll()
      .where('recipient', '=', email)
      .orderBy('id', 'desc')
      .executeTakeFirstOrThrow()
  const seenBy = async (browser: Browser, address = email) =>
    (await browser.ask('people', {})).people.find((person) => person.email === address)

  await t.test('the link of an invitation accepts that invitation, and no other', async (t) => {
    await south.do('invite', { email, name: 'A name of south', role: 'reader' })
    await north.do('invite', { email, name: 'Tiago', role: 'technical' })
    const token = new URL((await lastLetter()).data.link!).searchParams.get('token')!
    await tiago.do('setPassword', { token, password })
    const me = await tiago.do('signIn', { email, password })
    t.strictSame(
      [me.name, me.companies.map((one) => one.customer), me.invitations.map((one) => one.customer)],
      ['Tiago', ['north'], ['south']],
    )
    await tiago.do('answerInvitation', { customer: 'south', accept: false })
    t.equal(await seenBy(south), undefined)
    await t.rejects(tiago.do('answerInvitation', { customer: 'south', accept: true }), { code: 'unknown' })
  })

  await t.test('an invitation shows and changes nothing until it is accepted', async (t) => {
    for (const address of [email, 'noa@vendor.example', 'nobody@else.example']) {
      const typed = { email: address, name: 'Typed', role: 'administrator' } as const
      const shown = { ...typed, state: 'invited', secondFactor: false }
      t.strictSame([await south.do('invite', typed), await seenBy(south, address)], [shown, shown])
    }
    const { template, data } = await lastLetter()
    t.strictSame([template, data.link], ['invitationToAccept', 'http://localhost/portal/'])
    t.equal((await tiago.ask('me', {})).secondFactor, 'off')
    t.strictSame(await tiago.ask('installations', {}), { installations: [] }, 'north stays open')
    await t.rejects(tiago.showing('south-0001').ask('people', {}), { code: 'denied' })
    await t.rejects(south.do('removePerson', { email: 'admin@south.example' }), { code: 'lastAdministrator' })
    await south.do('removePerson', { email: 'nobody@else.example' })
    t.strictSame(await db.selectFrom('people').selectAll().where('name', '=', 'Typed').execute(), [])
    await south.do('changeRole', { email, role: 'reader' })
    await tiago.do('answerInvitation', { customer: 'south', accept: true })
    const { name, role, state } = (await seenBy(south))!
    t.strictSame([name, role, state], ['Tiago', 'reader', 'active'])
  })

  await t.test('a person who may only look sends no request', async (t) => {
    const request = { kind: 'units', text: 'Ten more.' } as const
    await t.rejects(tiago.showing('south-0001').do('sendRequest', request), { code: 'denied' })
    t.equal((await tiago.showing('north-0001').do('sendRequest', request)).state, 'open')
  })

  await t.test('a change is about the company that its tab shows', async (t) => {
    await south.do('invite', { email: 'admin@north.example', name: 'Both', role: 'administrator' })
    await north.do('answerInvitation', { customer: 'south', accept: true })
    const first = north.showing('north-0001')
    t.equal((await first.do('switchCompany', { taxId: 'south-0001' })).company?.customer, 'south')
    const guest = 'guest@north.example'
    await first.do('invite', { email: guest, name: 'Guest', role: 'administrator' })
    t.strictSame([(await seenBy(first, guest))?.name, await seenBy(south, guest)], ['Guest', undefined])
    t.equal((await first.ask('me', {})).company?.customer, 'north')
    t.equal((await north.ask('me', {})).company?.customer, 'south', 'a program without the header')
    await t.resolves(north.fetch('list/usage?format=csv&company=north-0001'))
    await t.rejects(south.fetch('list/usage?format=csv&company=north-0001'), { code: 'denied' })
  })

  await t.test('a clerk resets a second factor, and removes an administrator who has left', async (t) => {
    const [admin, proof] = ['admin@north.example', 'called back']
    await clerk.do('resetSecondFactor', { email: admin, proof })
    await t.rejects(north.ask('me', {}), { code: 'unauthenticated' }, 'the lost telephone is signed out')
    t.equal((await north.do('signIn', { email: admin, password })).secondFactor, 'needed')
    const { uri, secret } = await north.do('beginSecondFactor', {})
    const query = `issuer=Example%20ERP&secret=${secret}&algorithm=SHA1&digits=6&period=30`
    t.equal(uri, `otpauth://totp/Example%20ERP:admin%40north.example?${query}`)
    const removal = { customer: 'north', email: admin, proof }
    await clerk.do('removeCustomerPerson', { ...removal, email: 'guest@north.example' })
    await t.rejects(clerk.do('removeCustomerPerson', removal), { code: 'lastAdministrator' })
    await clerk.do('setFirstAdministrator', { customer: 'north', email, name: 'Tiago', proof })
    await clerk.do('removeCustomerPerson', removal)
    await t.rejects(clerk.do('removeCustomerPerson', removal), { code: 'unknown' })
    t.strictSame(
      (await north.ask('me', {})).companies.map((one) => one.customer),
      ['south'],
    )
    const { history } = await clerk.ask('customer', { customer: 'north' })
    t.strictSame(
      history
        .filter(({ target }) => target === admin)
        .slice(0, 2)
        .map(({ action, target }) => `${action} ${target}`),
      [`removePerson ${admin}`, `resetSecondFactor ${admin}`],
    )
  })

  await t.test('each letter has a random id, which a second attempt repeats', async (t) => {
    const ids: string[][] = []
    const send = (isUp: boolean) => {
      const round: string[] = []
      ids.push(round)
      const sendMail = async ({ messageId }: { messageId: string }) => {
        round.push(messageId)
        if (!isUp) throw new Error('the mail server is down')
      }
      const from = 'Licenses <licenses@vendor.example>'
      return sendMails(hands.service, { transport: { sendMail } as never, from })
    }
    await send(false)
    hands.nowMs += 3_600_000
    await send(true)
    const [first = [], second] = ids
    t.ok(first.length > 1)
    t.strictSame(second, first)
    t.equal(new Set(first.filter((id) => /^<[0-9a-f-]{36}@vendor\.example>$/.test(id))).size, first.length)
  })
}
