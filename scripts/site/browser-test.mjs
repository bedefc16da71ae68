// Opens the built site in Chromium: node scripts/site/browser-test.mjs, after `npm run build` and `npm run site`.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { checkWidth, openBrowser, openPage } from '../../packages/shared/web/dist/test/browser/index.js'
import { home } from '../prepare.mjs'
import { collectSite } from './pages.mjs'

t.setTimeout(600_000)
const folder = join(home, '.tranca/site')
const server = spawn(process.execPath, [join(folder, 'serve.mjs'), '0'], {
  stdio: ['ignore', 'pipe', 'inherit'],
})
process.on('exit', () => server.kill())
const [url] = /http:\S+/.exec(String(await once(server.stdout, 'data')))
const browser = await openBrowser()
t.teardown(async () => {
  await browser.close()
  server.kill()
})

/**
 * Opens a browser window of the given width. The test fails if a page in it has an error, or sends a request to another
 * server.
 */
const open = (t, width) =>
  openPage(t, { browser, url: new URL(url).origin, timeoutMs: 30_000, viewport: { width, height: 800 } })
const diagramsDrawn = (page) => page.waitForFunction(() => !document.querySelector('.diagram:not(:has(svg))'))

t.test('each diagram is drawn, and its page fits a phone', async (t) => {
  const page = await open(t, 375)
  for (const [place, { text }] of collectSite(home).pages) {
    if (!text.includes('```mermaid')) continue
    await page.goto(url + place.replace(/\.md$/, '.html'))
    await diagramsDrawn(page)
    await checkWidth(t, page, place)
  }
})

t.test('the language switch leads to the twin page, and back', async (t) => {
  const page = await open(t, 375)
  await page.goto(`${url}recovery.html`)
  await page.getByRole('banner').getByRole('link', { name: 'Português' }).click()
  await page.waitForURL(`${url}pt-BR/recuperacao.html`)
  await page.getByRole('banner').getByRole('link', { name: 'English' }).click()
  await page.waitForURL(`${url}recovery.html`)
  t.pass('both pages were reached')
})

for (const [start, words, expected] of [
  ['', 'how do I restore a backup', /^\/recovery\.html/],
  ['', 'virtual address', /^\/virtual-address\.html/],
  ['pt-BR/', 'emprestimo de licenca', /^\/pt-BR\/licencas-emprestimo\.html/],
  ['pt-BR/', 'endereço virtual', /^\/pt-BR\/endereco-virtual\.html/],
]) {
  t.test(`the search for "${words}" puts its guide first`, async (t) => {
    const page = await open(t, 1366)
    await page.goto(url + start, { waitUntil: 'networkidle' })
    await page.click('#local-search button')
    await page.fill('#localsearch-input', words)
    t.match(await page.locator('a.result').first().getAttribute('href'), expected)
  })
}

t.test('from a folder, the pages have their style, links and diagrams', async (t) => {
  const page = await browser.newPage()
  await page.goto(pathToFileURL(join(folder, 'index.html')).href)
  await page.click('.VPSidebar a[href$="/first-hour.html"]')
  await page.waitForURL(pathToFileURL(join(folder, 'first-hour.html')).href)
  await page.waitForSelector('.diagram svg')
  t.equal(await page.$eval('.VPSidebar', (sidebar) => getComputedStyle(sidebar).position), 'fixed')
})
