// Matches a loopback host name as the URL parser returns it. The parser has normalized all IPv4 notations. A DNS name
// such as 127.example.com does not match.
export const loopback = /^(localhost|127(\.\d{1,3}){3}|\[::1\])$/

/**
 * Returns the error message for an invalid URL of the vendor's license service, or undefined if the URL is valid. The
 * message does not quote the URL, because it may contain a secret.
 */
export function complaintAboutUrl(field: string, text: string): string | undefined {
  let url: URL
  try {
    url = new URL(text)
  } catch {
    return `${field}: not an address; expected https://host/path`
  }
  if (url.username !== '' || url.password !== '') {
    return `${field}: has credentials; expected an address without user and password`
  }
  if (url.protocol === 'https:') return undefined
  if (url.protocol === 'http:' && loopback.test(url.hostname)) return undefined
  return `${field}: ${url.protocol}//... to ${url.hostname === '' ? 'nowhere' : url.hostname}; expected https:, or http: to a loopback address`
}

/** Returns the error message for an invalid proxy URL, or undefined if the URL is valid or absent. */
export function complaintAboutProxy(text: string | undefined): string | undefined {
  if (text === undefined) return undefined
  const expected = 'expected http://host:port, without user, password and path'
  let url: URL
  try {
    url = new URL(text)
  } catch {
    return `proxy: not an address; ${expected}`
  }
  if (url.username !== '' || url.password !== '') {
    return `proxy: has credentials; write them into a file, and name it in proxyLoginFile; ${expected}`
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') return `proxy: ${url.protocol}//...; ${expected}`
  return url.pathname === '/' && url.search === '' ? undefined : `proxy: has a path; ${expected}`
}
