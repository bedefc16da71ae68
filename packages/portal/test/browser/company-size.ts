import { checkAccess } from '@tranca/web/testing'
import type { Page } from 'playwright-core'
import type { Test } from 'tap'
import type { Texts } from '../../src/texts/index.ts'

/** On the page of terms that wait for an answer: the size of the company leaves the browser only with the consent. */
export async function tryCompanySize(t: Test, page: Page, { terms, companySize }: Texts): Promise<void> {
  // By keyboard: a toast may lie over the button.
  const sentBy = async (name: string): Promise<number | undefined> => {
    const [response] = await Promise.all([
      page.waitForResponse(/acceptEula$/),
      page.getByRole('button', { name, exact: true }).press('Enter'),
    ])
    t.ok(response.ok())
    return (response.request().postDataJSON() as { employees?: number }).employees
  }
  const consent = page.getByLabel(companySize.consent)
  const employees = page.getByLabel(companySize.employees)
  await consent.check()
  await employees.fill('1x')
  await page.getByText(companySize.noNumber).waitFor()
  await checkAccess(t, page, 'the size of the company')
  await employees.fill('120')
  t.equal(await sentBy(terms.accept), 120)
  await page.getByRole('button', { name: terms.change, exact: true }).waitFor()
  await consent.uncheck()
  t.equal(await sentBy(terms.change), undefined)
}
