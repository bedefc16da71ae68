import { opendirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import type { Sentence } from '../sentences.ts'
import { printable } from '../table.ts'
import type { Assignment } from './assignment.ts'
import type { Ask, DocumentChoices } from './choice.ts'
import { type Format, formatOf, HEAD_SIZE } from './format.ts'
import { InvoiceIndex } from './invoice-index.ts'
import { invoiceRecords } from './invoice-xml.ts'
import { checkCount, checkDepth, checkUnpacked, limits } from './limits.ts'
import { collected, inMemory, type Source, wholeOf, withFile } from './source.ts'
import { say } from './texts.ts'
import { zipEntries } from './zip.ts'

const PROGRESS_FILES = 5_000
/** macOS keeps the attributes of `a.xml` in `._a.xml`. */
const XML_NAME = /(?:^|[/\\])(?!\._)[^/\\]*\.xml$/i

export interface ReaderOptions extends DocumentChoices {
  readonly ask?: Ask | undefined
  readonly assignment?: Assignment
  readonly onProgress?: (progress: Sentence) => void
}

/** Reads all that is no table of text: folders, archives, invoices and workbooks. Only one file is open at each level. */
export class FileReader {
  readonly invoices = new InvoiceIndex()
  readonly #options: ReaderOptions
  readonly #onFile: (label: string) => void
  #found = 0
  #read = 0
  #unpackedSize = 0

  /** @param onFile names the file that the next error is about */
  constructor(options: ReaderOptions, onFile: (label: string) => void) {
    this.#options = options
    this.#onFile = (label) => onFile(printable(label))
  }

  /** Returns a workbook as CSV. Anything else goes to `invoices`. */
  async readFile(
    label: string,
    format: Format,
    from: string | Source | AsyncIterable<Uint8Array>,
  ): Promise<AsyncIterable<Uint8Array> | undefined> {
    const read = async (source: Source) => {
      if ((await this.#readAny(label, source, 0)) !== 'workbook') return undefined
      const { sheetAsCsv } = await import('./workbook.ts')
      return sheetAsCsv(source, this.#options.sheet, this.#options.ask)
    }
    if (typeof from === 'string') return withFile(from, read)
    if ('size' in from) return read(from)
    return read(await collected(from, format === 'xml' ? limits.xmlSizeMax : limits.archiveSizeMax))
  }

  async readFolder(folder: string): Promise<void> {
    // The first pass only counts, so that a refusal is quick.
    for await (const _ of this.#filesIn(folder, 0)) checkCount('files', ++this.#found, limits.filesMax)
    for await (const { path, isFile } of this.#filesIn(folder, 0)) {
      this.#onFile(path)
      if (isFile) await withFile(path, (source) => this.#readInner(path, source, 0))
    }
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

  /** A table beside invoices is a report about them, and would count them twice. */
  async #readInner(label: string, source: Source, depth: number): Promise<void> {
    if ((await this.#readAny(label, source, depth)) === 'workbook') this.invoices.skip(printable(label))
  }

  async #readAny(label: string, source: Source, depth: number): Promise<'workbook' | undefined> {
    // The caller's session needs its heartbeats.
    await setImmediate()
    if (++this.#read % PROGRESS_FILES === 0)
      this.#options.onProgress?.(say('progress', { count: this.#read }))
    const format = formatOf(await source.read(0, HEAD_SIZE))
    if (format === 'zip') return this.#readArchive(label, source, depth + 1)
    // A crash leaves the newest invoice empty or cut off, and that one matters most.
    const isXml = format === 'xml' || XML_NAME.test(label)
    const records = isXml ? invoiceRecords(await wholeOf(source, limits.xmlSizeMax)) : []
    for (const record of records) this.invoices.add(record)
    if (records.length === 0) this.invoices.skip(printable(label))
    return undefined
  }

  async #readArchive(label: string, source: Source, depth: number): Promise<'workbook' | undefined> {
    for await (const { name, size } of zipEntries(source)) {
      if (name === 'xl/workbook.xml') return 'workbook'
      this.#unpackedSize += size
      checkUnpacked(this.#unpackedSize, limits.unpackedSizeMax)
      checkCount('files', ++this.#found, limits.filesMax)
    }
    checkDepth(depth, limits.archiveDepthMax)
    for await (const { name, size, read } of zipEntries(source)) {
      if (name.endsWith('/')) continue
      this.#onFile(`${label}/${name}`)
      if (XML_NAME.test(name)) checkUnpacked(size, limits.xmlSizeMax)
      await this.#readInner(`${label}/${name}`, inMemory(await read()), depth)
    }
    return undefined
  }
}
