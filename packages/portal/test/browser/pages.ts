import { readFileSync } from 'node:fs'
import { parseKeyFile, verifyKey } from '@tranca/license-key'
import { checkAccess, checkWidth, openBrowser, openPage } from '@tranca/web/testing'
import type { BrowserContextOptions, Page } from 'playwright-core'
import t, { type Test } from 'tap'
import { codeAt, stepAt } from '../../src/people/second-factor.ts'
import { tryAccounts } from './accounts.ts'
import { tryDialogs } from './dialogs.ts'
import { tryExports } from './exports.ts'
import { customerPages, deskPages } from './page-names.ts'
import { emails, password, playScene } from './scene.ts'
import { signIn } from './sign-in.ts'
import { trySlips } from './slips.ts'

// npm run test:browser: the pages of the portal in a real browser, with the real service behind them.

const hostile = ['<img src=x onerror=alert(1)>', '\u202Eevil', 'n'.repeat(200), "';--", '{{constructor}}']
const telephone = { width: 390, height: 844 }
const small = { width: 1024, height: 768 }
/** Pixels at the edge of a list that nobody misses. */
const spare = 8

// Chromium takes turns with others on a small machine.
t.setTimeout(1_500_000)
const scene = await playScene(hostile)
const browser = await openBrowser()
t.teardown(async () => {
  await browser.close()
  await scene.close()
})

/** The machine may be busy. */
const open = (t: Test, options: BrowserContextOptions = {}): Promise<Page> =>
  openPage(t, { browser, url: scene.url, timeoutMs: 120_000, ...options })

async function enter(t: Test, who: keyof typeof emails, options?: BrowserContextOptions): Promise<Page> {
  const page = await open(t, options)
  await signIn(page, scene, who)
  return page
}

async function go(page: Page, path: string): Promise<void> {
  await page.goto(`${scene.url}/portal/${path}`)
  await page.locator('h1').waitFor()
  // The data is there, too: nothing is grey any more.
  await page.locator('main .panel, main .table-box, main .notice').first().waitFor()
  await page.locator('.bone').first().waitFor({ state: 'detached' })
}

/** Lists whose last columns are out of sight. */
function wideLists(page: Page): Promise<readonly string[]> {
  return page
    .locator('.table-scroll')
    .evaluateAll(
      (lists, most) =>
        lists
          .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth + most)
          .map((list) => `${list.ariaLabel}: ${list.scrollWidth} of ${list.clientWidth}`),
      spare,
    )
}

await t.test('sign-in: password, code, company', async (t) => {
  const page = await open(t)
  await page.goto(`${scene.url}/portal/`)
  await page.waitForSelector('h1')
  await checkAccess(t, page, 'sign-in')
  await page.fill('input[name=email]', emails.administrator)
  await page.fill('input[name=password]', 'errada')
  await page.press('input[name=password]', 'Enter')
  await page.getByText('E-mail ou senha não conferem.').waitFor()
  await page.getByText('Restam 4 tentativas').waitFor()
  await page.fill('input[name=password]', password)
  await page.press('input[name=password]', 'Enter')
  await page.fill('input[name=code]', '000000')
  await page.press('input[name=code]', 'Enter')
  await page.locator('.field .error').waitFor()
  await checkAccess(t, page, 'a wrong code')
  await page.fill('input[name=code]', scene.code())
  await page.press('input[name=code]', 'Enter')
  await page.getByText('Escolha a empresa').waitFor()
  await checkAccess(t, page, 'the choice of a company')
  await page.getByRole('button', { name: 'Entrar Serra Azul Transportes' }).click()
  await page.getByText('Serra Azul Transportes Ltda. não tem contrato').waitFor()
  await page.locator('.notice').getByText('Contrato em: Alimentos Serra Azul S.A.').waitFor()
})

await t.test('without a mail server, a forgotten password says whom to ask, for any address', async (t) => {
  const { settings } = scene.hands.service
  Object.assign(settings, { lacksMail: true })
  t.teardown(() => void Object.assign(settings, { lacksMail: false }))
  const page = await open(t)
  for (const email of [emails.reader, 'nobody@serra-azul.example']) {
    await page.goto(`${scene.url}/portal/`)
    await page.getByRole('button', { name: 'Esqueci a senha' }).click()
    await page.fill('input[name=email]', email)
    await page.press('input[name=email]', 'Enter')
    await page.getByText(email).waitFor()
    t.equal(await page.locator('h1').innerText(), 'Peça o link ao fornecedor')
  }
})

