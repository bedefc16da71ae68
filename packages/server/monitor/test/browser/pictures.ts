import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { openBrowser, smallPicture } from '@tranca/web/testing'
import type { Browser, Page } from 'playwright-core'
import { pageNames } from './page-names.ts'
import { password, playScene, type Scene } from './scene.ts'

// node packages/server/monitor/dist/test/browser/pictures.js FOLDER [PAGE...]: a picture of each page, in both languages, on a desktop,
// on a small screen, and on a telephone. With --docs: the pictures of docs/pictures only, for this folder.

const isDocs = process.argv.includes('--docs')
const [folder = 'pictures', ...wanted] = process.argv.slice(2).filter((one) => one !== '--docs')
const screens = {
  desk: { width: 1366, height: 768 },
  small: { width: 1024, height: 768 },
  telephone: { width: 390, height: 844 },
} as const
type Screen = keyof typeof screens
/** What docs/pictures has, and from which screen. */
const kept: Readonly<Record<string, Screen>> = {
  overview: 'desk',
  connections: 'desk',
  cluster: 'desk',
  numbers: 'desk',
  ticket: 'telephone',
}
/** Curves and live values need a moment. */
const settleMs = 1_500
const arrivals = { seconds: 20, people: 15, failoverAt: 8 } as const

/** People come to work, and the leader is lost: the overview draws both. */
async function liveMorning(page: Page, { arrive, cluster }: Scene): Promise<void> {
  for (let second = 0; second < arrivals.seconds; second++) {
    if (second === arrivals.failoverAt) {
      const { name } = await cluster.leader()
      await cluster.kill(name)
      await cluster.restart(name)
    }
    await arrive(arrivals.people)
    await page.waitForTimeout(1_000)
  }
}

async function signIn(browser: Browser, url: string, locale: string, screen: Screen): Promise<Page> {
  const context = await browser.newContext({
    locale,
    viewport: screens[screen],
    colorScheme: screen === 'small' ? 'dark' : 'light',
    timezoneId: 'America/Sao_Paulo',
  })
  const page = await context.newPage()
  await page.goto(`${url}/monitor/`)
  await page.waitForSelector('input[name=name]')
  if (!isDocs) await take(page, 'sign-in', screen, locale)
  await page.fill('input[name=name]', 'admin')
  await page.fill('input[name=password]', password)
  await page.press('input[name=password]', 'Enter')
  await page.waitForSelector('.figures')
  return page
}

async function take(page: Page, name: string, screen: Screen, locale: string): Promise<void> {
  const language = locale.slice(0, 2)
  const file = isDocs ? `${name}-${language}.png` : `${name}-${language}-${screen}.png`
  if (isDocs && name !== 'ticket') await page.waitForSelector('.live:not([data-stale])')
  await page.waitForTimeout(settleMs)
  const picture = await page.screenshot({ fullPage: screen === 'telephone' || name === 'numbers' })
  writeFileSync(join(folder, file), isDocs ? await smallPicture(easel, picture) : picture)
}

const names = isDocs ? Object.keys(kept) : [...(wanted.length > 0 ? wanted : pageNames), 'ticket']
mkdirSync(resolve(folder), { recursive: true })
const browser = await openBrowser()
/** An empty page: those of the monitor load no pictures from elsewhere. */
const easel = await browser.newPage()
try {
  for (const locale of ['pt-BR', 'en'] as const) {
    const directory = mkdtempSync(join(tmpdir(), 'tranca-pictures-'))
    const scene = await playScene({ directory, language: locale, users: 60 })
    try {
      const { url } = scene.gateway
      let isMorning = true
      for (const screen of Object.keys(screens) as Screen[]) {
        const page = await signIn(browser, url, locale, screen)
        if (isMorning) await liveMorning(page, scene)
        isMorning = false
        const { denials } = await scene.sessions[0]!.request({ op: 'license.denials', limit: 1 })
        for (const name of names.filter((one) => !isDocs || kept[one] === screen)) {
          await page.goto(url + (name === 'ticket' ? `/t/${denials[0]?.ticket}` : `/monitor/${name}`))
          await take(page, name, screen, locale)
        }
        await page.context().close()
      }
    } finally {
      await scene.close()
      rmSync(directory, { recursive: true, force: true })
    }
  }
} finally {
  await browser.close()
}
