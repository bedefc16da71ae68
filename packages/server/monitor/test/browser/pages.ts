import { readFileSync } from 'node:fs'
import { connect } from '@tranca/client'
import { until } from '@tranca/tool/until'
import { checkAccess, checkTables, checkWidth, openBrowser, openPage } from '@tranca/web/testing'
import type { BrowserContextOptions, Locator, Page, Request } from 'playwright-core'
import t, { type Test } from 'tap'
import { hashPassword } from '../../src/server/index.ts'
import { answered, invoice, listOf, playIncident, playRestore, voided } from '../incident.ts'
import { differencesOf, exportOf, shows } from './exports.ts'
import { pageNames } from './page-names.ts'
import { password, playScene } from './scene.ts'

// npm run test:browser: the pages in a real browser, with a cluster of real processes behind them. `-- --short` looks at
// each page at one width in each language only.

const isShort = process.argv.includes('--short')

const hostile = ['<img src=x onerror=alert(1)>', '\u202Eevil', 'n'.repeat(500), "';--", '{{constructor}}']
/** The machine may be busy. */
const patience = { timeout: 120_000 }
const desktop = { width: 1366, height: 768 }
const small = { width: 1024, height: 768 }
const telephone = { width: 390, height: 844 }
const looks = [
  ['pt-BR', desktop, 'light'],
  ['en', small, 'dark'],
  ['pt-BR', telephone, 'light'],
  ['en', telephone, 'dark'],
] as const

// Chromium and three members take turns on a small machine.
t.setTimeout(1_500_000)
const scene = await playScene({ directory: t.testdir(), names: hostile })
const browser = await openBrowser()
t.teardown(async () => {
  await browser.close()
  await scene.close()
})

function open(t: Test, options: BrowserContextOptions = {}): Promise<Page> {
  return openPage(t, { browser, url: scene.gateway.url, timeoutMs: patience.timeout, ...options })
}

async function signIn(t: Test, name: string, options?: BrowserContextOptions): Promise<Page> {
  return enter(await open(t, options), scene.gateway.url, name)
}

async function enter(page: Page, url: string, name: string): Promise<Page> {
  await page.goto(`${url}/monitor/`)
  await page.fill('input[name=name]', name)
  await page.fill('input[name=password]', password)
  await page.press('input[name=password]', 'Enter')
  await page.waitForSelector('.figures')
  return page
}

/** What says that a page is there; most have a table. */
const signs: Readonly<Record<string, string>> = {
  overview: '.verdict',
  history: '.u-wrap',
  'history?hours=24': '.u-wrap',
  policy: 'form',
}

async function go(page: Page, path: string): Promise<void> {
  await page.goto(`${scene.gateway.url}/monitor/${path}`)
  await page.waitForSelector(signs[path] ?? 'tbody th')
}

await t.test('sign-in: wrong passwords are counted, and a strange page can do nothing', async (t) => {
  const page = await open(t)
  await page.goto(`${scene.gateway.url}/monitor/`)
  await page.waitForSelector('h1')
  await checkAccess(t, page, 'sign-in')
  await page.fill('input[name=name]', 'keyUser')
  await page.fill('input[name=password]', 'errada')
  await page.press('input[name=password]', 'Enter')
  await page.getByText('Nome ou senha não conferem.').waitFor()
  await page.getByText(/Restam 4 tentativas.*só os usuários do próprio Tranca/).waitFor()
  await page.fill('input[name=password]', password)
  await page.press('input[name=password]', 'Enter')
  await page.waitForSelector('.figures')
  const cookies = await page.context().cookies()
  t.match(cookies, [{ httpOnly: true, sameSite: 'Strict' }])
  const cookie = cookies.map(({ name, value }) => `${name}=${value}`).join('; ')
  const body = JSON.stringify({ op: 'license.forceRelease', grant: 1, coolDownMs: 0, reason: 'x' })
  const post = (headers: Record<string, string>) =>
    fetch(`${scene.gateway.url}/v1/monitor/command`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', cookie, ...headers },
      body,
    })
  t.equal((await post({})).status, 403, 'a change without the token of the page')
  t.equal((await post({ origin: 'https://evil.example' })).status, 403, 'a change from another site')
})

await t.test('every page, at each width, in both languages, light and dark', async (t) => {
  for (const [locale, viewport, colorScheme] of isShort ? looks.slice(1, 3) : looks) {
    const page = await signIn(t, 'admin', { locale, viewport, colorScheme })
    for (const path of pageNames) {
      const what = `${path}, ${locale}, ${viewport.width}, ${colorScheme}`
      await go(page, path)
      await checkAccess(t, page, what)
      await checkWidth(t, page, what)
      await checkTables(t, page, what)
    }
  }
})

/** Opens a page as a link does, which is faster than loading it. */
async function follow(page: Page, path: string): Promise<void> {
  await page.evaluate(async (address) => {
    history.pushState(null, '', address)
    dispatchEvent(new PopStateEvent('popstate'))
    await new Promise(requestAnimationFrame)
  }, `/monitor/${path}`)
}

await t.test('no table or button is cut at 1280 px with a wide font', async (t) => {
  for (const locale of ['pt-BR', 'en']) {
    const page = await signIn(t, 'admin', { locale, viewport: { width: 1280, height: 720 } })
    // DejaVu Sans is wider still.
    await page.evaluate(() =>
      document.documentElement.style.setProperty('--font', '"Noto Sans", "DejaVu Sans"'),
    )
    for (const path of pageNames) {
      await follow(page, path)
      await page.waitForSelector(signs[path] ?? 'tbody th')
      await page.locator('.bone').first().waitFor({ state: 'detached' })
      await checkWidth(t, page, `${path}, ${locale}`)
      await checkTables(t, page, `${path}, ${locale}`)
    }
  }
})

