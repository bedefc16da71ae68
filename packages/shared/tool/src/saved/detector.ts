import { createRequire } from 'node:module'
import type * as Library from 'jschardet'

/** Loads jschardet at its first use, because it takes much time and memory, and only tables need it. */
export const loadDetector = (): typeof Library => createRequire(import.meta.url)('jschardet')
