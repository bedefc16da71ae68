import { parseCsv } from '@tranca/tool/csv'
import type { Locator } from 'playwright-core'

/** A table as people see it. The text of a cell ends with its tooltips, each after a `¦`. */
interface Shown {
  readonly titles: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** The number of rows on all pages of the table. */
  readonly total: number
}

/** Downloads the file of an export link, and returns its titles and its rows. */
export async function exportOf(link: Locator, language: string): Promise<string[][]> {
  const text = await link.evaluate(async ({ href }: HTMLAnchorElement) => (await fetch(href)).text())
  return parseCsv(text, language === 'en' ? ',' : ';')
}

function tableOf(link: Locator): Promise<Shown> {
  return link.evaluate((element) => {
    const box = element.closest('.table-box') ?? document.querySelector('main')!
    const textOf = (node: Node): string =>
      node instanceof Text ? node.data : ` ${[...node.childNodes].map(textOf).join('')} `
    const tipsOf = (cell: Element) =>
      [...cell.querySelectorAll('[title]')].map((one) => one.getAttribute('title'))
    // Buttons and bars have no visible title.
    const heads = [...box.querySelectorAll('thead th')].flatMap((head, at) =>
      head.querySelector('.hidden') ? [] : [{ title: head.textContent, at }],
    )
    // A second line must not pass for the first value of a cell whose first line is empty.
    const linesOf = (cell: Element) =>
      cell.querySelector('.sub')?.textContent === cell.textContent ? ['', textOf(cell)] : [textOf(cell)]
    const rows = [...box.querySelectorAll('tbody tr')].map(({ children }) =>
      heads.map(({ at }) => [...linesOf(children[at]!), ...tipsOf(children[at]!)].join(' ¦ ')),
    )
    const total = box.querySelectorAll('.paging > span b')[1]?.textContent.replace(/\D/g, '') ?? rows.length
    return { titles: heads.map(({ title }) => title), rows, total: Number(total) }
  })
}

/**
 * Compares a table with its export, and returns the differences. The export must have the table's columns in their
 * order. Any further column must hold a second value of the cell before it.
 */
export async function differencesOf(link: Locator, language: string): Promise<string[]> {
  const shown = await tableOf(link)
  const [titles = [], ...rows] = await exportOf(link, language)
  if (titles.filter((title) => shown.titles.includes(title)).join() !== shown.titles.join())
    return [`the page has the columns ${shown.titles}, and its export ${titles}`]
  if (rows.length !== shown.total || rows.length === 0)
    return [`${shown.total} rows, and ${rows.length} in the export`]
  return shown.rows.flatMap((cells, at) => {
    let column = 0
    return titles.flatMap((title, place) => {
      const isOwn = shown.titles.includes(title)
      if (isOwn) column = shown.titles.indexOf(title)
      const [cell, value] = [cells[column]!, rows[at]![place]!]
      return shows(cell, value, { language, isOwn }) ? [] : [`row ${at}, ${title}: '${value}' for '${cell}'`]
    })
  })
}

/** @param options `isOwn`: the value is the cell's first one */
export function shows(
  cell: string,
  value: string,
  { language, isOwn }: { language: string; isOwn: boolean },
): boolean {
  if (value === '') return !isOwn || /^[\s–]*(¦|$)/.test(cell)
  const time = /^\d{4}-\d\d-\d\d (\d\d:\d\d):\d\d$/.exec(value)?.[1]
  if (time !== undefined) return cell.includes(time) || showsHour(cell, time)
  const day = /^(\d{4})-\d\d-(\d\d)$/.exec(value)
  if (day !== null && !cell.includes(value))
    return new RegExp(`\\b${Number(day[2])}\\s.*${day[1]}`).test(cell)
  const number = /^(\d+([.,]\d+)?)%?$/.exec(value)?.[1]
  if (number !== undefined) {
    const numbers = cell
      .replace(language === 'en' ? /(?<=\d),(?=\d)/g : /(?<=\d)\.(?=\d)/g, '')
      .match(/\d+([.,]\d+)?/g)
    return isOwn ? numbers?.[0] === number : numbers?.includes(number) === true
  }
  const squeezed = (text: string) => text.replace(/\s/g, '')
  // An apostrophe marks a text that a spreadsheet would take for a formula.
  const parts = value.replace(/^'/, '').split(/[,;] /)
  return parts.every((part) => squeezed(cell).includes(squeezed(part)))
}

/** Pages in Portuguese write a full hour as `9 h`. */
function showsHour(cell: string, time: string): boolean {
  return time.endsWith(':00') && cell.includes(`(${Number(time.slice(0, 2))}\u00a0h)`)
}
