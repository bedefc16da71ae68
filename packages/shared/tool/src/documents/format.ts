import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { KIB } from '../saved/text.ts'

/** How many bytes from a file's start are enough to tell its format. */
export const HEAD_SIZE = 4 * KIB

/**
 * File formats that cannot be read, and are recognized only to tell the user what to do instead. Each format's name is
 * also the key of its error message in `texts.ts`.
 */
export type ForeignFormat = 'pdf' | 'html' | 'ods' | 'xlsb' | 'binaryOffice' | 'otherArchive'
/** The format of an input file. A file of the format `other` is read as a text table, such as CSV. */
export type Format = 'zip' | 'xml' | 'workbook2003' | 'other' | ForeignFormat

/** The first bytes of each binary format, in hexadecimal. */
const SIGNATURES: readonly (readonly [RegExp, Format])[] = [
  [/^504b(?:0304|0506)/, 'zip'],
  [/^25504446/, 'pdf'],
  [/^d0cf11e0/, 'binaryOffice'],
  // The signatures of rar, 7z, gzip, bzip2, xz, Zstandard, and the first part of a split zip.
  [/^(?:526172211a07|377abcaf|1f8b|425a683.3141|fd377a58|28b52ffd|504b0708)/, 'otherArchive'],
]
/** The name of a zip's first entry follows a header of this size. */
const ZIP_HEADER_SIZE = 30
/**
 * The bytes that identify an OpenDocument spreadsheet: the name of the zip's first entry, followed by its uncompressed
 * content.
 */
const ODS_MARK = 'mimetypeapplication/vnd.oasis.opendocument.spreadsheet'
/**
 * Matches the file name of an archive. Names such as `._a.zip` are excluded, because macOS stores file attributes in
 * them.
 */
const ARCHIVE_NAME =
  /(?:^|[/\\])(?!\._)[^/\\]*\.(?:(?:zip|7z)(?:\.\d+)?|[rz]\d\d|zipx|rar|tar|t?gz|cab|arj)$/i

/**
 * Detects the format of a file from its first bytes.
 *
 * @param name the file's name. It identifies an archive that has no signature at its start, such as a later part of a
 *   split archive.
 */
export function formatOf(bytes: Uint8Array, name: string): Format {
  const head = Buffer.from(bytes.subarray(0, HEAD_SIZE))
  const start = head.toString('hex', 0, 6)
  const signed = SIGNATURES.find(([signature]) => signature.test(start))?.[1]
  if (signed === 'zip' && head.indexOf(ODS_MARK) === ZIP_HEADER_SIZE) return 'ods'
  if (signed !== undefined) return signed
  const text = decodeXml(head)
  // A line above the titles of a table may begin with `<` too, and a printed invoice may be a web page.
  if (text.startsWith('<')) {
    if (/<(?:\w+:)?Workbook\s[^<>]*urn:schemas-microsoft-com:office:spreadsheet/.test(text))
      return 'workbook2003'
    if (/<\?xml|xmlns|<inf[A-Z]/.test(text) && !/<(?:html|svg)\b/i.test(text)) return 'xml'
    if (/<(?:html|table|!doctype html)[\s>]/i.test(text)) return 'html'
  }
  return ARCHIVE_NAME.test(name) && (text === '' || /[^\P{Cc}\s]/u.test(text)) ? 'otherArchive' : 'other'
}

/**
 * Decodes an XML file, and replaces invalid bytes. The fields that are read from an invoice are ASCII, so a wrong
 * accent in a name does no harm.
 */
export function decodeXml(bytes: Uint8Array): string {
  return legacyHookDecode(bytes).trimStart()
}

/**
 * Detects the format of a stream from its first bytes. The returned `chunks` yield the whole stream, including those
 * bytes.
 */
export async function sniff(
  source: AsyncIterable<Uint8Array>,
  name: string,
): Promise<{ format: Format; chunks: AsyncIterable<Uint8Array>; close(): Promise<unknown> }> {
  const iterator = source[Symbol.asyncIterator]()
  const head: Uint8Array[] = []
  for (let size = 0; size < HEAD_SIZE;) {
    const { done, value } = await iterator.next()
    if (done) break
    head.push(value)
    size += value.length
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* head
    yield* { [Symbol.asyncIterator]: () => iterator }
  }
  return {
    format: formatOf(Buffer.concat(head), name),
    chunks: chunks(),
    close: async () => iterator.return?.(),
  }
}
