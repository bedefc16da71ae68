import { checkAccess } from '@tranca/web/testing'
import type { Locator, Page } from 'playwright-core'
import type { Test } from 'tap'
import { formOf, readForm } from '../../src/pages/desk/contract-form.ts'
import { textsOf } from '../../src/texts/index.ts'
import type { tryDialogs } from './dialogs.ts'
import { emails } from './scene.ts'

const texts = textsOf('pt-BR')
const button = (where: Page | Locator, name: string) => where.getByRole('button', { name, exact: true })

/** What the vendor's staff does with a contract and with accounts, and a person with two customers. */
export async function tryAccounts(
  t: Test,
  { scene, enter, go }: Parameters<typeof tryDialogs>[1],
): Promise<void> {
  const staff = await enter(t, 'desk')
  const dialog = staff.getByRole('dialog')

  await t.test('Today shows no figure before it is known', async (t) => {
    let answer = (): void => undefined
    const held = new Promise<void>((resolve) => {
      answer = resolve
    })
    await staff.route('**/list/cases?*', (route) => held.then(() => route.continue()))
    await staff.goto(`${scene.url}/portal/desk/today`)
    const figures = staff.locator('.figures .figure')
    await figures.first().waitFor()
    t.equal((await figures.allInnerTexts()).join('').trim(), '')
    answer()
    await figures.getByText(/\d/).first().waitFor()
    await staff.unrouteAll({ behavior: 'wait' })
  })

  await t.test('a contract is edited, after a look at what each installation would get', async (t) => {
    const words = texts.contractPage
    await go(staff, 'desk/contracts')
    await staff.getByRole('link', { name: '2026-0417' }).click()
    await button(staff, words.edit).click()
    await dialog.getByLabel('Light user', { exact: true }).fill('100')
    const taxId = dialog.getByLabel(words.fields.taxId, { exact: true })
    await taxId.fill('not a cnpj')
    await button(dialog, words.review).click()
    await dialog.getByText(texts.contracts.expected.taxId!).waitFor()
    await checkAccess(t, staff, 'the fields of a contract')
    await taxId.fill('12345678000195')
    await button(dialog, words.review).click()
    await dialog.getByText('Light user: 330 → 100', { exact: true }).waitFor()
    await dialog.getByText(/^Matriz: Light user \d+ → \d+$/).waitFor()
    const colleague = await scene.hands.person('ivo@vendor.example', { desk: 'clerk' })
    const read = readForm({
      ...formOf(await colleague.ask('contract', { contract: '2026-0417' })),
      salesman: 'Eva',
    })
    await colleague.do('importContracts', { contracts: 'contract' in read ? [read.contract] : [] })
    await button(dialog, words.save).click()
    await dialog.getByText(/^Outra pessoa mudou isto/).waitFor()
    t.equal(await dialog.getByLabel(words.fields.salesman).inputValue(), 'Eva')
    await button(dialog, words.review).click()
    await button(dialog, words.save).click()
    await staff.getByText(words.over('Light user')).waitFor()
    await staff.getByRole('cell', { name: 'Light user: 330 → 100' }).waitFor()
  })

  await t.test('an invitation waits for consent, and each tab stays with its company', async (t) => {
    const ivan = await scene.hands.person('ivan@rio-claro.example')
    await ivan.do('invite', { email: emails.administrator, name: 'Márcia', role: 'administrator' })
    const first = await enter(t, 'administrator')
    await go(first, 'people')
    await checkAccess(t, first, 'an invitation')
    await button(first, texts.access.accept).click()
    await button(first, texts.access.accept).waitFor({ state: 'detached' })
    const second = await first.context().newPage()
    await second.goto(`${scene.url}/portal/companies`)
    await second.getByRole('button', { name: 'Entrar Metalúrgica' }).click()
    await second.locator('header').getByText('Metalúrgica').waitFor()
    await button(first, texts.people.invite).click()
    const form = first.getByRole('dialog')
    await form.getByLabel(texts.people.name).fill('Caio Dias')
    await form.getByLabel(texts.people.email).fill('caio@serra-azul.example')
    await button(form, texts.people.invite).click()
    await first.getByRole('rowheader', { name: 'Caio Dias' }).waitFor()
    const invitations = await scene.hands.service.store.db
      .selectFrom('invitations')
      .select('customer')
      .execute()
    t.strictSame(invitations, [{ customer: 'serra-azul' }])
  })

  await t.test('a second factor is reset, and a person is removed', async () => {
    await go(staff, 'desk/customers?id=serra-azul')
    const reset = button(staff, `${texts.access.reset} Ivone Okabe`)
    await reset.click()
    await dialog.getByLabel(texts.customers.proof).fill('liguei de volta')
    await button(dialog, texts.access.reset).click()
    await reset.waitFor({ state: 'detached' })
    const remove = button(staff, `${texts.people.actionLabels.remove} Ivone Okabe`)
    await remove.click()
    await dialog.getByLabel(texts.access.removeProof).fill('pedido da administradora')
    await button(dialog, texts.people.actionLabels.remove).click()
    await remove.waitFor({ state: 'detached' })
    await staff
      .getByRole('cell', { name: `${emails.reader}; ` })
      .first()
      .waitFor()
  })
}
