import { Connector, connect } from '@tranca/client'
import { checkAccess, openBrowser, openPage } from '@tranca/web/testing'
import t, { type Test } from 'tap'
import { password, playScene } from './scene.ts'

// Part of npm run test:browser: each dialog acts on what it shows, while programs and colleagues change things behind it.

t.setTimeout(1_500_000)
const scene = await playScene({ directory: t.testdir(), users: 3 })
const browser = await openBrowser()
t.teardown(async () => {
  await browser.close()
  await scene.close()
})
const { url } = scene.gateway
const erp = scene.sessions[0]!
const { addresses, network } = scene.cluster

async function open(t: Test, path: string) {
  const page = await openPage(t, {
    browser,
    url,
    timeoutMs: 120_000,
    locale: 'en',
  })
  await page.context().request.post(`${url}/v1/sign-in`, { data: { name: 'admin', password } })
  await page.goto(`${url}/monitor/${path}`)
  const dialog = page.getByRole('dialog')
  const button = (name: string | RegExp) => dialog.getByRole('button', { name, exact: true })
  return {
    page,
    dialog,
    button,
    press: (name: string | RegExp) => page.getByRole('button', { name, exact: true }).click(),
    /** Presses a button of the dialog, and returns the refusal that the dialog then shows. */
    refusalOf: async (name: string | RegExp) => {
      await button(name).click()
      return dialog.getByRole('alert').innerText()
    },
  }
}

const ownersOf = async (op: 'lock.get' | 'semaphore.get', name: string) =>
  (await erp.request({ op, namespace: 'production', name })).holders.map(({ owner }) => owner)

await t.test('Release does not take a lock from the next user of the same server', async (t) => {
  const ana = await erp.owner('ana').lock('order/1')
  const bruno = erp.owner('bruno').lock('order/1', { waitMs: -1 })
  const { page, dialog, button, press, refusalOf } = await open(t, 'locks?name=order')
  await press('Release order/1')
  await dialog.getByText('ana, app-01').waitFor()
  await ana.release()
  await bruno
  await dialog.getByLabel('Reason').fill('it hangs')
  t.match(await refusalOf('Release'), "now held by 'bruno' of app-01")
  t.strictSame(await ownersOf('lock.get', 'order/1'), ['bruno'])
  await button('Keep').click()
  await page
    .locator('tr', { hasText: 'order/1' })
    .locator('[data-label="Held by"]', { hasText: 'bruno' })
    .waitFor()
  await press('Release order/1')
  await dialog.getByLabel('Reason').fill('it hangs')
  await button('Release').click()
  await page.getByText('order/1 was released.').waitFor()
  t.strictSame(await ownersOf('lock.get', 'order/1'), [])
})

await t.test('Release names the holders of a semaphore, and can take the permits of one', async (t) => {
  const enter = (owner: string) =>
    erp.request({ op: 'semaphore.acquire', owner, name: 'jobs', permits: 1, total: 5 })
  await enter('report')
  await enter('backup')
  const { page, dialog, button, press, refusalOf } = await open(t, 'locks?name=jobs')
  await press('Release jobs')
  await dialog.getByText('report, app-01; backup, app-01').waitFor()
  await enter('payroll')
  await dialog.getByLabel('Reason').fill('it hangs')
  t.match(await refusalOf('Release'), "'payroll' of app-01")
  await checkAccess(t, page, 'the dialog of a semaphore')
  await dialog.getByLabel('Take it from').selectOption({ label: 'report, app-01' })
  await button('Release').click()
  await page.getByText('jobs was released.').waitFor()
  t.strictSame(await ownersOf('semaphore.get', 'jobs'), ['backup', 'payroll'])
})

