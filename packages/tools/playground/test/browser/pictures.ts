import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openBrowser, smallPicture } from '@tranca/web/testing'
import { servePages } from '../../src/server/serve.ts'

// node packages/tools/playground/dist/test/browser/pictures.js FOLDER: the picture of the README, at the third step of the story.

const [folder = '.'] = process.argv.slice(2)
const nextStep = '.story .button.main:enabled'
const { url, server } = await servePages(0)
const browser = await openBrowser()
try {
  const page = await browser.newPage({ locale: 'en', viewport: { width: 1280, height: 800 } })
  page.setDefaultTimeout(120_000)
  await page.goto(url)
  await page.click(nextStep)
  await page.click(nextStep)
  await page.waitForSelector(nextStep)
  const picture = await smallPicture(await browser.newPage(), await page.screenshot())
  writeFileSync(join(folder, 'playground-en.png'), picture)
} finally {
  await browser.close()
  server.close()
}
