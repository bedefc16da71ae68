import { readFileSync } from 'node:fs'
import { type Catalog, sampleCatalog } from '@tranca/vendor'
import { checkAccess } from '@tranca/web/testing'
import type { Locator, Page } from 'playwright-core'
import type { Test } from 'tap'
import { textsOf } from '../../src/texts/index.ts'
import { TestCluster } from '../kit/cluster.ts'
import { customer, DAY_MS } from '../kit/service.ts'
import type { tryDialogs } from './dialogs.ts'
import { emails, password } from './scene.ts'

const texts = textsOf('en')
const button = (where: Page | Locator, name: string) => where.getByRole('button', { name, exact: true })

/** Double clicks, dialogs that are no longer true, wrong files, and a browser in another language and time zone. */
export async function trySlips(
  t: Test,
  { scene, enter, go }: Parameters<typeof tryDialogs>[1],
): Promise<void> {
  const { hands } = scene
  const { db } = hands.service.store
  // It is tomorrow there, while it is noon in São Paulo.
  const page = await enter(t, 'administrator', { locale: 'en', timezoneId: 'Pacific/Kiritimati' })
  const desk = await enter(t, 'desk', { locale: 'en' })
  const supervisor = await hands.person('sara@vendor.example', { desk: 'supervisor' })

  /** Double-clicks a button, with the answer to the first click before or after the second. @returns the requests sent */
  async function doubleClick(
    target: Locator,
    action: string,
    isFast: boolean,
    done: Locator,
  ): Promise<number> {
    let count = 0
    const second = Promise.withResolvers<void>()
    await page.route(`**/${action}`, async (route) => {
      count += 1
      if (!isFast) await second.promise
      await route.continue()
    })
    await target.click()
    if (isFast) await done.waitFor()
    await page.mouse.down({ clickCount: 2 })
    await page.mouse.up({ clickCount: 2 })
    second.resolve()
    await done.waitFor()
    await page.unrouteAll({ behavior: 'wait' })
    return count
  }

  await t.test('a double click sends a request once, and shows no error', async (t) => {
    for (const isFast of [false, true]) {
      await go(page, 'requests')
      const text = `Two more units, ${isFast ? 'soon' : 'later'}.`
      await page.getByLabel(texts.requests.text, { exact: true }).fill(text)
      const row = page.locator('tr', { hasText: text })
      t.equal(await doubleClick(button(page, texts.requests.send), 'sendRequest', isFast, row.first()), 1)
      t.strictSame([await row.count(), await page.locator('.field .error').count()], [1, 0])
    }
  })

  await t.test(
    'a double click accepts the English terms once, and their copy is the English one',
    async (t) => {
      await supervisor.do('publishEula', {
        version: 'english',
        fromMs: hands.nowMs - DAY_MS,
        texts: [
          { language: 'pt-BR', text: 'Os termos.', mandatory: [], optional: [] },
          {
            language: 'en',
            text: 'The terms.',
            mandatory: [],
            optional: [{ id: 'news', text: 'Send news.' }],
          },
        ],
      })
      await go(page, 'terms')
      await page.getByLabel('Send news.').check()
      const accepted = page.getByText(texts.terms.isAccepted)
      t.equal(await doubleClick(button(page, texts.terms.accept), 'acceptEula', false, accepted), 1)
      t.equal(await page.getByText(/^Somebody else/).count(), 0)
      const mails = await db.selectFrom('mails').select('data').where('template', '=', 'eula').execute()
      const copies = mails.filter(({ data }) => data.version === 'english')
      t.strictSame(
        copies.map(({ data }) => [data.text, data.choices]),
        [['The terms.', 'Send news.']],
      )
    },
  )

  await t.test("an emergency key is good on the contract's day, wherever the browser is", async (t) => {
    await go(page, `emergency?id=${scene.ids.copied}`)
    await page.getByRole('heading', { name: /Make one for today, 1\sDec\s2026/ }).waitFor()
    t.equal(await page.getByText(texts.emergency.exists).count(), 1)
    t.equal(await page.getByText(texts.emergency.over, { exact: true }).count(), 0)
  })

  await t.test('an id that a cluster takes while its dialog is open is not given up', async (t) => {
    const admin = await hands.person(emails.administrator)
    await admin.do('switchCompany', { taxId: '12.345.678/0001-95' })
    const made = await admin.do('createInstallation', {
      contract: '2026-0417',
      alias: 'Spare',
      type: 'production',
    })
    await go(page, `installations?id=${made.id}`)
    const { release } = texts.installations.actionLabels
    await button(page, release).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText(`${made.id} · Cluster: none yet · Units: 0`).waitFor()
    await new TestCluster(hands, 'srv-spare', made.id).activate(made.code)
    await button(dialog, release).click()
    await page.getByText(/It is now: state: active; cluster: srv-spare/).waitFor()
    t.equal((await admin.ask('installation', { installation: made.id })).state, 'active')
  })

  await t.test('the last administrator cannot be removed', async (t) => {
    const { remove } = texts.people.actionLabels
    for (const [who, path] of [
      [page, 'people'],
      [desk, 'desk/customers?id=serra-azul'],
    ] as const) {
      await go(who, path)
      await who.locator('tr', { hasText: emails.administrator }).getByRole('button', { name: remove }).click()
      await who.getByText(texts.access.lastAdministrator).waitFor()
      t.equal(await button(who.getByRole('dialog'), remove).count(), 0)
    }
  })

  await t.test('a merge shows both customers first', async (t) => {
    const words = texts.customers
    await customer(hands, 'double')
    await go(desk, 'desk/customers?id=double')
    const dialog = desk.getByRole('dialog')
    await button(desk, words.merge).click()
    await dialog.getByLabel(words.into).fill('aurora')
    await button(dialog, words.mergeReview).click()
    await dialog.getByText('Merge double S.A. into Têxtil Aurora Ltda.?').waitFor()
    await button(dialog, words.merge).hover()
    // The second click of a double click merges nothing.
    await desk.mouse.down({ clickCount: 2 })
    await desk.mouse.up({ clickCount: 2 })
    await dialog.getByText(words.mergeSize('double S.A. (double)', [1, 1, 0, 1])).waitFor()
    await checkAccess(t, desk, 'a merge')
    await button(dialog, texts.cancel).click()
    await button(desk, words.merge).click()
    await dialog.getByLabel(words.into).fill('hostile-0')
    await button(dialog, words.mergeReview).click()
    await button(dialog, words.merge).click()
    await desk.getByText(words.merged).waitFor()
  })

  await t.test(
    'a wrong catalog is refused with its field, or with the contracts that it would stop',
    async (t) => {
      const words = texts.catalog
      await go(desk, 'desk/catalog')
      await button(desk, words.publish).click()
      const dialog = desk.getByRole('dialog')
      const upload = (first: object) => {
        const sample = JSON.parse(readFileSync(sampleCatalog, 'utf8')) as Catalog
        const buffer = Buffer.from(
          JSON.stringify({ ...sample, products: [first, ...sample.products.slice(1)] }),
        )
        return dialog
          .getByLabel(words.file)
          .setInputFiles({ name: 'catalog.json', mimeType: 'application/json', buffer })
      }
      await upload({ id: 10, name: 'Full user' })
      await dialog
        .getByText(/^products\[0\]\.nature: the value is missing\. Expected: .*concurrent/)
        .waitFor()
      await upload({ id: 10, name: 'Full user', nature: 'enabling' })
      const cause = dialog.getByText(words.stopCauses.nature('Full user (10)'))
      t.match(await cause.innerText(), /^2026-0417, 2026-0418, /)
      t.ok(await button(dialog, words.publish).isDisabled())
      await checkAccess(t, desk, 'a catalog that would stop refreshes')
    },
  )

  await t.test('a used link asks for no password, and the pages without a menu have a way out', async (t) => {
    const email = 'lia@vendor.example'
    await supervisor.do('setDeskPerson', { email, name: 'Lia', role: 'clerk' })
    const { data } = await db
      .selectFrom('mails')
      .select('data')
      .where('recipient', '=', email)
      .executeTakeFirstOrThrow()
    const { pathname, search, searchParams } = new URL(data.link!)
    await supervisor.do('setPassword', { token: searchParams.get('token')!, password })
    await desk.context().clearCookies()
    await desk.goto(`${scene.url}${pathname}${search}`)
    await desk.getByRole('heading', { name: texts.password.ended }).waitFor()
    t.equal(await desk.locator('input').count(), 0)
    await button(desk, texts.signIn.enter).click()
    for (const title of [texts.secondFactor.title, texts.companies.choose]) {
      await desk.fill('input[name=email]', email)
      await desk.fill('input[name=password]', password)
      await desk.press('input[name=password]', 'Enter')
      await desk.getByRole('heading', { name: title }).waitFor()
      await button(desk, texts.account.leave).click()
      await desk.getByRole('heading', { name: texts.signIn.title }).waitFor()
      await supervisor.do('setDeskPerson', { email, name: 'Lia', role: 'none' })
    }
  })
}
