import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'

/** Tells one build of the pages from another. Empty: they were not built. */
export function pagesId(): string {
  try {
    const script = readFileSync(new URL('../../pages/main.js', import.meta.url))
    return createHash('sha256').update(script).digest('hex').slice(0, 12)
  } catch {
    return ''
  }
}
