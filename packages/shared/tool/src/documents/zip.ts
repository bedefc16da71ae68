import { crc32, inflateRawSync } from 'node:zlib'
import yauzl from 'yauzl'
import { KIB } from '../saved/text.ts'
import { SentenceError } from '../sentences.ts'
import { checkCount, checkUnpacked, limits } from './limits.ts'
import type { Source } from './source.ts'
import { refusal } from './texts.ts'

const DIRECTORY_ENTRY = Buffer.from('PK\x01\x02')
const END_RECORD = Buffer.from('PK\x05\x06')
/** The size of the record that ends an archive, without the archive's comment. */
const END_RECORD_SIZE = 22
/**
 * How many bytes after a zip's central directory are searched for its end record. Only zip64 records and a signature
 * can lie between the two.
 */
const TAIL_SIZE = 128 * KIB

export interface ZipEntry {
  /** The entry's path in the archive. It may be unsafe as a file name, so nothing is written to a disk under it. */
  readonly name: string
  /** The unpacked size that the entry declares. An entry with another size is refused as damaged. */
  readonly size: number
  read(): Promise<Buffer>
}

/** Reads the directory of an archive, one entry at a time. @throws SentenceError */
export async function* zipEntries(source: Source): AsyncGenerator<ZipEntry> {
  try {
    const zip = await yauzl.fromRandomAccessReaderPromise(new SourceReader(source), source.size, {
      decodeStrings: false,
    })
    checkCount('files', zip.entryCount, limits.filesMax)
    for await (const entry of zip.eachEntry()) {
      const name = yauzl.getFileNameLowLevel(
        entry.generalPurposeBitFlag,
        entry.fileNameRaw,
        entry.extraFields,
        false,
      )
      yield { name, size: entry.uncompressedSize, read: () => unpack(source, zip, entry).catch(refuse) }
    }
    await checkEnd(source, zip)
  } catch (error) {
    refuse(error)
  }
}

/**
 * Checks that the zip has no entries beyond those that were read. The library yauzl trusts the stored count of entries,
 * which some zip tools truncate to 16 bits. It also reads only one of two archives that were concatenated.
 */
async function checkEnd(source: Source, zip: yauzl.ZipFile): Promise<void> {
  const directoryEnd = Number(zip.readEntryCursor)
  const tail = await source.read(directoryEnd, TAIL_SIZE)
  if (tail.indexOf(DIRECTORY_ENTRY) === 0) throw refusal('miscountedZip', { count: zip.entryCount })
  const endAt = tail.indexOf(END_RECORD)
  if (endAt < 0 || directoryEnd + endAt + END_RECORD_SIZE + zip.comment.length !== source.size)
    throw refusal('joinedZip')
}

/**
 * Unpacks one entry and checks its CRC-32. The streams of yauzl skip that check, and take longer than parsing a small
 * file.
 */
async function unpack(source: Source, zip: yauzl.ZipFile, entry: yauzl.Entry): Promise<Buffer> {
  const { compressedSize, uncompressedSize } = entry
  if (!entry.canDecodeFileData()) throw refusal('lockedZip')
  checkUnpacked(Math.max(compressedSize, uncompressedSize), limits.archiveSizeMax)
  const { fileDataStart } = await zip.readLocalFileHeaderPromise(entry, { minimal: true })
  const packed = await source.read(fileDataStart, compressedSize)
  const bytes =
    entry.compressionMethod === 0 || compressedSize === 0
      ? packed
      : inflateRawSync(packed, { maxOutputLength: uncompressedSize + 1 })
  if (bytes.length !== uncompressedSize || crc32(bytes) !== entry.crc32) throw new Error('CRC-32')
  return bytes
}

function refuse(error: unknown): never {
  throw error instanceof SentenceError
    ? error
    : refusal('damagedZip', { reason: (error as Error).message.split('. ')[0] })
}

class SourceReader extends yauzl.RandomAccessReader {
  readonly #source: Source

  constructor(source: Source) {
    super()
    this.#source = source
  }

  override read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    done: (error: Error | null, count?: number) => void,
  ): void {
    this.#source.read(position, length).then(
      (bytes) => setImmediate(done, null, bytes.copy(buffer, offset)),
      (error: Error) => setImmediate(done, error),
    )
  }
}