await t.test('a unit and a session are not ended with more than their dialogs have shown', async (t) => {
  const enter = (owner: string) =>
    erp.owner(owner).license({ module: 3 }, { user: 'rita', company: '01', host: 'ws-1' })
  await enter('first')
  const unit = await open(t, 'connections?user=rita')
  await unit.press(/^Release rita/)
  await unit.dialog.getByLabel('Reason').fill('left for the day')
  await unit.button(/^Release/).click({ trial: true })
  await enter('second')
  t.match(await unit.refusalOf(/^Release/), "It now has 2, and the latest is that of 'rita'")

  const session = await connect({ ...network, addresses, namespace: 'production', client: 'app-idle' })
  t.teardown(() => session.close())
  const { dialog, press, refusalOf } = await open(t, 'sessions?client=app-idle')
  await press(/^End app-idle/)
  await session.owner('job').lock('month-end')
  await dialog.getByLabel('Reason').fill('it is idle')
  t.match(await refusalOf(/^End/), 'Locks: 1;')
})

await t.test('a named user loses the unit of the row, and not that of production', async (t) => {
  const trial = await connect({ ...network, addresses, namespace: 'trial', installation: 'homologation' })
  t.teardown(() => trial.close())
  for (const session of [erp, trial])
    await session.request({ op: 'license.assign', product: 30, user: 'nina' })
  const { page, button, press } = await open(t, 'named?user=nina&installation=homologation')
  await press('Unassign nina')
  await button('Unassign').click()
  await page.locator('.toast.ok').waitFor()
  const { named } = await erp.request({ op: 'license.named', user: 'nina' })
  t.strictSame(
    named.filter(({ assigned }) => assigned).map(({ installation }) => installation),
    ['production'],
  )
})

await t.test('a seat shows its end, and its unassigned user is not called free', async (t) => {
  const shop = new Connector({ ...network, addresses, namespace: 'production' })
  t.teardown(() => shop.close())
  const seat = shop.seat(30, { user: 'nina' })
  await seat.acquire(3 * 86_400_000)
  await erp.request({ op: 'license.unassign', product: 30, user: 'nina' })
  t.equal((await seat.acquire(7 * 86_400_000)).limitedBy, 'notAssigned')
  const { page } = await open(t, 'connections?user=nina')
  t.match(
    await page.locator('[data-label="Since"]', { hasText: 'seat' }).innerText(),
    /seat until .*\d\d:\d\d/,
  )
  await page.goto(`${url}/monitor/named?user=nina`)
  t.match(await page.locator('tr', { hasText: 'nina' }).innerText(), 'unassigned, still in use')
  await seat.release()
})

await t.test('a double click, or Enter twice, sends one change', async (t) => {
  const { page } = await open(t, 'policy')
  let answer = (): void => undefined
  const mayAnswer = new Promise<void>((resolve) => {
    answer = resolve
  })
  let sent = 0
  await page.route('**/v1/monitor/command', async (route) => {
    sent += 1
    await mayAnswer
    await route.continue()
  })
  const telephone = page.getByLabel('Telephone')
  await telephone.fill('(11) 4003-0000 ramal 22')
  await telephone.press('Enter')
  await telephone.press('Enter')
  await page.getByRole('button', { name: 'Save' }).dblclick()
  answer()
  await page.locator('.toast.ok').waitFor()
  t.strictSame([sent, await page.locator('.toast, .notice.bad').count()], [1, 1])

  // The first click has opened a dialog, and the second one lands on a button of it.
  await page.goto(`${url}/monitor/locks`)
  await page.getByRole('button', { name: 'Release job/01/MATA330' }).click()
  const keep = page.getByRole('dialog').getByRole('button', { name: 'Keep' })
  await keep.hover()
  await page.mouse.down({ clickCount: 2 })
  await page.mouse.up({ clickCount: 2 })
  t.equal(await keep.isVisible(), true)
})

await t.test('a ticket shows the first name without the domain, and dials no extension', async (t) => {
  const enter = (user: string) => erp.owner(user).license(21, { user })
  for (const name of ['maria.luz', 'joao', 'eva', 'rui']) await enter(`EMPRESA\\${name}`)
  await t.rejects(enter('late'), { code: 'exhausted' })
  const { denials } = await erp.request({ op: 'license.denials', limit: 1 })
  const { page } = await open(t, `../t/${denials[0]!.ticket}`)
  t.equal(await page.locator('a[href^="tel:"]').getAttribute('href'), 'tel:1140030000')
  t.match(await page.locator('main').innerText(), /^(?!.*Empresa).*Maria/is)
})

