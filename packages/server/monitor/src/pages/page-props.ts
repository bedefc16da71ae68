export interface PageProps {
  /** Sort, filters and page of its list. */
  readonly query: URLSearchParams
}
