import { createRequire } from 'node:module'
import type * as Library from 'jschardet'

/** The library takes much time and memory, and only tables need it, so it is loaded at its first use. */
export const loadDetector = (): typeof Library => createRequire(import.meta.url)('jschardet')