await t.test('the last administrator stays, and olga has no twin', async (t) => {
  const { page, dialog, button, press, refusalOf } = await open(t, 'users')
  await press('Remove admin')
  await dialog.getByText('This is the only local administrator.').waitFor()
  t.equal(await button('Remove').count(), 0)
  await button('Keep').click()
  await press('Change admin')
  await dialog.getByLabel('Role').selectOption('monitor')
  t.match(await refusalOf('Save'), "'admin' is the only local administrator")
  await button('Cancel').click()

  await press('Remove monitor')
  await erp.request({ op: 'user.set', name: 'monitor', role: 'keyUser', password: '' })
  t.match(await refusalOf('Remove'), "'monitor' now has the role keyUser")
  await button('Keep').click()

  await page.locator('button.main').click()
  await erp.request({ op: 'user.set', name: 'olga', role: 'monitor', password: 'no hash' })
  await dialog.getByLabel('Name').fill('Olga')
  await dialog.getByLabel('New password').fill(password)
  await button('Save').click()
  await dialog.getByText(/the user 'olga'|This name exists/).waitFor()
})

await t.test('a rule says what its limit means, and names a wrong field by its label', async (t) => {
  const { dialog, button, press } = await open(t, 'rules')
  await press('New rule')
  await dialog.getByLabel('Rule').selectOption('max')
  await dialog.getByText('All those in the rule together').waitFor()
  await dialog.getByLabel('Rule').selectOption('idle')
  await dialog.getByLabel('For', { exact: true }).selectOption('network')
  await dialog.getByLabel('Name').fill('office')
  await dialog.getByLabel('Minutes').fill('0')
  await button('Save the rule').click()
  await dialog.getByText('from 1 to 1440').waitFor()
  await dialog.getByLabel('Minutes').fill('30')
  await dialog.getByText(/^Name: office is not valid/).waitFor()
  t.notMatch(await dialog.innerText(), 'rules[')
})

const nf = { owner: 'fiscal', name: 'nf', scope: { company: '', branch: '' } }
const spec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' } as const

await t.test(
  'a gap takes a number without its zeros, and a protocol is checked and can be corrected',
  async (t) => {
    const drawn: string[] = []
    for (let count = 0; count < 10; count++)
      drawn.push((await erp.request({ op: 'sequence.reserve', ...nf, spec })).value)
    for (const value of drawn) {
      if (value === '000000003')
        await erp.request({ op: 'sequence.rollback', ...nf, value, evidence: 'notCommitted' })
      else await erp.request({ op: 'sequence.confirm', ...nf, value })
    }
    await erp.request({ op: 'sequence.configure', name: 'nf', mustFile: true })
    const { page, dialog, button, press, refusalOf } = await open(t, 'numbers')
    const lookUp = async () => {
      await page.locator('input[name=number]').fill('3')
      await page.keyboard.press('Enter')
      const text = await dialog.locator('.stack', { hasText: 'nf · production' }).innerText()
      await button('Close').click()
      return text
    }
    t.match(await lookUp(), 'its transaction ended without a commit')
    await page
      .locator('tbody tr', { hasText: 'nf ·' })
      .getByRole('button', { name: /^Make a gap/ })
      .click()
    const range = async (number: string) => {
      for (const label of ['From number', 'To number']) await dialog.getByLabel(label).fill(number)
    }
    await dialog.getByLabel('Reason').fill('the form was torn at the counter')
    await range('4')
    t.match(await refusalOf('Make a gap'), /^Not all of these numbers are free(?!.*--)/)
    await range('3')
    await dialog.getByText('1 number will never be issued again.').waitFor()
    await button('Make a gap').click()

    const answer = async (protocol: string) => {
      await dialog.getByLabel('Protocol').fill(protocol)
      await button('Save the answer').click()
    }
    const edit = () => page.locator('.cards li', { hasText: '000000003' }).getByRole('button').last().click()
    await edit()
    await dialog.getByRole('combobox').selectOption('accepted')
    await answer('abc')
    await dialog.getByText('has 15 to 17 digits').waitFor()
    await answer('135260000000001')
    await press(/^Other gaps/)
    await page.getByText('accepted 135260000000001').waitFor()
    await edit()
    await answer('135260000000002')
    await page.getByText('accepted 135260000000002').waitFor()
    t.match(await lookUp(), '135260000000002')
  },
)

