// Reads .xlsx files, Transitional and Strict (ECMA-376). Such a file is a zip of XML files, which are called parts.

import { posix } from 'node:path'
import { excerpt } from './choice.ts'
import { checkCount, checkUnpacked, limits } from './limits.ts'
import { dateText, numberText, Sheet } from './sheet.ts'
import { inMemory, type Source, wholeOf } from './source.ts'
import { refusal } from './texts.ts'
import { type Attributes, parseXml } from './xml.ts'
import { type ZipEntry, zipEntries } from './zip.ts'

export const WORKBOOK_PART = 'xl/workbook.xml'
const DAY_MS = 86_400_000
/** The ids of the built-in number formats that show a date or a time. */
const DATE_FORMAT_ID = /^(?:1[4-9]|2[0-27-9]|3[0-6]|4[5-7]|5[0-8]|7[1-9]|8[01])$/

/** The workbook's data that the cells of all sheets refer to: shared strings, styles, and the epoch of dates. */
interface Shared {
  readonly strings: readonly string[]
  /** For each cell style, whether it shows a number as a date. */
  readonly isDateStyle: readonly boolean[]
  /** A date is stored as the number of days since this moment. */
  readonly epochMs: number
}

/** Reads the sheets that have cells. A sheet with only a chart is left out. @throws SentenceError */
export async function xlsxSheets(source: Source): Promise<Sheet[]> {
  const readPart = await openParts(source)
  const relations = elementsOf(await readPart('xl/_rels/workbook.xml.rels'), 'Relationships/Relationship')
  const readTarget = ({ Target = '' }: Attributes) => readPart(posix.resolve('/xl', Target).slice(1))
  const [strings, styles] = ['/sharedStrings', '/styles'].map((type) =>
    relations.find(({ Type }) => Type?.endsWith(type)),
  )
  const workbook = await readPart(WORKBOOK_PART)
  const date1904 = elementsOf(workbook, 'workbook/workbookPr')[0]?.date1904
  const shared = {
    strings: stringsOf(strings && (await readTarget(strings))),
    isDateStyle: dateStylesOf(styles && (await readTarget(styles))),
    epochMs: date1904 === '1' || date1904 === 'true' ? Date.UTC(1904, 0, 1) : Date.UTC(1899, 11, 30),
  }
  const listed = elementsOf(workbook, 'sheets/sheet')
  checkCount('files', listed.length, limits.workbookPartsMax)
  const sheets: Sheet[] = []
  let size = 0
  for (const { name = '', id } of listed) {
    const relation = relations.find(({ Id }) => Id === id)
    // Skip the entries that are no worksheets, such as charts. An empty id marks an old Excel macro module.
    if (id === '' || (relation && !relation.Type?.endsWith('/worksheet'))) continue
    const part = relation && (await readTarget(relation))
    if (part === undefined) throw refusal('missingSheet', { sheet: excerpt(name) })
    // Count the sheet's XML file toward the size limit each time it is read, because many sheets may refer to the same
    // file.
    size += part.length
    checkUnpacked(size, limits.workbookSizeMax)
    const sheet = new Sheet(name, sheets.at(-1))
    readCells(part, shared, sheet)
    sheets.push(sheet)
  }
  return sheets
}

/**
 * Returns a function that unpacks one file (a part) of the .xlsx archive by its name, ignoring case. That function
 * returns undefined if the archive has no such file.
 */
async function openParts(source: Source): Promise<(name: string) => Promise<Buffer> | undefined> {
  const parts = new Map<string, ZipEntry>()
  let size = 0
  for await (const entry of zipEntries(inMemory(await wholeOf(source, limits.workbookSizeMax)))) {
    const name = entry.name.toLowerCase()
    if (parts.has(name) && entry.size > 0) throw refusal('partTwice', { part: excerpt(entry.name) })
    checkCount('files', parts.set(name, entry).size, limits.workbookPartsMax)
    size += entry.size
    checkUnpacked(size, limits.workbookSizeMax)
  }
  return (name) => parts.get(name.toLowerCase())?.read()
}

