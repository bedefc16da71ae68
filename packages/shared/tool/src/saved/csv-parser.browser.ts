import { CsvError, parse } from 'csv-parse/browser/esm/sync'

/** Returns the build of csv-parse that needs nothing of Node.js. Pages get this module as `#csv-parser`. */
export const csvParser = () => ({ CsvError, parse })