await t.test('Today says how to start a signing process that does not answer', async (t) => {
  const page = await enter(t, 'desk')
  const { signer } = scene.hands.service
  const { ask } = signer
  t.teardown(() => void Object.assign(signer, { ask }))
  const notices = page.locator('main .notice', { hasText: 'tranca-vendor sign-agent' })
  await go(page, 'desk/today')
  t.equal(await notices.count(), 0)
  signer.ask = () => Promise.reject(new Error('the signing process is down'))
  await go(page, 'desk/today')
  await notices.waitFor()
  await checkAccess(t, page, 'Today without the signing process')
})

await t.test('every page, on a telephone and on a small screen, in both languages', async (t) => {
  const ofCustomer = [...customerPages, `installations?id=${scene.ids.copied}`]
  const ofDesk = [...deskPages, `desk/installations?id=${scene.ids.main}`]
  for (const [who, pages, locale, viewport, colorScheme] of [
    ['administrator', ofCustomer, 'pt-BR', telephone, 'light'],
    ['administrator', ofCustomer, 'en', small, 'dark'],
    ['desk', ofDesk, 'en', telephone, 'light'],
    ['desk', ofDesk, 'pt-BR', small, 'dark'],
  ] as const) {
    const page = await enter(t, who, { locale, viewport, colorScheme })
    for (const path of pages) {
      const what = `${path}, ${locale}, ${viewport.width}, ${colorScheme}`
      await go(page, path)
      await checkAccess(t, page, what)
      await checkWidth(t, page, what)
      if (who === 'desk') t.same(await wideLists(page), [], `${what}: no list is wider than the page`)
    }
  }
})

await t.test('the menu of a telephone closes when a page was chosen', async (t) => {
  const page = await enter(t, 'technical', { viewport: { width: 390, height: 844 } })
  await page.getByRole('link', { name: 'Menu' }).click()
  await page.getByRole('link', { name: 'Emergência' }).click()
  await page.getByRole('heading', { name: 'Chave de emergência' }).waitFor()
  await page.locator('#nav').waitFor({ state: 'hidden' })
})

await t.test('exports', (t) => tryExports(t, { scene, enter, go }))

await t.test('slips', (t) => trySlips(t, { scene, enter, go }))

await t.test('files and long texts', (t) => tryDialogs(t, { scene, enter, go }))

await t.test('units are distributed within the contract', async (t) => {
  const page = await enter(t, 'administrator')
  await go(page, 'licenses')
  const cell = page.getByLabel('Light user, Nordeste, produção')
  const before = Number(await cell.inputValue())
  await cell.fill('9999')
  await page.getByText(/Tire \d+ unidades/).waitFor()
  t.ok(await page.getByRole('button', { name: 'Salvar' }).isDisabled())
  await checkAccess(t, page, 'a row above the contract')
  await cell.fill(String(before + 2))
  await cell.press('Enter')
  await page.getByText('Distribuição salva.').waitFor()
  await page.reload()
  await cell.waitFor()
  t.equal(await cell.inputValue(), String(before + 2))

  const reader = await enter(t, 'reader')
  await go(reader, 'licenses')
  await reader.getByText('Só administradores da empresa distribuem unidades.').waitFor()
  t.equal(await reader.locator('main input').count(), 0)
})

await t.test('an emergency key comes as a file and as a picture, and counts once a day', async (t) => {
  const page = await enter(t, 'technical', { acceptDownloads: true })
  await go(page, `emergency?id=${scene.ids.main}`)
  const action = page.getByRole('button', { name: 'Gerar chave de hoje' })
  await action.click()
  await page.getByText('Diga em uma frase o que aconteceu.').waitFor()
  const files: string[] = []
  for (const reason of ['falta de energia', 'a mesma\nfalta']) {
    await page.getByLabel('Motivo').fill(reason)
    await action.click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('img', { name: 'Código QR com a chave' }).waitFor()
    await checkAccess(t, page, 'a given key')
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      dialog.getByRole('button', { name: 'Baixar o arquivo' }).click(),
    ])
    files.push(readFileSync(await download.path(), 'utf8'))
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })
  }
  t.equal(files[0], files[1])
  const read = parseKeyFile(files[0]!)
  t.ok(read.ok && verifyKey(read.key, scene.hands.publicKeyPem).ok)
  await page.getByText('A chave de hoje já existe.').waitFor()
})

