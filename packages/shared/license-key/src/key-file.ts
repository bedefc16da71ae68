import { checkBody, type KeyBody } from './body.ts'
import { readable } from './canonical.ts'
import type { KeyRefusal } from './refusal.ts'
import { parseSigned } from './signed-text.ts'
import { checkVendorSigned, type VendorSigned } from './succession-shape.ts'

/** A body with the vendor's signature. */
export type KeyFile = VendorSigned<KeyBody>

export type ReadKey = { readonly ok: true; readonly key: KeyFile } | KeyRefusal

/** The text of a key file, which `parseKeyFile` reads. The same key always gives the same text. */
export function formatKeyFile(file: KeyFile): string {
  return readable(file)
}

/**
 * Reads a key file without checking its signature; `verifyKey` does that. The text must be exactly what `formatKeyFile`
 * writes, so that no byte may differ; only the line ends may have become CRLF.
 */
export function parseKeyFile(content: string | Uint8Array): ReadKey {
  return parseSigned(content, checkKeyFile)
}

/** Shape of a key file; throws a `FieldError`. */
export const checkKeyFile = checkVendorSigned(checkBody)
