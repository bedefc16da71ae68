import { MIB } from '../saved/text.ts'
import { refusal, say } from './texts.ts'

/** The limits on the invoice files, archives and workbooks that one run reads. docs/sequences.md states them. */
export const limits = {
  /** Limit on the files in all folders and archives together. */
  filesMax: 500_000,
  documentsMax: 500_000,
  /** Limit on the total count of numbers in all voided ranges. */
  voidedMax: 500_000,
  seriesMax: 50_000,
  unpackedSizeMax: 8_192 * MIB,
  /**
   * Limit on the size of an archive that must be held in memory, because it comes from a pipe or lies inside another
   * archive.
   */
  archiveSizeMax: 256 * MIB,
  archiveDepthMax: 3,
  folderDepthMax: 16,
  xmlSizeMax: 16 * MIB,
  xmlDepthMax: 64,
  /** Limit on the size of a workbook, both packed and unpacked. */
  workbookSizeMax: 64 * MIB,
  workbookPartsMax: 1_000,
  cellsMax: 5_000_000,
} as const

export function checkUnpacked(size: number, max: number): void {
  if (size > max) throw refusal('tooLarge', { max: max / MIB })
}

export function checkCount(
  things: 'files' | 'documents' | 'voidedCount' | 'seriesCount' | 'cells',
  count: number,
  max: number,
): void {
  if (count > max) throw refusal('tooMany', { things: say(things), max })
}

export function checkDepth(depth: number, max: number): void {
  if (depth > max) throw refusal('tooDeep', { max })
}
