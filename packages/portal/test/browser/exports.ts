import { readFileSync } from 'node:fs'
import type { Test } from 'tap'
import { textsOf } from '../../src/texts/index.ts'
import type { tryDialogs } from './dialogs.ts'

const texts = textsOf('en')
const timezoneId = 'Asia/Tokyo'

/** Letters and digits only: a cell of two lines has brackets in an export, and none on its page. */
const plain = (text: string) => text.replace(/[^\p{L}\p{N}]/gu, '')

function cellsOf(line: string): readonly string[] {
  return [...`${line},`.matchAll(/("(?:[^"]|"")*"|[^,]*),/g)].map(([, cell]) => cell!)
}

/** Compares each table that has an export with that export. */
export async function tryExports(t: Test, { enter, go }: Parameters<typeof tryDialogs>[1]): Promise<void> {
  const options = { locale: 'en', timezoneId, acceptDownloads: true }
  const [desk, customer] = [await enter(t, 'desk', options), await enter(t, 'technical', options)]
  // A page shortens or words the days, times and long lists in these columns.
  const { installations, history, contracts, usage, customers } = texts
  for (const [page, path, worded] of [
    [desk, 'desk/customers?sort=-contracts', [customers.taxIds]],
    [desk, 'desk/contracts?find=Ltda', [contracts.validUntil, contracts.contracted]],
    [desk, 'desk/installations?sort=-installation', [installations.lastRefresh, installations.validUntil]],
    [desk, 'desk/hardlocks', []],
    [desk, 'desk/audit?action=activate', [history.at]],
    [customer, 'usage?days=30', [usage.ofContract]],
  ] as const) {
    await go(page, path)
    const table = page.locator('main table').first()
    const [head = [], ...rows] = await table
      .locator('tr:not(.filters)')
      .evaluateAll((lines) => lines.map((line) => [...line.children].map((cell) => cell.textContent ?? '')))
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: texts.export }).click(),
    ])
    const [titles = [], ...lines] = readFileSync(await download.path(), 'utf8')
      .trim()
      .split(/\r?\n/)
      .map(cellsOf)
    t.strictSame(
      titles.map(plain),
      head.map(plain).filter((title) => !['', 'Actions'].includes(title)),
      `${path}: columns`,
    )
    const compared = (cells: readonly string[]) =>
      titles.flatMap((title, at) =>
        worded.some((one) => plain(one) === plain(title)) ? [] : [plain(cells[at]!)],
      )
    t.ok(rows.length > 0)
    t.strictSame(lines.map(compared), rows.map(compared), `${path}: rows`)
    if (!path.startsWith('desk/audit')) continue
    const clock = (cells: readonly string[]) => /\d\d:\d\d:\d\d/.exec(cells[1]!)![0]
    t.strictSame(lines.map(clock), rows.map(clock), 'times are in the zone of the browser')
  }
}
