/** What a server of pages needs: passwords, and lists that are filtered, sorted, cut into pages and exported. */
export { Format } from '../format.ts'
export { csvOf, sendCsv, takeExport } from './csv.ts'
export {
  type Asked,
  type Chunks,
  type Column,
  type Listing,
  ListingError,
  listingLimits,
  type Page,
  pageOf,
  pageOfChunks,
  readAsked,
  select,
  selectOfChunks,
} from './listing.ts'
export { hashPassword, isPassword, passwordLimits } from './passwords.ts'
