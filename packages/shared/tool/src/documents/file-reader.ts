import { opendirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import type { Sentence, SentenceError } from '../sentences.ts'
import { printable } from '../table.ts'
import type { Assignment } from './assignment.ts'
import type { Choosing } from './choice.ts'
import { type ForeignFormat, type Format, formatOf, HEAD_SIZE } from './format.ts'
import { InvoiceIndex } from './invoice-index.ts'
import { invoiceRecords } from './invoice-xml.ts'
import { checkCount, checkDepth, checkUnpacked, limits } from './limits.ts'
import { chooseSheet } from './sheet.ts'
import { collected, inMemory, type Source, wholeOf, withFile } from './source.ts'
import { refusal, say } from './texts.ts'
import { WORKBOOK_PART, xlsxSheets } from './workbook.ts'
import { sheets2003 } from './workbook-2003.ts'
import { zipEntries } from './zip.ts'

const PROGRESS_FILES = 5_000
/** Matches the name of an XML file, except names such as `._a.xml`, in which macOS keeps file attributes. */
const XML_NAME = /(?:^|[/\\])(?!\._)[^/\\]*\.xml$/i
/**
 * Unsupported file formats that are skipped without an error if the user also gives invoice files. Such a mix is usual
 * when a script passes all files of a folder.
 */
const MAY_ACCOMPANY_INVOICES: ReadonlySet<ForeignFormat> = new Set(['pdf', 'ods', 'xlsb'])

type UnreadFormat = 'xlsx' | 'workbook2003' | ForeignFormat

export interface ReaderOptions extends Choosing {
  readonly assignment?: Assignment
  readonly onProgress?: (progress: Sentence) => void
}

/**
 * Reads folders, archives, invoices and workbooks: every input that is not a table of text. Only one file is open at
 * each level of nesting.
 */
export class FileReader {
  readonly invoices = new InvoiceIndex()
  readonly #options: ReaderOptions
  readonly #onFile: (label: string) => void
  #found = 0
  #read = 0
  #unpackedSize = 0
  #hasInvoices = false
  #otherArchiveCount = 0
  /**
   * The unsupported file that a warning or error will name. It is the first archive of an unsupported format (such as
   * .rar) inside a folder or zip, or else the first unsupported file that the user named as an input.
   */
  #unread: { readonly label: string; readonly format: ForeignFormat } | undefined

  /** @param onFile gets the name of each file before it is read, so that an error can name that file */
  constructor(options: ReaderOptions, onFile: (label: string) => void) {
    this.#options = options
    this.#onFile = (label) => onFile(printable(label))
  }

  /**
   * Returns the chosen sheet of a workbook as CSV. For any other file, it adds the invoices to `invoices` and returns
   * undefined.
   */
  async readFile(
    label: string,
    format: Format,
    from: string | Source | AsyncIterable<Uint8Array>,
  ): Promise<AsyncIterable<Uint8Array> | undefined> {
    const read = async (source: Source) => {
      const kind = await this.#readAny(label, source, 0)
      if (kind === undefined) return undefined
      if (kind === 'xlsx' || kind === 'workbook2003') {
        const sheets = await (kind === 'xlsx' ? xlsxSheets(source) : sheets2003(source, label))
        return (await chooseSheet(sheets, this.#options)).csv()
      }
      if (kind === 'binaryOffice' && (await isEncrypted(source))) throw refusal('encryptedWorkbook')
      if (!MAY_ACCOMPANY_INVOICES.has(kind)) throw refusal(kind)
      this.invoices.skip(printable(label))
      this.#unread ??= { label, format: kind }
      return undefined
    }
    if (typeof from === 'string') return withFile(from, read)
    if ('size' in from) return read(from)
    return read(await collected(from, format === 'xml' ? limits.xmlSizeMax : limits.archiveSizeMax))
  }

  async readFolder(folder: string): Promise<void> {
    // Count the files before any is read, so that a folder with too many is refused quickly.
    for await (const _ of this.#filesIn(folder, 0)) checkCount('files', ++this.#found, limits.filesMax)
    for await (const { path, isFile } of this.#filesIn(folder, 0)) {
      this.#onFile(path)
      if (isFile) await withFile(path, (source) => this.#readInner(path, source, 0))
    }
  }

  /**
   * Returns an error if no invoice was found and a file of an unsupported format was skipped. The error names that
   * file, because the missing invoices are probably in it.
   */
  unreadRefusal(): SentenceError | undefined {
    if (this.#hasInvoices || this.#unread === undefined) return undefined
    this.#onFile(this.#unread.label)
    return refusal(this.#unread.format)
  }

  /** Warnings about archives in a folder or zip that could not be opened. */
  get notes(): Sentence[] {
    const count = this.#otherArchiveCount
    return count === 0 ? [] : [say('unreadArchives', { count, example: printable(this.#unread!.label) })]
  }

  async *#filesIn(folder: string, depth: number): AsyncGenerator<{ path: string; isFile: boolean }> {
    this.#onFile(folder)
    checkDepth(depth, limits.folderDepthMax)
    for await (const entry of opendirSync(folder)) {
      const path = join(folder, entry.name)
      if (entry.isSymbolicLink()) this.#onFile(path)
      const kind = entry.isSymbolicLink() ? statSync(path) : entry
      yield { path, isFile: kind.isFile() }
      if (kind.isDirectory()) yield* this.#filesIn(path, depth + 1)
    }
  }

  /**
   * Reads a file inside a folder or an archive. A workbook there is skipped, because it is probably a report about the
   * same invoices.
   */
  async #readInner(label: string, source: Source, depth: number): Promise<void> {
    const kind = await this.#readAny(label, source, depth)
    if (kind === undefined) return
    this.invoices.skip(printable(label))
    if (kind === 'otherArchive' && ++this.#otherArchiveCount === 1) this.#unread = { label, format: kind }
  }

  /**
   * Adds the invoices of an XML file or a zip to `this.invoices`, and returns undefined. If the file is an Excel
   * workbook or has an unsupported format, the method adds nothing, and returns the name of the format.
   */
  async #readAny(label: string, source: Source, depth: number): Promise<UnreadFormat | undefined> {
    // Yield to the event loop, so that the caller's session with the cluster can send its heartbeats.
    await setImmediate()
    if (++this.#read % PROGRESS_FILES === 0)
      this.#options.onProgress?.(say('progress', { count: this.#read }))
    const format = formatOf(await source.read(0, HEAD_SIZE), label)
    if (format === 'zip') return this.#readArchive(label, source, depth + 1)
    if (format === 'workbook2003') return format
    // A file named `.xml` must be valid XML. A crash may leave the newest invoice empty or cut off, and skipping it
    // would hide the highest number.
    const isXml = format === 'xml' || XML_NAME.test(label)
    if (!isXml && format !== 'other') return format
    const records = isXml ? invoiceRecords(await wholeOf(source, limits.xmlSizeMax)) : []
    for (const record of records) this.invoices.add(record)
    this.#hasInvoices ||= records.length > 0
    if (records.length === 0) this.invoices.skip(printable(label))
    return undefined
  }

  async #readArchive(label: string, source: Source, depth: number): Promise<UnreadFormat | undefined> {
    for await (const { name, size } of zipEntries(source)) {
      if (name === WORKBOOK_PART) return 'xlsx'
      if (name === 'xl/workbook.bin') return 'xlsb'
      this.#unpackedSize += size
      checkUnpacked(this.#unpackedSize, limits.unpackedSizeMax)
      checkCount('files', ++this.#found, limits.filesMax)
    }
    checkDepth(depth, limits.archiveDepthMax)
    for await (const { name, size, read } of zipEntries(source)) {
      if (name.endsWith('/') && size === 0) continue
      this.#onFile(`${label}/${name}`)
      if (XML_NAME.test(name)) checkUnpacked(size, limits.xmlSizeMax)
      await this.#readInner(`${label}/${name}`, inMemory(await read()), depth)
    }
    return undefined
  }
}

/**
 * Returns true if a file that looks like an old .xls file is really an .xlsx file with a password. Excel stores such a
 * file in the old container format, in a stream named `EncryptedPackage`.
 */
async function isEncrypted(source: Source): Promise<boolean> {
  return (await source.read(0, limits.workbookSizeMax)).includes(Buffer.from('EncryptedPackage', 'utf16le'))
}
