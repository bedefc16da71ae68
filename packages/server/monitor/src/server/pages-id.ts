import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'

/** Returns an id that differs between builds of the pages, or an empty text if they were not built. */
export function pagesId(): string {
  try {
    const script = readFileSync(new URL('../../pages/main.js', import.meta.url))
    return createHash('sha256').update(script).digest('hex').slice(0, 12)
  } catch {
    return ''
  }
}