await t.test('no page is blank while it loads', async (t) => {
  const page = await signIn(t, 'admin')
  await page.route(/\/v1\/(monitor|ops)\//, () => {})
  await page.reload()
  await page.waitForSelector('main h1')
  for (const path of pageNames) {
    await follow(page, path)
    t.not(await page.locator('main .bone').count(), 0, path)
  }
})

await t.test('the history says how much to buy, and tabs follow the key', async (t) => {
  const page = await signIn(t, 'admin', { locale: 'en' })
  await go(page, 'history')
  const answer = page.locator('.panel-body > .strong')
  t.match(await answer.innerText(), /^Full on \d days?; \d+ more units? would have served everybody\.$/)
  await page.getByText(/unknown: 39[56] days of the 13 months/).waitFor()
  await page.route('**/v1/ops/license.list', async (route) => {
    const { products } = (await (await route.fetch({ timeout: 0 })).json()) as {
      products: { nature: string }[]
    }
    const larger = products
      .filter(({ nature }) => nature !== 'onDemand')
      .map((one) => ({ ...one, total: 9_000 }))
    await route.fulfill({ json: { products: larger } })
  })
  await go(page, 'history')
  t.match(await page.locator('tbody').innerText(), /everybody\. Today's contract would have been enough/)
  await follow(page, 'licenses')
  await page.locator('.tabs').getByText('Named users').waitFor()
  t.equal(await page.locator('.tabs').getByText('On demand').count(), 0)
  await page.unrouteAll({ behavior: 'ignoreErrors' })
})

await t.test('what began yesterday takes more room, and tables still fit', async (t) => {
  const page = await signIn(t, 'admin', { locale: 'en', viewport: small })
  const dayMs = 86_400_000
  await page.route(/\/v1\/monitor\/(connections|holdings|refusals)/, async (route) => {
    const response = await route.fetch({ timeout: 0 })
    const text = await response.text()
    const body = text.replace(/"(atMs|sinceMs)":(\d+)/g, (_, name, ms) => `"${name}":${ms - dayMs}`)
    await route.fulfill({ response, body })
  })
  for (const path of ['connections', 'locks', 'refusals']) {
    await go(page, path)
    await page
      .locator('tbody')
      .getByText(/yesterday/)
      .first()
      .waitFor()
    await checkTables(t, page, `${path} of yesterday`)
  }
  await page.unrouteAll({ behavior: 'ignoreErrors' })
})

await t.test('a held counter proposes no number, and its old one needs a statement', async (t) => {
  const page = await signIn(t, 'admin', { locale: 'en', viewport: small })
  let last = ''
  // A restore would end the sessions that the other tests need.
  await page.route(/\/v1\/monitor\/numbers\/counters/, async (route) => {
    const response = await route.fetch({ timeout: 0 })
    const list = (await response.json()) as { rows: { name: string; last: string }[]; kept: object[] }
    const held = (row: object) => ({ ...row, heldFrom: 9, isHeld: true })
    last = list.rows.find(({ name }) => name === 'NFE-1')!.last
    await route.fulfill({
      response,
      json: { ...list, rows: list.rows.map(held), kept: list.kept.map(held) },
    })
  })
  await go(page, 'numbers')
  await checkTables(t, page, 'held counters')
  await page.getByRole('button', { name: /^Release NFE-1/ }).click()
  const dialog = page.getByRole('dialog')
  const release = dialog.getByRole('button', { name: 'Release' })
  await dialog.getByLabel('Reason').fill('restored')
  await release.click()
  await dialog.getByText('Enter the number.').waitFor()
  await dialog.getByLabel(/Largest number in the ERP/).fill(last)
  await dialog.getByRole('checkbox').waitFor()
  t.equal(await release.isDisabled(), true)
  await dialog.getByRole('checkbox').check()
  await release.click({ trial: true })
  await checkAccess(t, page, 'the dialog of a held counter')
  await page.unrouteAll({ behavior: 'ignoreErrors' })
})

await t.test('after a restore: open Numbers, choose the list, apply the plan', async (t) => {
  const { url, documents, postAll, close } = await playIncident(t.testdir())
  t.teardown(close)
  await t.rejects(postAll(), { code: 'sequenceHeld' })
  const page = await openPage(t, {
    browser,
    url,
    timeoutMs: patience.timeout,
    locale: 'en',
    viewport: telephone,
    permissions: ['clipboard-read', 'clipboard-write'],
  })
  const check = async (what: string) => {
    await checkAccess(t, page, what)
    await checkWidth(t, page, what)
  }
  await enter(page, url, 'ana')
  await page.locator('.verdict .bad', { hasText: /Numbers are STOPPED.*app-01/ }).waitFor()
  await check('the verdict')
  const card = page.locator('.cards > .bad')
  await card.getByRole('button', { name: /^Copy/ }).first().click()
  await card.getByText('Copied').waitFor()
  t.equal(
    await page.evaluate(() => navigator.clipboard.readText()),
    await card.locator('code').first().innerText(),
  )
  await card.getByRole('link', { name: 'Open Numbers' }).click()
  await page.getByText('Held: what is the largest number of orders').waitFor()
  await check('held counters')
  const orders = page.getByLabel('orders', { exact: true })
  t.strictSame([await orders.inputValue(), await page.getByText('SELECT').isVisible()], ['', false])
  const file = (name: string, buffer: Buffer) => ({ name, mimeType: 'text/plain', buffer })
  await page
    .getByLabel('Invoices or report')
    .setInputFiles([1, 2, 3].map((number) => file(`${number}.xml`, invoice(1, number))))
  await page.locator('[data-question=choice]:focus').getByLabel('series 1').selectOption('nf/0102')
  await check('the counters of the invoices')
  await page.getByRole('button', { name: 'Continue' }).click()
  t.equal(await page.locator('.plan .question:focus [name$="nf/0102"]').inputValue(), '0000003')
  await page.locator('.plan > .actions button').last().click()
  await page.getByText('many counters from a file').click()
  await page
    .getByLabel('File of last numbers')
    .setInputFiles(file('last.csv', Buffer.from('name,branch,last\norders,,9\nnf,101,4,711\nother,,1\n')))
  await page.getByText('not used: 2, such as line 3').waitFor()
  await page.getByRole('button', { name: 'Yes, for 1 counter' }).click()
  t.equal(
    await page.locator('[data-code=release]').innerText(),
    'orders: issue numbers again, after 0000009.',
  )
  await page.locator('.plan > .actions button').last().click()
  await page
    .getByLabel('Invoices or report')
    .setInputFiles({ name: 'list.txt', mimeType: 'text/plain', buffer: Buffer.from(listOf(documents)) })
  const columns = page.locator('[data-question=columns]:focus')
  t.equal(await columns.getByLabel('Branch').locator(':checked').innerText(), 'branch')
  await columns.getByText('For example: 0101, 0102').waitFor()
  await check('the columns of the list')
  await page.getByRole('button', { name: 'Continue' }).click()
  for (const id of ['latest', 'complete', 'nothingNew']) {
    const yes = page.locator(`.plan [data-question=${id}]`).getByRole('button', { name: 'Yes' })
    await yes.click({ trial: true })
    await check(`the question ${id}`)
    await yes.click()
  }
  // As when the virtual address has moved to a member that does not know this sign-in.
  await page.route(
    '**/numbers/apply',
    async (route) => {
      await page.context().clearCookies()
      await route.fulfill({ status: 401, json: { detail: 'Show a token.' } })
    },
    { times: 1 },
  )
  const apply = page.getByRole('button', { name: /^Apply/ })
  await Promise.all([page.waitForResponse('**/numbers/discard'), apply.click()])
  const cover = page.getByRole('dialog')
  await cover.getByText('Your sign-in has ended.').waitFor()
  await cover.getByLabel('Name').fill('ana')
  await cover.getByLabel('Password').fill(password)
  await cover.getByLabel('Password').press('Enter')
  await cover.waitFor({ state: 'detached' })
  t.match(await page.locator('.settle .notice').innerText(), /sign-in ended.*Repeating is safe.*list\.txt/s)
  t.equal(await apply.count(), 0)
  await page.getByRole('button', { name: 'Plan again' }).click()
  for (const id of ['latest', 'complete', 'nothingNew'])
    await page.locator(`.plan [data-question=${id}]`).getByRole('button', { name: 'Yes' }).click()
  await apply.click()
  await page.getByText('Before you declare the new gaps').waitFor()
  await page.getByText('nothing more to settle').waitFor()
  await page.getByText('Have you declared 0000004').waitFor()
  t.strictSame(await postAll(), ['nf|0101|0000006', 'nf|0102|0000006', 'orders||0000006', 'cte|0101|0000004'])
  await page.locator('.verdict .ok').waitFor()
})

await t.test('the invoices of a month: the range is asked first, and new gaps end the alarm', async (t) => {
  const { url, close } = await playRestore(t.testdir(), Array(60).fill('nf|0101'))
  t.teardown(close)
  const page = await openPage(t, {
    browser,
    url,
    timeoutMs: patience.timeout,
    locale: 'pt-BR',
    viewport: desktop,
  })
  await enter(page, url, 'ana')
  await page.goto(`${url}/monitor/numbers`)
  const statuses: Readonly<Record<number, number>> = { 25: 101, 28: 225, 34: 225, 37: 225 }
  const files = Array.from({ length: 20 }, (_, at) => at + 21).map((number) => ({
    name: `${number}.xml`,
    mimeType: 'text/xml',
    buffer: Buffer.from(number === 31 ? voided(number) : answered(number, statuses[number] ?? 100)),
  }))
  await page.getByLabel('Notas ou relatório').setInputFiles(files)
  await page.locator('[data-question=choice] select').selectOption('nf/0101')
  await page.getByRole('button', { name: 'Continuar' }).click()
  const range = page.locator('.plan > :first-child[data-question=range]')
  t.match(await range.and(page.locator(':focus')).innerText(), /0000041.*0000060/)
  await checkAccess(t, page, 'the question about the range')
  await range.getByRole('button', { name: 'Sim' }).click()
  await page.locator('[data-code=onlyListed]').waitFor()
  await page.getByRole('button', { name: /^Aplicar/ }).click()
  const result = page.locator('.result')
  const giveUp = async (name: string) => {
    await result.getByRole('button', { name }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Criar lacuna' }).click()
  }
  const alarm = page.locator('.verdict', { hasText: /não conferia/ })
  await alarm.waitFor()
  await giveUp('Criar lacuna 0000028')
  await page.locator('.settle .notice', { hasText: /1 número virou lacuna.*0000028/ }).waitFor()
  await giveUp('todas as notas rejeitadas')
  await page.locator('.settle .notice', { hasText: '2 números viraram lacuna' }).waitFor()
  await result.getByText('não achou mais nada a acertar').waitFor()
  await alarm.waitFor({ state: 'detached' })
  for (const number of [28, 34, 37]) await page.getByText(`Você já inutilizou 00000${number}`).waitFor()
  await page.getByRole('button', { name: /^Outras lacunas/ }).click()
  t.match(await page.locator('.cards li', { hasText: '0000031' }).innerText(), 'inutilizado na Sefaz')
})

await t.test('lists sort, filter and page on the server, and names are text', async (t) => {
  const page = await signIn(t, 'monitor')
  await go(page, 'connections?size=50')
  const first = () => page.locator('tbody th').first().innerText()
  await page.getByLabel('Filtrar usuário').fill('onerror')
  await page.getByText('<img src=x onerror=alert(1)>').first().waitFor()
  t.match(page.url(), /user=onerror/, 'a link shows the same')
  t.equal(await page.locator('tbody img').count(), 0)
  // The first answer is lost: the next look must not keep the rows from before.
  const nobody = 'nobody has this name'
  await page.route(
    (url) => url.searchParams.get('user') === nobody,
    (route) => route.abort(),
    { times: 1 },
  )
  await page.getByLabel('Filtrar usuário').fill(nobody)
  await page.getByText('Nada com este filtro').waitFor()
  await page.getByRole('button', { name: 'Limpar filtro' }).click()
  await page.getByRole('button', { name: 'Usuário' }).click()
  await page.waitForSelector('th[aria-sort=ascending]')
  // The column says at once how it is sorted, and the rows follow.
  await page.locator('tbody tr:first-child', { hasText: "';--" }).waitFor()
  const before = await first()
  await page.getByRole('button', { name: 'Próxima' }).click()
  await page.getByText('51–100').waitFor()
  t.not(await first(), before)
  t.ok(
    await page
      .getByRole('button', { name: /^Liberar / })
      .first()
      .isDisabled(),
    'a monitor only looks',
  )
  const csv = await page.evaluate(async () =>
    (await fetch('/v1/monitor/connections?format=csv&user=onerror')).text(),
  )
  t.match(csv, /^\uFEFF?Usuário;/)

  // A telephone has no room for the fields of the columns.
  await page.setViewportSize(telephone)
  await page.getByLabel('Procurar na lista').fill('onerror')
  await page.getByText(/^1–\d+ de \d conex/).waitFor()
})

await t.test('a key user takes a unit back, and says why', async (t) => {
  const page = await signIn(t, 'keyUser')
  await go(page, 'connections?user=onerror')
  const dialog = page.getByRole('dialog')
  await page
    .getByRole('button', { name: /^Mensagem / })
    .first()
    .click()
  await dialog.getByLabel('Mensagem').fill('Vamos fechar o mês às 18:00: salve o trabalho.')
  await dialog.getByRole('button', { name: 'Enviar' }).click()
  await page.getByText(/^A mensagem para .* foi registrada/).waitFor()
  await page
    .getByRole('button', { name: /^Liberar / })
    .first()
    .click()
  await dialog.waitFor()
  await checkAccess(t, page, 'the dialog')
  await dialog.getByRole('button', { name: /^Liberar e encerrar/ }).click()
  await page.getByText('Escreva o motivo').waitFor()
  await dialog.getByLabel('Motivo').fill('saiu para o almoço')
  await dialog.getByRole('button', { name: /^Liberar e encerrar/ }).click()
  await page.getByText(/^Unidade de .* liberada/).waitFor()
  await dialog.waitFor({ state: 'detached' })
})

await t.test('an edit lock shows its user, its end, and a running save', async (t) => {
  const lease = scene.sessions[0]!.lockLease('order/42', { application: 'shop', user: hostile[0]! })
  await lease.acquire(3_600_000)
  const page = await signIn(t, 'admin')
  await go(page, 'locks')
  const row = page.locator('tbody tr', { hasText: 'order/42' })
  await row.getByText(/^até .*\d\d:\d\d$/).waitFor()
  t.match(await row.innerText(), hostile[0]!)
  await lease.save(lease.token, () => row.getByText('salvando agora').waitFor())
  await lease.release()
})

await t.test('an administrator ends a session, and a person changes the own password', async (t) => {
  const [first] = scene.sessions
  await first!.request({ op: 'user.set', name: 'rui', role: 'admin', password: await hashPassword(password) })
  const { addresses, network } = scene.cluster
  const session = await connect({ ...network, addresses, namespace: 'production', client: 'app-hangs' })
  t.teardown(() => session.close().catch(() => undefined))
  await session.owner('job').lock(['stuck-1', 'stuck-2'])
  const page = await signIn(t, 'rui')
  await go(page, 'sessions?client=hangs')
  const dialog = page.getByRole('dialog')
  await page
    .getByRole('row')
    .filter({ has: page.getByRole('cell', { name: /(^|\s)2$/ }) })
    .getByRole('button', { name: /^Encerrar app-hangs/ })
    .click()
  await dialog.getByText('2 travas são perdidas').waitFor()
  await dialog.getByLabel('Motivo').fill('a máquina travou')
  await dialog.getByRole('button', { name: 'Encerrar a sessão' }).click()
  await page.getByText('A sessão de app-hangs foi encerrada.').waitFor()
  t.notMatch(JSON.stringify(await first!.request({ op: 'session.list' })), 'app-hangs')

  await page.getByRole('button', { name: /rui$/ }).click()
  await dialog.getByRole('button', { name: 'Trocar a senha' }).click()
  await dialog.getByLabel('Senha atual').fill('errada')
  for (const field of await dialog.getByLabel('Senha nova').all()) await field.fill('outra senha comprida')
  await dialog.getByRole('button', { name: 'Trocar a senha' }).click()
  await dialog.getByText('Esta não é a sua senha atual.').waitFor()
  await checkAccess(t, page, 'the dialog')
  await dialog.getByLabel('Senha atual').fill(password)
  await dialog.getByRole('button', { name: 'Trocar a senha' }).click()
  await page.getByText('A sua senha foi trocada.').waitFor()
})

await t.test('answers that are late, or do not come', async (t) => {
  const page = await signIn(t, 'admin')
  // Nobody can say who has signed in.
  const problem = { type: 'noLeader', status: 503, detail: 'O cluster está sem líder.' }
  await page.route('**/v1/me', (route) => route.fulfill({ status: 503, json: problem }), { times: 1 })
  await page.goto(`${scene.gateway.url}/monitor/connections?productId=99999`)
  await page.getByText('Esta página tenta de novo sozinha.').waitFor()
  // The filter came with the link, and has no field.
  await page.getByText('Nada com este filtro').waitFor()
  await page.getByRole('button', { name: 'Limpar filtro' }).click()

  const dialog = page.getByRole('dialog')
  let answer = (): void => undefined
  let asked = 0
  await page.route('**/v1/monitor/command', async (route) => {
    asked++
    await new Promise<void>((resolve) => {
      answer = resolve
    })
    await route.fulfill({ json: {} })
  })
  await page
    .getByRole('button', { name: /^Mensagem / })
    .first()
    .click()
  await dialog.getByLabel('Mensagem').fill('Vamos fechar o mês.')
  await dialog.getByRole('button', { name: 'Enviar' }).click()
  await dialog.locator('.back:disabled').waitFor()
  // What was asked for has not ended yet. Chromium closes a dialog with the second one, and the page opens it again.
  for (const _ of ['first', 'second']) await page.keyboard.press('Escape')
  await dialog.waitFor()
  answer()
  await page.getByText(/^A mensagem para .* foi registrada/).waitFor()
  await dialog.waitFor({ state: 'detached' })
  t.equal(asked, 1)

  // A browser has few connections for all its tabs.
  const hide = (isHidden: boolean) =>
    page.evaluate((value) => {
      Object.defineProperty(document, 'hidden', { configurable: true, value })
      document.dispatchEvent(new Event('visibilitychange'))
    }, isHidden)
  const isStream = (request: Request) => request.url().endsWith('/v1/monitor/now')
  await Promise.all([page.waitForEvent('requestfailed', isStream), hide(true)])
  await Promise.all([page.waitForRequest(isStream), hide(false)])
})

await t.test('no figure stands before it is known, and a site shows its own units', async (t) => {
  const page = await signIn(t, 'admin')
  const products = [
    { product: 10, name: 'Full user', lent: 7, issuedMs: Date.now(), untilMs: Date.now() + 86_400_000 },
  ]
  await page.route('**/v1/monitor/site', (route) => route.fulfill({ json: { site: 'curitiba', products } }))
  await go(page, 'sites')
  await page.getByText('Este cluster é o local remoto curitiba').first().waitFor()
  t.match(await page.locator('tbody tr').innerText(), /^Full user\s+10\s+7\s/)

  // The stream never answers.
  await page.route('**/v1/monitor/now', () => undefined)
  await page.goto(`${scene.gateway.url}/monitor/`)
  t.notMatch((await page.locator('.figures').innerText()).replace(/15\smin/, ''), /\d/)
  t.equal(await page.getByText('Nenhuma recusa hoje').count(), 0)
})

await t.test('somebody has to sign in again, or did so in another tab: what was written stays', async (t) => {
  const page = await signIn(t, 'keyUser')
  await go(page, 'connections')
  const dialog = page.getByRole('dialog', { name: /^Escrever para/ })
  const text = 'Vamos fechar o mês.'
  const write = async () => {
    await page
      .getByRole('button', { name: /^Mensagem / })
      .first()
      .click()
    await dialog.getByLabel('Mensagem').fill(text)
  }
  const send = () => dialog.getByRole('button', { name: 'Enviar' }).click()
  await write()
  const data = { name: 'keyUser', password }
  await page.context().request.post(`${scene.gateway.url}/v1/sign-in`, { data })
  await send()
  await dialog.waitFor({ state: 'detached' })

  await write()
  await page.context().clearCookies()
  await page.getByLabel('Senha').waitFor()
  await page.keyboard.press('Escape')
  await page.getByLabel('Nome').fill('keyUser')
  await page.getByLabel('Senha').fill(password)
  await page.getByLabel('Senha').press('Enter')
  await page.getByLabel('Senha').waitFor({ state: 'detached' })
  t.equal(await dialog.getByLabel('Mensagem').inputValue(), text)
  await send()
  await dialog.waitFor({ state: 'detached' })
})

await t.test('a refusal is explained, to the help desk and to its user', async (t) => {
  // Somebody takes the unit that the test before has freed: whoever was refused is so again.
  await scene.arrive(60)
  const page = await signIn(t, 'keyUser')
  await go(page, 'refusals')
  await page
    .getByRole('button', { name: /^Explicar / })
    .first()
    .click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('Seria recusado: sem unidade livre.').waitFor()
  await page.keyboard.press('Escape')
  await dialog.waitFor({ state: 'detached' })
  const ticket = await page.locator('tbody a.code').first().innerText()

  const user = await open(t, { viewport: telephone })
  await user.goto(`${scene.gateway.url}/t/${ticket.toLowerCase()}`)
  await user.getByText('O que foi pedido').waitFor()
  await checkAccess(t, user, 'ticket')
  await checkWidth(t, user, 'ticket')
  await user.getByRole('button', { name: 'Perguntar a quem está usando' }).click()
  await user.getByText('A pergunta foi registrada.').waitFor()
  t.match(await user.locator('a[href^="tel:"]').innerText(), /4003-0000/)
  await user.goto(`${scene.gateway.url}/t/0000-0000`)
  await user.getByText('Este ticket não existe').waitFor()
})

await t.test('the overview leads with who cannot work, and three clicks free a unit', async (t) => {
  const [session] = scene.sessions
  const enter = () => session!.owner('urgent').license({ module: 3 }, { user: 'rita.urgente' })
  await t.rejects(enter(), { code: 'exhausted' })
  const page = await signIn(t, 'keyUser')
  const row = page.locator('.shortages li', { hasText: 'rita.urgente' })
  await row.getByText(/Billing.*: 0 livres, \d+ pessoas? recusadas?$/).waitFor()
  await page.locator('.verdict .warn', { hasText: 'funcionam. Mas algo precisa de alguém' }).waitFor()
  const dialog = page.getByRole('dialog')
  await page.getByRole('button', { name: /^Pedir (mais|essas)/ }).click()
  await dialog.getByText('Copie este texto').waitFor()
  t.match(await dialog.getByLabel('Pedido ao fornecedor').inputValue(), /de Light user \(11\)/)
  await dialog.getByRole('button', { name: 'Fechar' }).click()
  await row.getByRole('button', { name: /^Mover unidades/ }).click()
  await dialog.getByText('peça ao fornecedor uma chave').waitFor()
  await dialog.getByRole('button', { name: 'Fechar' }).click()

  await row.getByRole('button', { name: /^Liberar uma unidade/ }).click()
  const idlest = dialog.getByRole('button', { name: /^Liberar / }).first()
  await idlest.waitFor()
  await checkAccess(t, page, 'the dialog of idle holders')
  await idlest.click()
  await dialog.getByRole('button', { name: /^Liberar e encerrar/ }).click()
  await page.getByText(/^Unidade de .* liberada/).waitFor()
  t.equal((await enter()).status, 'inUse')
  await row.waitFor({ state: 'detached' })
})

await t.test('a number in doubt is settled, and a counter moves forward', async (t) => {
  const page = await signIn(t, 'admin')
  await go(page, 'overview')
  await page.locator('.cards li', { hasText: '1 número está em dúvida' }).getByRole('link').click()
  await page.getByRole('button', { name: /^Responder 1-/ }).click()
  const dialog = page.getByRole('dialog')
  await checkAccess(t, page, 'the dialog of a number in doubt')
  await dialog.getByLabel(/O documento está no ERP/).selectOption('rollback')
  await dialog.getByRole('button', { name: 'Devolver o número' }).click()
  await dialog.getByRole('alert').or(dialog.locator('.error')).first().waitFor()
  await dialog.getByLabel('Como você sabe?').fill('Sefaz: 217, não consta')
  await dialog.getByRole('button', { name: 'Devolver o número' }).click()
  await page.getByText('000048212 voltou').waitFor()
  await page.getByText('tem o documento 1-000048212?').waitFor({ state: 'detached' })

  await go(page, 'numbers')
  const row = page.locator('tbody tr', { hasText: 'NFE-1' })
  await row.getByRole('button', { name: 'Criar lacuna' }).click()
  await dialog.getByLabel('Motivo').fill('formulário rasgado no balcão')
  await dialog.getByRole('button', { name: 'Criar lacuna' }).click()
  await page.getByText('1 número virou lacuna').waitFor()
  await row.getByRole('button', { name: /^Avançar/ }).click()
  await dialog.getByLabel(/Novo último número/).fill('000050000')
  await dialog.getByLabel('Motivo').fill('série aberta à mão')
  await dialog.getByRole('checkbox').check()
  await dialog.getByRole('button', { name: 'Avançar' }).click()
  await row.getByText('1-000050000').waitFor()
  await go(page, 'numbers')
  await page.getByRole('button', { name: 'Baixar a inutilização 1-000048213' }).click()
  await dialog.getByLabel('CNPJ').fill('12.345.678/0001-00')
  await dialog.getByLabel('UF').fill('SP')
  await dialog.getByLabel('Série').fill('1')
  await dialog.getByLabel('Modelo').selectOption('55')
  await dialog.getByRole('button', { name: 'Baixar' }).click()
  await dialog.getByText('não é um CNPJ').waitFor()
  await checkAccess(t, page, 'the dialog of a declaration')
  await dialog.getByLabel('CNPJ').fill('12.345.678/0001-95')
  const downloaded = async (button: Locator) => {
    const [file] = await Promise.all([page.waitForEvent('download'), button.click()])
    return readFileSync(await file.path(), 'utf8')
  }
  t.match(
    await downloaded(dialog.getByRole('button', { name: 'Baixar' })),
    '<nNFIni>48213</nNFIni><nNFFin>48213</nNFFin>',
  )
  await dialog.getByRole('button', { name: 'Fechar' }).click()
  await page.getByText('exportada').waitFor()
  t.equal(JSON.parse(await downloaded(row.getByRole('button', { name: /^Relatório/ }))).to, '000050000')
  await page.getByLabel('Número de um documento').fill('1-000048211')
  await page.getByRole('button', { name: 'Consultar' }).click()
  await dialog.getByText('1-000048211: em um documento').waitFor()
  await dialog.getByRole('button', { name: 'Fechar' }).click()
  await page.getByRole('button', { name: 'Informar a resposta da Sefaz 1-000048213' }).click()
  await dialog.getByLabel('Na Sefaz').selectOption('accepted')
  await dialog.getByLabel('Protocolo').fill('135260000000001')
  await dialog.getByRole('button', { name: 'Salvar a resposta' }).click()
  await page.getByRole('button', { name: /^Outras lacunas/ }).click()
  await page.getByText('aceita 135260000000001').waitFor()

  await go(page, 'locks')
  const lock = page.locator('tbody tr', { hasText: 'SA1000001' })
  await lock.locator('[data-label="Quem espera"]').getByText('joao').waitFor()
  await page.getByRole('button', { name: 'Liberar SA1000001' }).click()
  await dialog.getByLabel('Motivo').fill('a tela travou')
  await dialog.getByRole('button', { name: 'Liberar' }).click()
  await lock.locator('[data-label="Com quem"]').getByText('joao').waitFor()
})

/** The cluster of this scene has no identity at the vendor's service; then the page meets one that has. */
async function sendUsage(t: Test, page: Page): Promise<void> {
  const dialog = page.getByRole('dialog')
  const button = page.getByRole('button', { name: 'Enviar ao fornecedor' })
  await go(page, 'usage')
  await button.click()
  await dialog.getByText('Este cluster não tem um ID de instalação').waitFor()
  await dialog.getByRole('button', { name: 'Fechar' }).click()
  const usage = [{ day: '2026-12-22', product: 11, unitMs: 7_200_000, checkouts: 3, peak: 2, denied: 1 }]
  const answers = {
    'activation.get': { state: 'active' },
    'activation.request': { file: JSON.stringify({ body: { usage } }), code: '', page: 'https://vendor' },
    'activation.refresh': { installed: false },
  }
  const asked: unknown[] = []
  for (const [op, json] of Object.entries(answers)) {
    await page.route(`**/v1/ops/${op}`, (route) => {
      asked.push(route.request().postDataJSON())
      return route.fulfill({ json })
    })
  }
  await button.click()
  await dialog.getByText('Vai o uso de 1 dia').waitFor()
  await dialog.getByText('O texto exato do pedido').click()
  await dialog.getByText(JSON.stringify({ body: { usage } })).waitFor()
  await checkAccess(t, page, 'the dialog of the usage')
  await dialog.getByRole('button', { name: 'Enviar agora' }).click()
  await page.getByText('O fornecedor recebeu o uso de 1 dia.').waitFor()
  t.same(asked, [null, { sendUsage: true }, { sendUsage: true }])
  await page.unrouteAll()
}

await t.test('a click on a company shows its products, and then who has them', async (t) => {
  const page = await signIn(t, 'monitor')
  await go(page, 'companies')
  await page.getByRole('link', { name: '02', exact: true }).click()
  const row = page.locator('tbody tr', { hasText: 'Light user' })
  await row.locator('th', { hasText: '02' }).waitFor()
  await checkAccess(t, page, 'products of a company')
  await row.getByRole('link').click()
  await page.waitForURL(/connections\?company=02&productId=11$/)
  await go(page, 'usage?by=day')
  await page.locator('tbody tr').getByText('não enviado (configuração)').first().waitFor()
  await checkAccess(t, page, 'the use of each day')
})

await t.test('a tab that was open during an upgrade says so', async (t) => {
  const page = await signIn(t, 'monitor')
  const reported = await page.evaluate(
    () =>
      new Promise<string>((resolve) => {
        const source = new EventSource('/v1/monitor/now')
        source.addEventListener('now', ({ data }) => {
          source.close()
          resolve(data)
        })
      }),
  )
  t.match(JSON.parse(reported).pages, /^[0-9a-f]{12}$/)
  t.equal(await page.getByText('O Tranca foi atualizado').count(), 0)
  // The first stream is silent: its address has moved to another machine. A stream ends after a minute; here each of the
  // others ends at once, and the last one comes from another version.
  let streams = 0
  await page.route('**/v1/monitor/now', (route) => {
    if (++streams === 1) return
    const data = JSON.stringify({ ...JSON.parse(reported), ...(streams > 2 && { pages: 'newer' }) })
    return route.fulfill({
      contentType: 'text/event-stream',
      body: `retry: 100\nevent: now\ndata: ${data}\n\n`,
    })
  })
  await page.reload()
  await page.getByText('O Tranca foi atualizado').waitFor()
  await page.getByRole('button', { name: 'Recarregar' }).click()
  await page.getByText('O Tranca foi atualizado').waitFor({ state: 'detached' })
  await page.waitForSelector('.figures')
})

await t.test('administrators change rules, policy, people and the key', async (t) => {
  const page = await signIn(t, 'admin')
  const dialog = page.getByRole('dialog')
  await go(page, 'rules')
  await page.getByRole('button', { name: 'Nova regra' }).click()
  await checkAccess(t, page, 'the dialog of a rule')
  await dialog.getByLabel('Regra').selectOption('max')
  await dialog.getByLabel('Número do produto').fill('11')
  await dialog.getByRole('button', { name: 'Salvar a regra' }).click()
  await dialog.getByText('Diga o nome').waitFor()
  await dialog.getByLabel('Nome').fill('<b>02</b>')
  await dialog.getByLabel('Unidades').fill('50')
  await dialog.getByText(/<b>02<\/b>.* indica um agrupador/).waitFor()
  await dialog.getByText('Esta mudança não barra ninguém').waitFor()
  await dialog.getByRole('button', { name: 'Salvar a regra' }).click()
  await page.getByText('Regras, versão 2').waitFor()
  await page.locator('tbody tr', { hasText: '<b>02</b>' }).getByRole('button').click()
  await dialog.getByRole('button', { name: 'Remover' }).click()
  await page.getByText('Regras, versão 3').waitFor()
  await page.getByRole('button', { name: 'Comparar com a versão 2' }).click()
  await dialog.locator('tbody tr', { hasText: '<b>02</b>' }).getByText('volta').waitFor()
  await checkAccess(t, page, 'the dialog of earlier rules')
  await dialog.getByRole('button', { name: 'Voltar a estas regras' }).click()
  await page.getByText('Regras, versão 4').waitFor()
  await page.locator('tbody tr', { hasText: '<b>02</b>' }).waitFor()

  await sendUsage(t, page)

  await page.goto(`${scene.gateway.url}/monitor/policy`)
  await page.getByLabel('Suporte').fill('Help desk')
  await page.getByLabel('Endereço destas páginas').fill('licencas.example.com')
  await page.getByText('Comece com https://').waitFor()
  await page.getByLabel('Endereço destas páginas').fill('https://licencas.example.com')
  await page.getByRole('button', { name: 'Salvar' }).click()
  await page.getByText('Vale agora').waitFor()
  await page.getByLabel('Uso e recusas').selectOption('7')
  await dialog.getByRole('button', { name: 'Apagar os mais antigos' }).click()
  await page.getByText('Os registros mais antigos foram apagados').waitFor()

  await go(page, 'users')
  await page.getByRole('button', { name: 'Incluir pessoa' }).click()
  await dialog.getByLabel('Nome').fill('marina.luz')
  await dialog.getByLabel('Senha nova').fill('curta')
  await dialog.getByRole('button', { name: 'Salvar' }).click()
  await dialog.locator('.error').waitFor()
  await dialog.getByLabel('Senha nova').fill(password)
  await dialog.getByRole('button', { name: 'Salvar' }).click()
  await page.getByRole('button', { name: 'Mudar marina.luz' }).waitFor()
  await signIn(t, 'marina.luz')
  await page.getByRole('button', { name: 'Remover marina.luz' }).click()
  await dialog.getByRole('button', { name: 'Remover' }).click()
  await page.getByRole('button', { name: 'Mudar marina.luz' }).waitFor({ state: 'detached' })

  await go(page, 'named')
  await page.getByRole('button', { name: 'Nomear' }).click()
  await dialog.getByText(/30 Named user/).waitFor({ state: 'attached' })
  await dialog.getByLabel('Usuário').fill('contador.externo')
  await dialog.getByRole('button', { name: 'Nomear' }).click()
  // All units are taken: the answer says so, and the dialog stays.
  await dialog.getByRole('alert').waitFor()
  await dialog.getByRole('button', { name: 'Cancelar' }).click()
  await page
    .getByRole('button', { name: /^Tirar / })
    .first()
    .click()
  await dialog.getByRole('button', { name: 'Tirar' }).click()
  await page.getByText(/não tem mais a unidade/).waitFor()
  await page.getByRole('button', { name: 'Importar' }).click()
  // Somebody closes the window in which a file is chosen: this dialog stays.
  await dialog.getByLabel('Escolher arquivo').dispatchEvent('cancel')
  await dialog.getByLabel('Logins').fill('login;nome\ncontador.externo;Ana\n"auditoria";Rui\n')
  await dialog.getByRole('button', { name: 'Nomear 2 usuários' }).click()
  await dialog.getByText(/não (foi|foram) nomead/).waitFor()
  await dialog.getByRole('button', { name: 'Cancelar' }).click()

  await go(page, 'authorization')
  const install = (text: string) =>
    page
      .locator('input[type=file]')
      .setInputFiles({ name: 'key', mimeType: 'text/plain', buffer: Buffer.from(text) })
  await install('this is no key')
  await dialog.getByText('Esta chave não serve').waitFor()
  await dialog.getByRole('button', { name: 'Fechar' }).click()
  await install(scene.nextKey)
  await dialog.getByText('Produtos que saem: 21').waitFor()
  await dialog.getByRole('button', { name: 'Instalar chave' }).click()
  await page.getByText('A chave 2 está em vigor').waitFor()
  await page.getByRole('button', { name: 'Atualizar licenças' }).click()
  // This cluster has no service of the vendor to ask.
  await dialog.getByText('As licenças ficam como estão').waitFor()
  await dialog.getByRole('button', { name: 'Fechar' }).click()
  await go(page, 'audit')
  await page.getByText('a chave de licença 2 foi instalada').waitFor()
  const cut = await page
    .locator('tbody th')
    .evaluateAll((cells) => cells.filter((cell) => cell.scrollWidth > cell.clientWidth).length)
  t.equal(cut, 0, 'the timeline hides no text')
})

await t.test('each export has the rows, the columns and the time zone of its table', async (t) => {
  const [session] = scene.sessions
  const place = { owner: 'fiscal', name: 'NFE-9', scope: { company: '01', branch: '0101' } }
  const spec = { kind: 'gapless', digits: 'decimal', width: 3, prefix: '', start: '001' } as const
  await session!.request({ op: 'sequence.define', name: place.name, spec })
  await session!.request({ op: 'sequence.configure', name: place.name, mustFile: true })
  for (const _ of ['accepted', 'open']) await session!.request({ op: 'sequence.reserve', ...place, ttlMs: 0 })
  for (const value of ['001', '002']) {
    await session!.request({ op: 'sequence.rollback', ...place, value })
    await session!.request({
      op: 'sequence.gap',
      ...place,
      from: value,
      to: value,
      reason: `the form ${value} was torn`,
    })
  }
  const { gaps } = await session!.request({ op: 'sequence.gaps', namespace: 'production', name: place.name })
  const protocol = '135260000012345'
  const filing = { op: 'sequence.file', owner: 'fiscal', name: place.name, gaps: [gaps[0]!.id] } as const
  await session!.request({ ...filing, state: 'filed' })
  await session!.request({ ...filing, state: 'accepted', protocol })
  const views = [
    ...pageNames,
    'history?hours=168&product=11',
    'companies?by=companyProduct',
    ...['feature', 'user', 'hour', 'day'].map((by) => `usage?by=${by}`),
    'connections?company=02&sort=user',
    'audit?show=faults',
  ]
  for (const locale of ['en', 'pt-BR']) {
    const page = await signIn(t, 'admin', { locale })
    const link = page.locator('main a[download]')
    const compared: string[] = []
    for (const path of views) {
      await go(page, path)
      if ((await link.count()) === 0) continue
      compared.push(path)
      let differences: string[] = []
      // Hours of use and the history grow between the two readings, so wait for a moment at which they stand still.
      const isSettled = async () => {
        differences = await differencesOf(link, locale)
        if (differences.length > 0) await go(page, path)
        return differences.length === 0
      }
      await until(`${path} equals its export`, isSettled, { timeoutMs: 15_000 }).catch(() => undefined)
      t.strictSame(differences.slice(0, 3), [], `${path}, ${locale}`)
    }
    t.equal(compared.length, 22, `the pages with an export: ${compared}`)

    await go(page, 'numbers?name=NFE-9')
    await page.getByRole('button', { name: /^(Other gaps|Outras lacunas)/ }).click()
    const card = page.locator('.cards > li', { hasText: protocol })
    const text = await card.innerText()
    const [titles = [], ...rows] = await exportOf(page.locator('a[href*="numbers/open"]'), locale)
    t.equal(rows.length, 1, 'the open gap is not among them')
    t.equal(rows[0]![titles.findIndex((title) => /^Protocolo?$/.test(title))], protocol)
    t.strictSame(
      rows[0]!.slice(0, -1).filter((value) => !shows(text, value, { language: locale, isOwn: false })),
      [],
    )
  }
  const page = await signIn(t, 'admin', { locale: 'en' })
  await go(page, 'history?hours=24&product=11')
  t.equal(
    await page.locator('tbody td').first().innerText(),
    '60',
    'the hours of one product have only its units',
  )
})

await t.test(
  'a product over its limit is shown on every page, and no dialog promises its unit',
  async (t) => {
    await scene.shrinkContract({ 11: 2, 12: 0, 30: 1 })
    const page = await signIn(t, 'admin', { locale: 'en' })
    const over = /Light user \(11\) is over its limit: \d+ of 2 in use/
    for (const path of pageNames) {
      await follow(page, path)
      await page.getByText(over).first().waitFor()
      await page
        .getByText(/Fiscal user \(12\) is no longer in the license key/)
        .first()
        .waitFor()
    }
    for (const viewport of [small, telephone, desktop]) {
      await page.setViewportSize(viewport)
      await go(page, 'licenses')
      await checkWidth(t, page, 'products over their limit')
      await checkTables(t, page, 'products over their limit')
    }
    await checkAccess(t, page, 'products over their limit')
    t.match(await page.locator('tbody tr.full').first().innerText(), /Fiscal user.*not in the key/s)
    const link = page.locator('main a[download]')
    t.strictSame(await differencesOf(link, 'en'), [])
    const dialog = page.getByRole('dialog')
    for (const [path, button, words] of [
      ['connections?productId=11', /^Release /, /^No unit becomes free, and nobody else gets in: \d+ of 2/],
      ['connections?productId=30', /^Release /, /^No unit becomes free: it is a named unit/],
      ['named', /^Unassign /, /^No unit becomes free, and nobody else gets in: \d+ of 1/],
    ] as const) {
      await go(page, path)
      await page.getByRole('button', { name: button }).first().click()
      await dialog.getByText(words).waitFor()
    }
    await t.rejects(scene.sessions[0]!.owner('late').license({ module: 3 }, { user: 'late' }), {
      code: 'exhausted',
    })
    await page.goto(`${scene.gateway.url}/monitor/`)
    const { missing } = await scene.sessions[0]!.request({ op: 'license.denials', limit: 1, missing: true })
    await page.getByRole('button', { name: /^Ask for/ }).waitFor()
    await page.getByText(`${missing!.find(({ product }) => product === 11)!.units} × Light user`).waitFor()
  },
)

await t.test('if nothing is kept, no page says that nobody was refused', async (t) => {
  const [session] = scene.sessions
  const { version, rules } = await session!.request({ op: 'license.rulesGet' })
  await session!.request({ op: 'license.rules', version: version + 1, rules, usageDays: 0 })
  await t.rejects(session!.owner('later').license({ module: 3 }, { user: 'later' }), { code: 'exhausted' })
  const page = await signIn(t, 'monitor', { locale: 'en' })
  for (const path of ['overview', 'refusals']) {
    await follow(page, path)
    await page.getByText('People may have been refused').waitFor()
    t.notMatch(
      await page.locator('main').innerText(),
      /nobody (was|is)|no refusals|no license was refused/i,
      path,
    )
  }
})

await t.test('the leader is killed while somebody looks: the page says so, and goes on', async (t) => {
  const page = await signIn(t, 'admin')
  await go(page, 'cluster')
  const outlooks = (text: string) => page.locator('.places .badge', { hasText: text })
  await outlooks('o cluster continua').nth(2).waitFor()
  const before = await scene.cluster.leader()
  const follower = scene.cluster.members.find(({ name }) => name !== before.name)!.name
  const rowOf = (name: string) => page.locator('tbody tr', { hasText: name })
  const dialog = page.getByRole('dialog')
  const drain = dialog.getByRole('button', { name: /^Drenar/ })
  await rowOf(follower).getByRole('button', { name: 'Drenar' }).click()
  await dialog.getByText(`${follower} pode parar`).waitFor()
  t.notMatch(await dialog.innerText(), /passa a liderança|mesmo assim/)
  await dialog.getByLabel('Duração').selectOption('7200000')
  const [sent] = await Promise.all([page.waitForRequest('**/member.drain'), drain.click()])
  t.equal(sent.postDataJSON().forMs, 7_200_000)
  await rowOf(follower).getByRole('button', { name: 'Devolver ao serviço' }).click()
  await rowOf(follower).getByRole('button', { name: 'Drenar' }).waitFor()
  await scene.cluster.kill(before.name)
  await page.locator('tbody tr', { hasText: before.name }).getByText('não responde').waitFor()
  const after = await scene.cluster.leader()
  await page.locator('.facts b', { hasText: after.name }).waitFor()
  await outlooks('o cluster para').nth(1).waitFor()
  await page
    .getByRole('img', { name: /^Pedidos por segundo/ })
    .locator('canvas')
    .waitFor()
  await rowOf(after.name).getByRole('button', { name: 'Drenar' }).click()
  await dialog.getByText(`Não pare ${after.name}`).waitFor()
  t.equal(await drain.isDisabled(), true)
  await dialog.getByRole('checkbox').check()
  await drain.click({ trial: true })
  await checkAccess(t, page, 'the dialog of a drain')
  await page.keyboard.press('Escape')
  // Without a majority nobody leads: the last state is shown, with its age.
  await scene.cluster.kill(after.name)
  await page.getByText(/^O cluster está sem líder há/).waitFor()
  await page.goto(`${scene.gateway.url}/monitor/`)
  await page.waitForSelector('[data-stale] .figures')
  await checkAccess(t, page, 'without a leader')
  const late = await signIn(t, 'keyUser')
  await late.getByText('Você só pode consultar').waitFor()
  await late.locator('.verdict .bad', { hasText: 'Números, travas e licenças NÃO FUNCIONAM' }).waitFor()
  t.equal(await late.locator('.verdict, .notice').first().getAttribute('class'), 'verdict', 'it comes first')
  t.equal(await late.locator('.cards > .bad').count(), 1, 'two dead members are one cause')
  const readMs = Date.now() - 240_000
  const old = { rows: [], kept: [], total: 0, all: 0, counts: {}, atMs: readMs, ageMs: 240_000 }
  await late.route('**/v1/monitor/holdings?*', (route) => route.fulfill({ json: old }))
  await follow(late, 'locks')
  const readAt = new Date(readMs).toLocaleTimeString('pt-BR', { timeZone: 'America/Sao_Paulo' })
  await late.locator('.notice', { hasText: readAt }).waitFor()
  await late.locator('.live', { hasText: /há 4\smin/ }).waitFor()
  await scene.cluster.restart(before.name)
  await late.getByText('Você só pode consultar').waitFor({ state: 'detached' })
  await page.getByText(/^O cluster está sem líder há/).waitFor({ state: 'detached' })
  await page.waitForSelector('.live:not([data-stale])')
  await scene.cluster.restart(after.name)
  await scene.cluster.whenReady()
})

t.same(scene.defects, [], 'the gateway has met no defect')
