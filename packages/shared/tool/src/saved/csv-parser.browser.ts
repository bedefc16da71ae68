import { CsvError, parse } from 'csv-parse/browser/esm/sync'

/** Pages get this module as `#csv-parser`: this build of the library needs nothing of Node.js. */
export const csvParser = () => ({ CsvError, parse })