/** Returns the attributes of each XML element that matches `place`, which has the form `parent/name`. */
function elementsOf(part: Buffer | undefined, place: string): Attributes[] {
  const [parent, name] = place.split('/')
  const found: Attributes[] = []
  if (part === undefined) return found
  parseXml(part, {
    open(path, attributes) {
      if (path.at(-1) === name && path.at(-2) === parent) found.push(attributes())
    },
  })
  return found
}

/**
 * Returns true if the XML element at this path holds text of a string. Text inside `rPh` is only a pronunciation hint.
 */
const isStringText = (path: readonly string[]): boolean => path.at(-1) === 't' && path.at(-2) !== 'rPh'

function stringsOf(part: Buffer | undefined): string[] {
  const strings: string[] = []
  if (part === undefined) return strings
  parseXml(part, {
    open(path) {
      if (path.at(-1) === 'si') strings.push('')
    },
    text(path, text) {
      if (isStringText(path)) strings[strings.length - 1] += text
    },
  })
  return strings
}

function dateStylesOf(part: Buffer | undefined): boolean[] {
  const custom = new Map<string | undefined, boolean>()
  for (const { numFmtId, formatCode = '' } of elementsOf(part, 'numFmts/numFmt')) {
    // Remove the parts of the number format that cannot stand for a day, month, year or time, such as quoted text,
    // escaped characters, colors and locales.
    const placeholders = formatCode.replace(/"[^"]*"|[\\_*].|\[[^[\]]*\]|(?<=s\]?)[.,]0+/gi, '')
    custom.set(numFmtId, /[dmyhs]/i.test(placeholders) && !/[0#?]|standard/i.test(placeholders))
  }
  return elementsOf(part, 'cellXfs/xf').map(
    ({ numFmtId = '' }) => custom.get(numFmtId) ?? DATE_FORMAT_ID.test(numFmtId),
  )
}

/** Reads the cells from a worksheet's XML into `sheet`. A row or cell without an address follows the previous one. */
function readCells(part: Buffer, shared: Shared, sheet: Sheet): void {
  let [row, column, stored] = [0, 0, '']
  let cell: Attributes = {}
  const isCell = (path: readonly string[]) => path.at(-1) === 'c' && path.at(-2) === 'row'
  parseXml(part, {
    open(path, attributes) {
      if (path.at(-1) === 'row' && path.at(-2) === 'sheetData')
        [row, column] = [Number(attributes().r ?? row + 1), 0]
      // A cell may have its text twice: in the element `v` (value), and then in `is` (inline string). Keep only the
      // second.
      if (path.at(-1) === 'is') stored = ''
      if (!isCell(path)) return
      cell = attributes()
      stored = ''
      const [, letters, digits] = /^([A-Z]*)(.*)/i.exec(cell.r ?? '')!
      column = letters ? columnOf(letters) : column + 1
      if (digits) row = Number(digits)
    },
    text(path, text) {
      if (isStringText(path) || path.at(-1) === 'v') stored += text
    },
    close(path) {
      if (!isCell(path)) return
      const text = textOf(cell, stored, shared)
      if (text === undefined) throw refusal('badCell', { sheet: excerpt(sheet.name) })
      sheet.set(row, column, text)
    },
  })
}

/** Converts the letters of a spreadsheet column to its number: `A` is 1, and `AA` is 27. */
const columnOf = (letters: string): number =>
  [...letters.toUpperCase()].reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0)

/** Returns the value of a cell as text, or undefined if the cell refers to a shared string that the workbook lacks. */
function textOf(
  { t: type = 'n', s: style = '0' }: Attributes,
  stored: string,
  shared: Shared,
): string | undefined {
  if (stored.trim() === '' || type === 'e') return ''
  if (type === 'b') return String(stored === '1' || stored === 'true')
  if (type === 'd') return dateText(stored)
  if (type === 'n') {
    if (!shared.isDateStyle[Number(style)]) return numberText(stored)
    return dateText(new Date(shared.epochMs + Math.round(Number(stored) * DAY_MS)).toJSON() ?? stored)
  }
  // A control character is stored as its code, such as `_x000D_`.
  return (type === 's' ? shared.strings[Number(stored)] : stored)?.replace(/_x([\dA-F]{4})_/gi, (_, code) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  )
}
