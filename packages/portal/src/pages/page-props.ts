export interface PageProps {
  /** The query of the page's address, with the sort order, filters and page number of its list. */
  readonly query: URLSearchParams
}
