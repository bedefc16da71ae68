import { withSession } from '@tranca/client'
import { hashPassword } from '@tranca/web/server'
import { openBrowser } from '@tranca/web/testing'
import { DrillError } from '../../errors.ts'
import type { Rig } from '../../rig.ts'
import type { Clerk, Settled, Task } from './clerk.ts'
import { PATIENCE_MS } from './judge.ts'

const USER = { name: 'clerk', password: 'the password of the drill' }

type Page = Awaited<ReturnType<Awaited<ReturnType<typeof openBrowser>>['newPage']>>

/** Puts the numbers right on the monitor's page Numbers, in Chromium. */
export async function browserClerk(rig: Rig, defer: (close: () => Promise<void>) => void): Promise<Clerk> {
  const user = {
    op: 'user.set',
    name: USER.name,
    role: 'admin',
    password: await hashPassword(USER.password),
  } as const
  await withSession({ ...rig.members.network, addresses: rig.addresses, namespace: 'default' }, (session) =>
    session.request(user),
  )
  const [url] = (await rig.openGateways(1)).urls
  const browser = await openBrowser()
  defer(() => browser.close())
  // Only the cluster's own authority has signed the gateway's certificate.
  const page = await browser.newPage({ locale: 'en', ignoreHTTPSErrors: true })
  page.setDefaultTimeout(PATIENCE_MS)
  return {
    async settle(task) {
      try {
        await open(page, `${url}/monitor/numbers`)
        return await settleOn(page, task)
      } catch (error) {
        const shown = await page.locator('body').innerText()
        throw new DrillError('COMMAND_FAILED', `${(error as Error).message}\nThe page shows:\n${shown}`)
      } finally {
        await page.goto('about:blank')
      }
    },
  }
}

async function open(page: Page, url: string): Promise<void> {
  await page.goto(url)
  await page.locator('.settle, input[name=password]').waitFor()
  if (await page.locator('.settle').isVisible()) return
  await page.getByLabel('Name').fill(USER.name)
  await page.getByLabel('Password').fill(USER.password)
  await page.getByLabel('Password').press('Enter')
}

async function settleOn(page: Page, { namespace, name, file, answers }: Task): Promise<Settled> {
  const panel = page.locator('.settle')
  const step = async (route: string, act: () => Promise<unknown>) => {
    const [response] = await Promise.all([page.waitForResponse(`**/v1/monitor/numbers/${route}`), act()])
    await page.locator('.settle[aria-busy=false]').waitFor()
    if (!response.ok()) throw new Error(`${route}: status ${response.status()}`)
  }
  await panel.locator('input[multiple]:enabled').waitFor()
  if (await panel.locator('select[name=namespace]').isVisible())
    await panel.locator('select[name=namespace]').selectOption(namespace)
  await panel.getByLabel('Sequence', { exact: true }).fill(name ?? '')
  await step('plan', () =>
    file === undefined
      ? panel.getByRole('button', { name: 'without a list' }).click()
      : panel.getByLabel('Invoices or report').setInputFiles(file),
  )
  for (;;) {
    const asked = await attributesOf(page, '.question', 'data-question')
    // The optional ones are last on the page, and may make the other one needless.
    const at = asked.findLastIndex((id) => id in answers)
    if (at < 0) break
    const [question, answer] = [panel.locator('.question').nth(at), answers[asked[at]!]!]
    if (!(await question.isVisible())) await panel.locator('.optional summary').click()
    for (const field of await question.locator('input[name]').all()) {
      const last = answers[(await field.getAttribute('name'))!]
      if (last !== undefined) await field.fill(last)
    }
    const isYesOrNo = answer === 'yes' || answer === 'no'
    if (!isYesOrNo) await question.getByRole('textbox').fill(answer)
    await step('plan', () => question.getByRole('button', { name: isYesOrNo ? answer : 'Answer' }).click())
  }
  const unanswered = await attributesOf(page, '.question.needed', 'data-question')
  const apply = panel.getByRole('button', { name: /^Apply/ })
  const applies = unanswered.length === 0 && (await apply.isVisible())
  if (applies) await step('apply', () => apply.click())
  return {
    steps: applies
      ? Number.parseInt(await panel.getByText(/^\d+ changes? (was|were) made/).innerText(), 10)
      : 0,
    open: [...unanswered, ...(await attributesOf(page, '.lines:is(.bad, .warn) li', 'data-code'))],
  }
}

async function attributesOf(page: Page, selector: string, attribute: string): Promise<string[]> {
  const found = await page.locator(selector).all()
  return Promise.all(found.map(async (one) => (await one.getAttribute(attribute)) ?? ''))
}
