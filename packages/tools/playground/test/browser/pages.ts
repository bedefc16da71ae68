import { checkAccess, checkWidth, openBrowser, openPage } from '@tranca/web/testing'
import type { Page } from 'playwright-core'
import t, { type Test } from 'tap'
import { servePages } from '../../src/server/serve.ts'

// npm run test:browser: a cluster in the browser. `-- --short` plays the story once.

const isShort = process.argv.includes('--short')
/** The machine may be busy. */
const patience = { timeout: 120_000 }

t.setTimeout(900_000)
const { url, server } = await servePages(0)
const browser = await openBrowser()
t.teardown(async () => {
  await browser.close()
  server.close()
})

const open = async (t: Test, options = {}): Promise<Page> => {
  const page = await openPage(t, { browser, url, timeoutMs: patience.timeout, ...options })
  await page.goto(url)
  return page
}

/** The button of the story is there when the consequence of the last action can be seen. */
const nextButton = '.story .button.main:enabled'
const leader = '.card.leads h3'

async function lockOf(page: Page): Promise<string> {
  return (await page.textContent('.card.erp')) ?? ''
}

async function invoiceOf(page: Page): Promise<number> {
  await page.waitForFunction(() =>
    /\d{6}/.test(document.querySelector('.card.erp .strong')?.textContent ?? ''),
  )
  return Number((await page.textContent('.card.erp .strong'))?.match(/\d{6}/)?.[0])
}

const looks = [
  ['pt-BR', { width: 1366, height: 768 }, 'light'],
  ['en', { width: 390, height: 844 }, 'dark'],
] as const

for (const [locale, viewport, colorScheme] of isShort ? looks.slice(0, 1) : looks) {
  t.test(`the story, told in ${locale} on ${viewport.width} pixels`, async (t) => {
    const page = await open(t, { locale, viewport, colorScheme })
    const leaders: string[] = []
    let invoice = 0
    for (let step = 1; step <= 4; step++) {
      await page.waitForSelector(nextButton)
      const now = (await page.textContent(leader)) ?? ''
      t.not(now, leaders.at(-1), `step ${step}: ${now}`)
      leaders.push(now)
      t.match(await lockOf(page), 'SA1000001', 'the lock is still held')
      const next = await invoiceOf(page)
      t.ok(next > invoice, `the ERP goes on: invoice ${next} after ${invoice}`)
      invoice = next
      if (step % 2 === 1) {
        await checkAccess(t, page, `step ${step}`)
        await checkWidth(t, page, `step ${step}`)
      }
      await page.click(nextButton)
    }
    t.equal(await page.locator('.notice.bad').count(), 0, 'no promise was broken')
  })
}

t.test('two of three are off: nobody leads, and work goes on when one is back', async (t) => {
  const page = await open(t, { locale: 'en' })
  await page.waitForSelector(nextButton)
  // With the keyboard alone.
  for (const id of [1, 2]) await page.getByRole('button', { name: `Turn off n${id}` }).press('Enter')
  await page.waitForFunction(() => document.querySelector('.card.leads') === null)
  await page.waitForSelector('.card.erp.waits')
  t.match(await lockOf(page), 'SA1000001', 'the lock waits with its user')
  await page.getByRole('button', { name: 'Repair everything' }).press('Enter')
  await page.waitForSelector(leader)
  await page.waitForFunction(() => document.querySelector('.card.erp.waits') === null)
  t.match(await lockOf(page), 'SA1000001')
})