await t.test('a new id comes with its command, and a copied cluster is found', async (t) => {
  const page = await enter(t, 'administrator')
  const dialog = page.getByRole('dialog')
  await go(page, 'installations')
  await page.getByRole('button', { name: 'Novo id' }).click()
  await dialog.getByRole('button', { name: 'Criar o id' }).click()
  await dialog.getByText('Preencha: nome.').waitFor()
  await dialog.getByLabel('Nome').fill('<b>Sul</b>')
  await checkAccess(t, page, 'the dialog of a new id')
  await dialog.getByRole('button', { name: 'Criar o id' }).click()
  t.match(await dialog.locator('code').last().innerText(), /^tranca activate TR-\S+ --code \S+$/)
  await dialog.getByRole('button', { name: 'Já copiei' }).click()
  await page.getByRole('link', { name: '<b>Sul</b>' }).waitFor()
  await page.getByRole('link', { name: 'Nordeste' }).click()
  await page.getByText('Dois clusters usam este id, e por isso a renovação parou.').waitFor()
  await page.locator('tr', { hasText: 'srv-recife' }).getByRole('button', { name: 'Ficar com este' }).click()
  await dialog.getByRole('button', { name: 'Ficar com este' }).click()
  await page.getByText('Duplicidade resolvida.').waitFor()
})

await t.test('the desk imports contracts after it saw the differences, and answers requests', async (t) => {
  const page = await enter(t, 'desk')
  const dialog = page.getByRole('dialog')
  await go(page, 'desk/contracts')
  await page.getByRole('button', { name: 'Importar contratos' }).click()
  const table = (rows: readonly string[]) => ({
    name: 'contratos.csv',
    mimeType: 'text/csv',
    buffer: Buffer.from(
      ['contract;customer;customerName;taxId;validUntil;product;quantity', ...rows].join('\n'),
    ),
  })
  const file = dialog.getByLabel('Arquivo')
  await file.setInputFiles(table(['2027-1;novo;Novo Ltda.;1;2027-12-31;dez;5']))
  await dialog.getByText('Linha 2: produto e quantidade são números inteiros (dez).').waitFor()
  await file.setInputFiles(table(['2027-1;novo;Novo Ltda.;1;2027-12-31;10;5', '2027-1;;;;;999;5']))
  await dialog.getByText('Linha 3, coluna product: “999” não é aceito.').waitFor()
  await file.setInputFiles(table(['2027-1;novo;Novo Ltda.;1;2027-12-31;10;5']))
  await dialog.getByText('novo', { exact: true }).waitFor()
  await checkAccess(t, page, 'differences of an import')
  await dialog.getByRole('button', { name: 'Importar 1 contrato' }).click()
  await page.getByText('1 contrato importado.').waitFor()
  await page.getByRole('link', { name: 'Novo Ltda.' }).waitFor()

  await go(page, 'desk/today')
  const row = page.locator('tr', { hasText: 'Mais 40 unidades' })
  await row.getByRole('button', { name: /^Assumir/ }).click()
  await row.getByRole('button', { name: /^Encerrar/ }).click()
  await dialog.getByLabel('Resposta ao cliente').fill('Proposta enviada por e-mail.')
  await dialog.getByRole('button', { name: 'Encerrar' }).click()
  await row.waitFor({ state: 'detached' })
  const customer = await enter(t, 'administrator')
  await go(customer, 'requests')
  await customer.getByText('Proposta enviada por e-mail.').waitFor()
})

await t.test('contracts and accounts', (t) => tryAccounts(t, { scene, enter, go }))

await t.test('an invited administrator chooses a password, and ties a telephone', async (t) => {
  const { hands, url } = scene
  const email = 'nora@aurora.example'
  const renata = await hands.person(emails.desk, { desk: 'supervisor' })
  const who = { customer: 'aurora', email, name: 'Nora Lacerda' }
  await renata.do('setFirstAdministrator', { ...who, proof: 'called back' })
  const { data } = await hands.service.store.db
    .selectFrom('mails')
    .select('data')
    .where('recipient', '=', email)
    .executeTakeFirstOrThrow()
  const { pathname, search } = new URL(data.link!)
  const page = await open(t)
  await page.goto(`${url}${pathname}${search}`)
  await page.fill('input[name=password]', 'curta')
  await page.press('input[name=password]', 'Enter')
  await page.getByText('Curta demais').waitFor()
  await page.fill('input[name=password]', password)
  await page.fill('input[name=again]', password)
  await page.press('input[name=again]', 'Enter')
  await page.getByText('Senha salva').waitFor()
  await page.getByRole('button', { name: 'Entrar' }).click()
  await page.fill('input[name=email]', email)
  await page.fill('input[name=password]', password)
  await page.press('input[name=password]', 'Enter')
  const secret = await page.locator('code').innerText()
  await checkAccess(t, page, 'the second factor')
  await page.fill('input[name=code]', codeAt(secret, stepAt(hands.nowMs)))
  await page.press('input[name=code]', 'Enter')
  await page.getByText('Ainda não há onde distribuir').waitFor()
  await page.getByText('Os termos de uso esperam').waitFor()
})
