import { readFileSync } from 'node:fs'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import type { Test } from 'tap'

const axeSource = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8')

export interface Opening extends BrowserContextOptions {
  readonly browser: Browser
  /** The only host that the page may ask: `http://127.0.0.1:3000`. */
  readonly url: string
  readonly timeoutMs: number
}

/** A new browser window of somebody in São Paulo. Whatever goes wrong in it fails the test. */
export async function openPage(t: Test, { browser, url, timeoutMs, ...options }: Opening): Promise<Page> {
  const context = await browser.newContext({
    locale: 'pt-BR',
    timezoneId: 'America/Sao_Paulo',
    viewport: { width: 1366, height: 768 },
    ...options,
  })
  t.teardown(() => context.close())
  const page = await context.newPage()
  page.setDefaultTimeout(timeoutMs)
  page.on('pageerror', (error) => t.fail(`error in the page: ${error.message}`))
  page.on('dialog', (dialog) => t.fail(`a script has run: ${dialog.message()}`))
  page.on('console', (message) => {
    if (/content security policy/i.test(message.text())) t.fail(message.text())
  })
  page.on('request', (request) => {
    const { origin, protocol } = new URL(request.url())
    if (protocol !== 'data:' && protocol !== 'blob:' && origin !== url) {
      t.fail(`another host: ${request.url()}`)
    }
  })
  return page
}

/** Nothing that axe knows is in anybody's way. */
export async function checkAccess(t: Test, page: Page, what: string): Promise<void> {
  // In the middle of a movement, words are paler than they are going to be.
  await page.emulateMedia({ reducedMotion: 'reduce' })
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axeSource)
  const found = await page.evaluate(async () => {
    const { axe } = globalThis as unknown as {
      axe: { run(options: object): Promise<{ violations: { id: string; nodes: { html: string }[] }[] }> }
    }
    // All rules run. Only the details of the elements that pass are left out.
    const { violations } = await axe.run({ resultTypes: ['violations'] })
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html.slice(0, 200)}`)
  })
  await page.emulateMedia({ reducedMotion: null })
  t.same(found, [], `${what}: nothing is in anybody's way`)
}

/** Nothing is wider than the window: people do not scroll a page sideways. */
export async function checkWidth(t: Test, page: Page, what: string): Promise<void> {
  const wider = await page.evaluate(
    () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
  )
  t.equal(wider, 0, `${what}: as wide as the window`)
}

/** No table is cut. On a desktop, what people can do with a row is at its end, and must be in sight. */
export async function checkTables(t: Test, page: Page, what: string): Promise<void> {
  const cut = await page.evaluate(() =>
    innerWidth < 1_000
      ? []
      : [...document.querySelectorAll('.table-scroll, td:has(.row-actions)')]
          .filter((box) => box.scrollWidth > box.clientWidth)
          .map(
            (box) =>
              `${box.getAttribute('aria-label') ?? box.textContent}: ${box.scrollWidth - box.clientWidth}`,
          ),
  )
  t.same(cut, [], `${what}: tables fit`)
}
