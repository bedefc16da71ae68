// Reads Excel's "XML Spreadsheet 2003". Protheus writes it, with a name that ends in .xml or .xls.

import { tableEncodingOf } from '../saved/table-encoding.ts'
import { decodeSaved } from '../saved/text.ts'
import { limits } from './limits.ts'
import { dateText, numberText, Sheet } from './sheet.ts'
import { type Source, wholeOf } from './source.ts'
import { parseXml } from './xml.ts'

/**
 * The nesting depth, from 0, of the XML element with a cell's value: `Workbook/Worksheet/Table/Row/Cell/Data`. A
 * comment on a cell also has a `Data` element, but at a greater depth.
 */
const DATA_DEPTH = 5

/** Reads the sheets of a file in Excel's format "XML Spreadsheet 2003". @throws SentenceError, FileError */
export async function sheets2003(source: Source, label: string): Promise<Sheet[]> {
  const sizeMax = limits.workbookSizeMax
  const bytes = await wholeOf(source, sizeMax)
  // The declared encoding is not enough, because programs also write Windows-1252 below a declaration of UTF-8.
  const xml = decodeSaved(bytes, label, { sizeMax }, await tableEncodingOf(bytes))
  const sheets: Sheet[] = []
  let [row, nextRow, column, nextColumn, stored] = [0, 1, 0, 1, '']
  let type: string | undefined
  parseXml(xml, {
    open(path, attributes) {
      const element = path.at(-1)
      if (element === 'Worksheet') {
        sheets.push(new Sheet(attributes().Name ?? '', sheets.at(-1)))
        nextRow = 1
      } else if (element === 'Row') {
        // `Index` is the position of a row or cell that follows omitted ones. `Span` and `MergeAcross` say how many
        // further rows or cells the element covers.
        const { Index = nextRow, Span = 0 } = attributes()
        row = Number(Index)
        nextRow = row + Number(Span) + 1
        nextColumn = 1
      } else if (element === 'Cell') {
        const { Index = nextColumn, MergeAcross = 0 } = attributes()
        column = Number(Index)
        nextColumn = column + Number(MergeAcross) + 1
      } else if (element === 'Data' && path.at(-2) === 'Cell') [type, stored] = [attributes().Type, '']
    },
    text(path, text) {
      if (path[DATA_DEPTH] === 'Data') stored += text
    },
    close(path) {
      if (path.at(-1) === 'Data' && path.at(-2) === 'Cell')
        sheets.at(-1)?.set(row, column, textOf(type, stored))
    },
  })
  return sheets
}

function textOf(type: string | undefined, stored: string): string {
  if (type === 'Error') return ''
  if (type === 'Number') return numberText(stored)
  return type === 'DateTime' ? dateText(stored) : stored
}
