import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { checkAccess, openBrowser, openPage } from '@tranca/web/testing'
import type { Locator, Page } from 'playwright-core'
import t from 'tap'
import { codeAt, stepAt } from '../../src/people/second-factor.ts'
import { en as texts } from '../../src/texts/en.ts'
import { startCustomer, startVendor } from './by-the-guide.ts'

// npm run test:browser: from an empty store to a granted license, with the real programs and by the pages alone.
// `--pictures FOLDER` keeps a screenshot of each step.

const password = 'uma senha comprida'
const administrator = 'marcia@serra-azul.example'
const pictures = process.argv.includes('--pictures') ? process.argv.at(-1) : undefined

t.setTimeout(600_000)

await t.test('from a contract to a working cluster', { skip: process.platform !== 'linux' }, async (t) => {
  const opening = openBrowser()
  t.teardown(async () => (await opening).close())
  const [browser, vendor, cluster] = await Promise.all([opening, startVendor(t), startCustomer(t, password)])
  const member = cluster.member()
  // Only the cluster's own authority has signed the certificate of its monitor.
  const open = (url: string) =>
    openPage(t, { browser, url, timeoutMs: 120_000, locale: 'en', ignoreHTTPSErrors: true })

  // The vendor publishes its catalog, enters a contract, names the customer's administrator, and corrects the contract.
  const staff = await open(vendor.url)
  await acceptInvitation(staff, vendor.supervisor)
  const form = staff.getByRole('dialog')
  await staff.getByText(texts.setup.catalog.title).waitFor()
  await staff.locator('main').getByRole('link', { name: texts.pages.catalog }).click()
  await press(staff, texts.catalog.publish)
  const catalog = { name: 'catalog.json', mimeType: 'application/json', buffer: Buffer.from(vendor.catalog) }
  await form.locator('input[type=file]').setInputFiles(catalog)
  await press(form, texts.catalog.publish)
  await form.waitFor({ state: 'detached' })
  await staff.locator('nav').getByRole('link', { name: texts.pages.contracts }).click()
  const { create, edit, fields, review, save } = texts.contractPage
  await press(staff, create)
  await fill(form, {
    [fields.contract]: '2026-0417',
    [fields.customer]: 'C-1',
    [fields.customerName]: 'Serra Azul',
    [fields.taxId]: '12.345.678/0001-95',
    [fields.validUntil]: `${new Date().getFullYear() + 2}-03-31`,
    'Full user': '16',
  })
  await press(form, review)
  await press(form, save)
  await staff.getByRole('link', { name: 'Serra Azul', exact: true }).and(staff.locator('.pairs a')).click()
  await press(staff, texts.customers.administrator)
  await fill(form, {
    [texts.people.name]: 'Márcia',
    [texts.people.email]: administrator,
    [texts.customers.proof]: 'Named in the contract',
  })
  await press(form, texts.customers.administrator)
  await staff.getByRole('link', { name: '2026-0417' }).first().click()
  const changeContract = async (units: number) => {
    await press(staff, edit)
    await fill(form, { 'Full user': String(units) })
    await press(form, review)
    await press(form, save)
    await form.waitFor({ state: 'detached' })
  }
  await changeContract(20)

  // The customer follows the e-mail, and makes an id.
  const portal = await open(vendor.url)
  await acceptInvitation(portal, { email: administrator, link: await vendor.linkFor(administrator) })
  await portal.locator('nav').getByRole('link', { name: texts.pages.installations }).click()
  const made = portal.getByRole('dialog')
  await press(portal, texts.installations.create)
  await fill(made, { [texts.installations.name]: 'Matriz' })
  await press(made, texts.installations.createAction)
  const activationText = await made
    .locator('.field', { hasText: texts.newId.text })
    .locator('code')
    .innerText()
  await look(portal, 'new-id')
  await press(made, texts.newId.kept)

  await portal.locator('nav').getByRole('link', { name: texts.pages.activation }).click()
  const [download] = await Promise.all([
    portal.waitForEvent('download'),
    press(portal, texts.activation.configuration.download),
  ])
  await look(portal, 'activation')
  const lines = await portal.locator('code', { hasText: 'vendorPublicKey' }).innerText()
  const proxy = /proxy: \S+\d/.exec(await portal.locator('.answers').innerText())![0]
  const files = { [download.suggestedFilename()]: await text(await download.createReadStream()) }

  const { session } = await cluster.post('sessions', { namespace: 'erp', client: 'erp-1', ttlMs: 600_000 })
  const checkOut = (user = 'ana') =>
    cluster.post(
      'licenses/checkout',
      { feature: 'backoffice', user },
      { 'tranca-session': String(session), 'tranca-owner': user, 'idempotency-key': randomUUID() },
    )
  t.equal((await checkOut()).type, 'notLicensed')

  // The customer activates in the monitor.
  const monitor = await open(cluster.url)
  await monitor.goto(`${cluster.url}/monitor/`)
  await monitor.fill('input[name=name]', cluster.user)
  await monitor.fill('input[name=password]', password)
  await monitor.press('input[name=password]', 'Enter')
  await monitor.locator('nav').getByRole('link', { name: 'Authorization' }).click()
  const dialog = monitor.getByRole('dialog')
  await press(monitor, 'Activate')
  await fill(dialog, { 'Activation text': activationText.slice(0, 50) })
  await press(dialog, 'Activate')
  await dialog.getByText('This is not the whole text.').waitFor()
  await fill(dialog, { 'Activation text': activationText })
  await dialog.getByText(`It gets its licenses from ${vendor.url}`).waitFor()
  await look(monitor, 'activate')
  await press(dialog, 'Activate')
  await dialog.getByText('The cluster is activated').waitFor()
  t.match(await dialog.innerText(), /Full user: 0\s→\s20/)
  await press(dialog, 'Close')
  await monitor.locator('tbody').getByText('Full user: 0 → 20').waitFor()
  await look(monitor, 'authorization')

  const { product, units, detail } = await checkOut()
  t.strictSame({ product, units, detail }, { product: 4000, units: 1, detail: undefined })
  t.strictSame(cluster.member(), member, 'no file was edited, and nothing was restarted')
  await portal.locator('nav').getByRole('link', { name: texts.pages.installations }).click()
  await portal.locator('tr', { hasText: 'Matriz' }).getByText(texts.states.active, { exact: true }).waitFor()

  // The vendor raises the contract from 20 to 25 license units. A 21st user must then get a license without any action
  // by the customer.
  const refresh = async () => {
    await monitor.getByRole('button', { name: 'Refresh licenses' }).filter({ visible: true }).click()
    await press(dialog, 'Close')
  }
  for (let user = 2; user <= 20; user++) await checkOut(`user${user}`)
  t.equal((await checkOut('user21')).type, 'exhausted')
  await staff.reload()
  await changeContract(25)
  const deadlineMs = Date.now() + 150_000
  while ((await checkOut('user21')).type === 'exhausted' && Date.now() < deadlineMs) await sleep(2_000)
  t.equal((await checkOut('user21')).product, 4000)
  await monitor.locator('tbody').getByText('Full user: 20 → 25').waitFor()

  // The customer assigns only 21 of the 25 purchased license units to the installation. The monitor must then mention
  // the 4 unassigned units, and must not advise buying more.
  await portal.locator('nav').getByRole('link', { name: texts.pages.licenses }).click()
  await portal.getByText(texts.licenses.whole('Matriz')).waitFor()
  await portal.locator('.dense-grid input').first().fill('21')
  await portal.locator('.dense-grid input').first().press('Enter')
  await portal.getByText(texts.licenses.undistributed('4 × Full user')).waitFor()
  await look(portal, 'undistributed')
  await refresh()
  const undistributed = monitor.getByText('Units that are bought but not distributed: 4 × Full user')
  await undistributed.waitFor()
  t.equal((await checkOut('user22')).type, 'exhausted')
  await monitor.locator('nav').getByRole('link').first().click()
  await monitor.locator('.shortages').getByText('user22').waitFor()
  await undistributed.waitFor()
  t.notMatch(await monitor.locator('main').innerText(), /Ask for \d+ more/)
  await look(monitor, 'shortage')
  await monitor.locator('nav').getByRole('link', { name: 'Authorization' }).click()

  await portal.locator('nav').getByRole('link', { name: texts.pages.emergency }).click()
  await portal.getByText(texts.emergency.situations.down.title).click()
  await fill(portal.locator('form'), { [texts.emergency.reason]: 'A rehearsal' })
  await press(portal, texts.emergency.action)
  t.match(await made.locator('.steps').innerText(), /fixed name.*Restart nothing/s)
  t.match(await monitor.locator('main').innerText(), /Installed here\s+0 of 5/, 'the portal has given one')

  // Later the customer gets a proxy, and writes what the page Activation says.
  const local = proxy.replace('proxy.example', '127.0.0.1')
  t.match(await cluster.restartWith(`${lines}\n    ${local}`, files), /\bvalid\b.*Mark of this cluster/s)

  async function look(page: Page, name: string): Promise<void> {
    await checkAccess(t, page, name)
    if (pictures !== undefined) await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true })
  }
})

function press(place: Page | Locator, name: string): Promise<void> {
  return place.getByRole('button', { name, exact: true }).click()
}

async function fill(place: Locator, values: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, value] of Object.entries(values))
    await place.getByLabel(label, { exact: true }).fill(value)
}

/** Follows the link of an invitation: password, sign-in, second factor. */
async function acceptInvitation(page: Page, { email, link }: { email: string; link: string }): Promise<void> {
  await page.goto(link)
  await page.fill('input[name=password]', password)
  await page.fill('input[name=again]', password)
  await press(page, texts.password.save)
  await page.getByText(texts.password.doneHint(email)).waitFor()
  await press(page, texts.signIn.enter)
  await page.fill('input[name=email]', email)
  await page.fill('input[name=password]', password)
  await page.press('input[name=password]', 'Enter')
  const secret = await page.locator('code.command').innerText()
  await page.fill('input[name=code]', codeAt(secret, stepAt(Date.now())))
  await press(page, texts.secondFactor.confirm)
  await page.locator('.frame').waitFor()
}
