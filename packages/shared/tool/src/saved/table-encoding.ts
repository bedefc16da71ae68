/** Chooses the encoding of a table. Excel saves CSV in Windows-1252, and most other programs in UTF-8. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import type * as Library from 'jschardet'
import { loadDetector } from '#detector'

/**
 * Returns the encoding of a table's bytes. It is undefined for ASCII, which reads the same in UTF-8 and Windows-1252.
 */
export async function tableEncodingOf(bytes: Uint8Array): Promise<string | undefined> {
  return needsDetector(bytes)
    ? detectEncoding(bytes, await loadDetector())
    : (getBOMEncoding(bytes) ?? undefined)
}

/** Returns false if a byte order mark names the encoding, or if the bytes are ASCII. */
export function needsDetector(bytes: Uint8Array): boolean {
  return getBOMEncoding(bytes) === null && asciiSizeOf(bytes) < bytes.length
}

export function detectEncoding(bytes: Uint8Array, { detect }: typeof Library): string {
  // jschardet reads only 200 KB, and takes a first title such as BM_GRUPO for the signature of a picture. So it gets
  // the bytes from the first accent on.
  const sample = bytes.subarray(asciiSizeOf(bytes))
  // jschardet names no encoding for a text that is not UTF-8 and has control characters, such as a last Ctrl-Z.
  return detect(sample, { detectEncodings: ['utf-8', 'windows-1252'] }).encoding ?? 'windows-1252'
}

/** Returns how many bytes at the start are ASCII. */
function asciiSizeOf(bytes: Uint8Array): number {
  let size = 0
  while (size < bytes.length && bytes[size]! < 0x80) size++
  return size
}
