import { readFileSync } from 'node:fs'
import { requestCodeOf, requestLinkOf } from '@tranca/license-key/activation'
import { sampleCatalog } from '@tranca/vendor'
import { checkAccess } from '@tranca/web/testing'
import type { BrowserContextOptions, Locator, Page } from 'playwright-core'
import type { Test } from 'tap'
import { textsOf } from '../../src/texts/index.ts'
import { tryCompanySize } from './company-size.ts'
import type { emails, Scene } from './scene.ts'

interface Hand {
  readonly scene: Scene
  enter(t: Test, who: keyof typeof emails, options?: BrowserContextOptions): Promise<Page>
  go(page: Page, path: string): Promise<void>
}

const fileOf = (name: string, text: string | Buffer, mimeType = 'application/json') => ({
  name,
  mimeType,
  buffer: Buffer.from(text),
})

/** The file behind a button. */
async function downloadOf(page: Page, button: Locator): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), button.click()])
  return readFileSync(await download.path(), 'utf8')
}

/** Dialogs in which files and long texts go to the service and come back, in both languages; `--short`: in Portuguese. */
export async function tryDialogs(t: Test, { scene, enter, go }: Hand): Promise<void> {
  const isShort = process.argv.includes('--short')
  for (const locale of isShort ? (['pt-BR'] as const) : (['pt-BR', 'en'] as const)) {
    const texts = textsOf(locale)
    const button = (where: Page | Locator, name: string) => where.getByRole('button', { name, exact: true })

    await t.test(`a cluster without network renews by file, code and picture, ${locale}`, async (t) => {
      const words = texts.offline
      const { cluster } = scene
      const page = await enter(t, 'technical', { locale, acceptDownloads: true })
      const dialog = page.getByRole('dialog')
      const given = async () => {
        await dialog.getByText(words.given).waitFor()
        await checkAccess(t, page, `a renewed authorization, ${locale}`)
        const text = await downloadOf(page, button(dialog, texts.keyGiven.save))
        await page.keyboard.press('Escape')
        await dialog.waitFor({ state: 'detached' })
        return text
      }
      await go(page, 'offline')
      const field = page.getByLabel(words.file)
      await field.setInputFiles(fileOf('notes.txt', 'no request', 'text/plain'))
      await page.locator('.field .error').waitFor()
      const byFile = cluster.refreshRequest()
      await field.setInputFiles(fileOf('request.json', cluster.file(byFile)))
      t.match(cluster.take(byFile, await given()), { key: {} })

      const code = page.getByLabel(words.code, { exact: true })
      await button(page, words.action).click()
      await page.getByText(words.codeMissing).waitFor()
      const byCode = cluster.refreshRequest()
      const typed = requestCodeOf(byCode)
      await code.fill(`${typed.slice(0, -1)}${typed.endsWith('7') ? '8' : '7'}`)
      await button(page, words.action).click()
      await page.locator('.field .error').waitFor()
      await checkAccess(t, page, `a wrong code, ${locale}`)
      await code.fill(typed.toLowerCase().replaceAll('-', ' '))
      await button(page, words.action).click()
      t.match(cluster.take(byCode, await given()), { key: {} })

      // What the telephone opens when it has read the picture.
      const byPicture = cluster.refreshRequest()
      const link = requestLinkOf(
        `${scene.url}/portal/offline`,
        cluster.installation,
        requestCodeOf(byPicture),
      )
      await page.goto('about:blank')
      await page.goto(link)
      await code.waitFor()
      t.equal(await code.inputValue(), requestCodeOf(byPicture))
      await button(page, words.action).click()
      t.match(cluster.take(byPicture, await given()), { key: {} })
    })

    await t.test(`a signed term for a clone of the hardlock, ${locale}`, async (t) => {
      const words = texts.hardlock
      const page = await enter(t, 'technical', { locale, acceptDownloads: true })
      await go(page, 'hardlock')
      await button(page, words.make).click()
      await page.getByText(words.serialMissing).waitFor()
      await page.getByLabel(words.serial).fill('12345678')
      const installation = page.getByLabel(texts.emergency.installation)
      await installation.selectOption(scene.ids.copied)
      await button(page, words.make).click()
      await page.getByText(texts.refusals.noHardlock!({} as never)).waitFor()
      await installation.selectOption(scene.ids.main)
      await button(page, words.make).click()
      const term = await downloadOf(page, button(page, words.save))
      t.match(term, '12345678')
      const reference = await page.getByLabel(words.reference).inputValue()
      t.match(term, reference)
      await button(page, words.action).click()
      await page.getByText(texts.missing(words.signedBy)).waitFor()
      await page.getByLabel(words.signedBy, { exact: true }).fill("Ana D'Ávila")
      await page.getByLabel(words.document).fill('123.456.789-09')
      await button(page, words.action).click()
      await page.getByText(words.fileMissing).waitFor()
      await checkAccess(t, page, `a term, ${locale}`)
      const file = page.getByLabel(words.file, { exact: true })
      await file.setInputFiles(fileOf('large.pdf', Buffer.alloc(5_000_001), 'application/pdf'))
      await button(page, words.action).click()
      await page.getByText(words.fileLarge).waitFor()
      await file.setInputFiles(fileOf('termo assinado.pdf', `%PDF ${locale}`, 'application/pdf'))
      await button(page, words.action).click()
      await page.getByText(words.sent).waitFor()

      const desk = await enter(t, 'desk', { locale, acceptDownloads: true })
      await go(desk, 'desk/today')
      // The term in the other language has the same reference.
      const row = desk.locator('tr', { hasText: reference }).last()
      await row.getByRole('button', { name: texts.signedTerm.see }).click()
      const dialog = desk.getByRole('dialog')
      await dialog.getByText("--signed-by 'Ana D'\\''Ávila'").waitFor()
      await checkAccess(t, desk, `a signed term at the desk, ${locale}`)
      t.equal(await downloadOf(desk, button(dialog, texts.signedTerm.save)), `%PDF ${locale}`)
    })

    await t.test(`the desk publishes terms and a catalog, ${locale}`, async (t) => {
      const page = await enter(t, 'desk', { locale, acceptDownloads: true })
      const dialog = page.getByRole('dialog')
      const words = texts.eulas
      await go(page, 'desk/terms')
      await button(page, words.publish).click()
      await button(dialog, words.publish).click()
      await dialog.getByText(texts.missing(words.version)).waitFor()
      await dialog.getByLabel(words.version, { exact: true }).fill('May 2027')
      // Contracts are long.
      const last = 'The last sentence.'
      const long = `${'A paragraph of the terms.\n\n'.repeat(400)}${last}`
      await dialog.getByLabel(words.text['pt-BR']).fill(long)
      await dialog.getByLabel(words.mandatory['pt-BR']).fill('Um ponto.\n\nOutro ponto.')
      await dialog.getByLabel(words.optional['pt-BR']).fill('Uma escolha.')
      await checkAccess(t, page, `new terms, ${locale}`)
      await button(dialog, words.publish).click()
      // The field is far above the button.
      const wrong = dialog.locator('[aria-invalid]:focus')
      await wrong.waitFor()
      await wrong.fill(`2027-${locale}`)
      await button(dialog, words.publish).click()
      await page.getByText(words.published).waitFor()
      await page.getByRole('rowheader', { name: `2027-${locale}` }).waitFor()
      const customer = await enter(t, 'administrator', { locale })
      await go(customer, 'terms')
      await customer.getByText(last).waitFor()
      await tryCompanySize(t, customer, texts)

      const catalog = texts.catalog
      await go(page, 'desk/catalog')
      await button(page, catalog.publish).click()
      const file = dialog.getByLabel(catalog.file)
      await file.setInputFiles(fileOf('catalog.json', 'no catalog'))
      await dialog.locator('.field .error').waitFor()
      const text = readFileSync(sampleCatalog, 'utf8').replace('"Full user"', `"Full user ${locale}"`)
      await file.setInputFiles(fileOf('catalog.json', text))
      await dialog.getByText(catalog.change('product 10 changed')).waitFor()
      await checkAccess(t, page, `a new catalog, ${locale}`)
      await button(dialog, catalog.publish).click()
      await page.getByText(catalog.isPublished).waitFor()
      t.equal(await downloadOf(page, button(page, catalog.download)), text)
    })
  }
}
