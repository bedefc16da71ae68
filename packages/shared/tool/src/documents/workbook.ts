import readWorkbook from 'read-excel-file/universal'
import { plainTitle } from '../read-table.ts'
import { type Ask, choose, excerpt } from './choice.ts'
import { checkCount, checkUnpacked, limits } from './limits.ts'
import { inMemory, type Source, wholeOf } from './source.ts'
import { refusal } from './texts.ts'
import { parseXml } from './xml.ts'
import { zipEntries } from './zip.ts'

const ROWS_EACH = 100

/** One sheet of an .xlsx file as CSV, with a line for each row. @throws SentenceError */
export async function sheetAsCsv(
  source: Source,
  name: string | undefined,
  ask: Ask | undefined,
): Promise<AsyncIterable<Uint8Array>> {
  const bytes = await wholeOf(source, limits.workbookSizeMax)
  await checkLimits(inMemory(bytes))
  const sheets = await readWorkbook(bytes).catch((error: Error) => {
    throw refusal('damagedWorkbook', { reason: excerpt(error.message) })
  })
  // A sheet without a digit has no document.
  const filled = sheets.filter(({ data }) => data.some((row) => row.some((cell) => /\d/.test(textOf(cell)))))
  if (filled.length === 0) throw refusal('empty')
  const fitting = filled.filter(({ sheet }) => plainTitle(name ?? sheet) === plainTitle(sheet))
  const { data } =
    fitting.length === 1 ? fitting[0]! : await choose(ask, 'sheet', filled, ({ sheet }) => excerpt(sheet))
  return csvOf(data)
}

/** The library keeps all sheets in memory, each as a full rectangle. */
async function checkLimits(source: Source): Promise<void> {
  let [parts, size, cells] = [0, 0, 0]
  for await (const entry of zipEntries(source)) {
    checkCount('files', ++parts, limits.workbookPartsMax)
    size += entry.size
    checkUnpacked(size, limits.workbookSizeMax)
    if (!/\.xml(?:\.rels)?$/.test(entry.name)) continue
    cells += cellsOf(await entry.read())
    checkCount('cells', cells, limits.cellsMax)
  }
}

/** A row below the last value has only a format, and costs one cell. */
function cellsOf(part: Buffer): number {
  let [rows, filledRows, columns, address] = [0, 0, 0, '']
  parseXml(part, {
    open(path, attributes) {
      const element = path.includes('sheetData') ? path.at(-1) : undefined
      if (element === 'row') rows = Math.max(rows + 1, Number(attributes().r) || 0)
      if (element === 'c') {
        address = attributes().r ?? ''
        rows = Math.max(rows, Number(address.replace(/^\D+/, '')) || 0)
      }
      if (element !== 'v' && element !== 'is') return
      const letters = [...address.replace(/\d+$/, '')]
      columns = Math.max(
        columns,
        letters.reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0),
      )
      filledRows = rows
    },
  })
  return filledRows * columns + rows - filledRows
}

async function* csvOf(rows: readonly (readonly unknown[])[]): AsyncGenerator<Uint8Array> {
  let size = 0
  const quoted = (cell: unknown) => {
    const text = textOf(cell)
    // Many cells may share one long text.
    size += text.length
    checkUnpacked(size, limits.workbookSizeMax)
    return `"${text.replace(/[\r\n]+/g, ' ').replaceAll('"', '""')}"`
  }
  const lineOf = (row: readonly unknown[]) =>
    row.some((cell) => cell !== null) ? `${row.map(quoted).join(';')}\n` : '\n'
  for (let at = 0; at < rows.length; at += ROWS_EACH)
    yield Buffer.from(
      rows
        .slice(at, at + ROWS_EACH)
        .map(lineOf)
        .join(''),
    )
}

/** A date in a sheet has no time zone. A number keeps only 15 digits, so a longer one must not look exact. */
function textOf(cell: unknown): string {
  if (cell instanceof Date) return String(cell.toJSON()).slice(0, 19).replace('T00:00:00', '')
  return typeof cell === 'number' && cell >= 1e15 ? cell.toExponential() : String(cell ?? '')
}
