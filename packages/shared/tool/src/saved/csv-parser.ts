import { createRequire } from 'node:module'
import type * as Library from 'csv-parse/sync'

/** Loads csv-parse at its first use, because every program imports this package and few read tables. */
export const csvParser = (): typeof Library => createRequire(import.meta.url)('csv-parse/sync')