await t.test('an upload needs its sequence at once, and a refused plan shows its way on', async (t) => {
  const { page } = await open(t, 'numbers')
  const upload = (lines: readonly (string | number)[]) =>
    page
      .getByLabel('Invoices or report')
      .setInputFiles({ name: 'nf.csv', mimeType: 'text/csv', buffer: Buffer.from(lines.join('\n')) })
  const rows = [1, 2, 4, 5, 6, 7, 8, 9, 10, 900_000].map((number) => `${number};Ana`)
  const report = ['Number;Customer', ...rows, `Total;${rows.length}`]
  await upload(report)
  await page.getByText('does not say which sequence').waitFor()
  await page.locator('.settle input[name=name]').fill('nf')
  await upload(report)
  // The real question needs a database that has lost documents.
  const gone = {
    id: 'gone:production/nf',
    takes: 'number',
    isOptional: true,
    text: 'Which numbers?',
    about: { shown: [], total: 0 },
  }
  await page.locator('[data-question=columns]').waitFor()
  await page.route('**/numbers/plan', async (route) => {
    const plan = await (await route.fetch({ timeout: 0 })).json()
    await route.fulfill({ json: { ...plan, questions: [gone] } })
  })
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.getByText('Rows read from nf.csv: 10.').waitFor()
  await page.getByText('The plan cannot go on yet').waitFor()
  t.equal(await page.getByLabel(gone.text).isVisible(), true)
})

await t.test('Advance shows its size, and Release refuses a number below the database', async (t) => {
  const { page, dialog, button, press } = await open(t, 'numbers')
  await press(/^Advance nf/)
  await dialog.getByLabel('Reason').fill('series opened by hand')
  await dialog.getByLabel('New last number').fill('900000011')
  await dialog.getByText('This skips 900,000,001 numbers').waitFor()
  await dialog.getByText('tranca sequence undo').waitFor()
  t.equal(await button('Advance').isDisabled(), true)
  await checkAccess(t, page, 'the dialog of a large jump')
  await dialog.getByLabel('New last number').fill('13')
  await button('Advance').click()
  await page.getByText('nf continues after 000000013.').waitFor()

  // A restore would end the sessions that the other tests need.
  await page.route(/\/v1\/monitor\/numbers\/counters/, async (route) => {
    const response = await route.fetch({ timeout: 0 })
    const list = (await response.json()) as { rows: object[]; kept: object[] }
    const held = (row: object) => ({ ...row, heldFrom: 9, isHeld: true, stored: '000000016' })
    await route.fulfill({ response, json: { ...list, rows: list.rows.map(held), kept: list.kept.map(held) } })
  })
  await press(/^Release nf/)
  await dialog.getByLabel('Reason').fill('restored')
  await dialog.getByLabel('Largest number in the ERP').fill('14')
  await button('Release').click()
  t.match(await dialog.locator('.error').innerText(), 'The ERP has stored 000000016.')
  await page.unrouteAll({ behavior: 'ignoreErrors' })
})

await t.test('the last member that can lead is not offered for a drain', async (t) => {
  const { name } = await scene.cluster.leader()
  const { page, dialog, button } = await open(t, 'cluster')
  const rowOf = (member: string) => page.locator('tbody tr', { hasText: member }).first()
  for (const other of scene.cluster.members.filter((one) => one.name !== name)) {
    await rowOf(other.name).getByRole('button', { name: 'Drain' }).click()
    await button(`Drain ${other.name}`).click()
    await rowOf(other.name).getByRole('button', { name: 'Return to service' }).waitFor()
  }
  await rowOf(name).getByRole('button', { name: 'Drain' }).click()
  t.match(await dialog.innerText(), `${name} cannot be drained`)
  t.equal(await button(`Drain ${name}`).count(), 0)
})

t.same(scene.defects, [], 'the gateway has met no defect')
