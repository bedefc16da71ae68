import { KIB, orderOfUtf16 } from '../saved/text.ts'

/** Enough to tell the format. */
export const HEAD_SIZE = 4 * KIB

export type Format = 'zip' | 'xml' | 'pdf' | 'other'

export function formatOf(bytes: Uint8Array): Format {
  const head = bytes.subarray(0, HEAD_SIZE)
  const mark = String.fromCharCode(...head.subarray(0, 4))
  if (mark === 'PK\x03\x04' || mark === 'PK\x05\x06') return 'zip'
  if (mark === '%PDF') return 'pdf'
  const text = decodeXml(head)
  // A line above the titles of a table may begin with `<` too, and a printed invoice may be a web page.
  const isXml = text.startsWith('<') && /<\?xml|xmlns|<inf[A-Z]/.test(text) && !/<(?:html|svg)\b/i.test(text)
  return isXml ? 'xml' : 'other'
}

/** The fields that count are ASCII, so a wrong accent in a name must not refuse an invoice. */
export function decodeXml(bytes: Uint8Array): string {
  const order = orderOfUtf16(bytes.subarray(0, 16))
  return new TextDecoder(order === undefined ? 'utf-8' : `utf-16${order}`).decode(bytes).trimStart()
}

/** Reads the first bytes of a stream. The returned `chunks` still have them. */
export async function sniff(
  source: AsyncIterable<Uint8Array>,
): Promise<{ format: Format; chunks: AsyncIterable<Uint8Array>; close(): Promise<unknown> }> {
  const iterator = source[Symbol.asyncIterator]()
  const head: Uint8Array[] = []
  for (let size = 0; size < HEAD_SIZE; ) {
    const { done, value } = await iterator.next()
    if (done) break
    head.push(value)
    size += value.length
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* head
    yield* { [Symbol.asyncIterator]: () => iterator }
  }
  return { format: formatOf(Buffer.concat(head)), chunks: chunks(), close: async () => iterator.return?.() }
}
