import { createRequire } from 'node:module'
import type * as Library from 'csv-parse/sync'

/** Every program imports this package and few read tables, so the library is loaded at its first use. */
export const csvParser = (): typeof Library => createRequire(import.meta.url)('csv-parse/sync')
