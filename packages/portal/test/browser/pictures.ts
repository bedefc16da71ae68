import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { openBrowser, smallPicture } from '@tranca/web/testing'
import type { Browser } from 'playwright-core'
import { customerPages, deskPages } from './page-names.ts'
import { playScene, type Scene } from './scene.ts'
import { signIn } from './sign-in.ts'

// node packages/portal/dist/test/browser/pictures.js FOLDER [PAGE...]: a picture of each page, in both languages, on a desk
// and on a telephone. With --docs: the pictures of docs/pictures only, for this folder.

const isDocs = process.argv.includes('--docs')
const [folder = 'pictures', ...named] = process.argv.slice(2).filter((one) => one !== '--docs')
/** The pages that docs/pictures has, each with the name of its file. */
const kept: Readonly<Record<string, string>> = { licenses: 'portal-licenses', 'desk/today': 'portal-today' }
const wanted = isDocs ? Object.keys(kept) : named
const screens = { desk: { width: 1366, height: 768 }, telephone: { width: 390, height: 844 } } as const
/** Curves need a moment. */
const settleMs = 800

async function take(browser: Browser, scene: Scene): Promise<void> {
  // An empty page, because those of the portal load no pictures from elsewhere.
  const easel = await browser.newPage()
  for (const locale of ['pt-BR', 'en'] as const) {
    for (const [screen, viewport] of Object.entries(screens)) {
      for (const [who, names] of [
        ['administrator', customerPages],
        ['desk', deskPages],
      ] as const) {
        const shown = names.filter((name) => wanted.length === 0 || wanted.includes(name))
        if (shown.length === 0 || (isDocs && screen !== 'desk')) continue
        const context = await browser.newContext({ locale, viewport, timezoneId: 'America/Sao_Paulo' })
        const page = await context.newPage()
        await signIn(page, scene, who)
        for (const name of shown) {
          await page.goto(`${scene.url}/portal/${name}`)
          await page.waitForTimeout(settleMs)
          const language = locale.slice(0, 2)
          const file = isDocs
            ? `${kept[name]}-${language}.png`
            : `portal-${name.replaceAll(/\W+/g, '-')}-${language}-${screen}.png`
          const picture = await page.screenshot({ fullPage: screen === 'telephone' })
          writeFileSync(join(folder, file), isDocs ? await smallPicture(easel, picture) : picture)
        }
        await context.close()
      }
    }
  }
}

mkdirSync(resolve(folder), { recursive: true })
const scene = await playScene()
const browser = await openBrowser()
try {
  await take(browser, scene)
} finally {
  await browser.close()
  await scene.close()
}
