/**
 * A function that sends one HTTP request, and that a simulator can replace. Its promise rejects if no response arrives.
 */
export type Fetch = (url: string, request: FetchRequest) => Promise<FetchAnswer>

export interface FetchRequest {
  /** The HTTP method. The default is POST. */
  readonly method?: 'GET'
  /** The request body as JSON. It is empty for GET. */
  readonly body: string
  /** The maximum size of the response body, in bytes. A larger response is an error. */
  readonly sizeMax: number
  readonly signal: AbortSignal
  /** The HTTP proxy, for a machine without direct access to the internet. */
  readonly proxy?: HttpProxy | undefined
}

export interface HttpProxy {
  /**
   * The proxy's URL: `http://host:port` or `https://host:port`. It is absent if no explicit proxy is used, but a device
   * in the network intercepts TLS connections.
   */
  readonly url?: string | undefined
  /** The proxy credentials as `user:password`, if the proxy requires authentication. They must never be logged. */
  readonly login?: string | undefined
  /** The PEM certificates of authorities that are trusted in addition to the public ones. */
  readonly ca?: string | undefined
}

export interface FetchAnswer {
  readonly status: number
  readonly body: string
}
