import { isIP, isIPv6 } from 'node:net'
import { isMap, isScalar, isSeq, parseDocument } from 'yaml'
import type { NewHost } from './rules.ts'

export interface Replacement {
  /** The path of the changed field in the file, such as `members.1.peer`. */
  readonly field: string
  readonly from: string
  readonly to: string
}

interface ReplacementSpan extends Replacement {
  readonly start: number
  readonly end: number
}

/** Matches `host`, `host:port`, `[::1]:port`, `host/24` or a URL. It does not match a bare IPv6 address. */
const ADDRESS = /^([a-z]+:\/\/)?(?:\[([^\]]+)\]|([^\s/:[\]]+))([:/].*)?$/

/**
 * Gives hosts in a configuration (YAML or JSON) their new addresses. Everything else stays as it was written: comments,
 * order, quotes.
 */
export function rewriteAddresses(
  text: string,
  newHost: NewHost,
): { readonly text: string; readonly replacements: readonly Replacement[] } {
  const places = placesIn(parseDocument(text).contents, '', text, newHost)
  let result = text
  for (const { start, end, to } of places.toReversed())
    result = result.slice(0, start) + to + result.slice(end)
  return { text: result, replacements: places.map(({ field, from, to }) => ({ field, from, to })) }
}

function placesIn(node: unknown, field: string, text: string, newHost: NewHost): ReplacementSpan[] {
  const below = (key: unknown) => (field === '' ? String(key) : `${field}.${String(key)}`)
  if (isMap(node)) return node.items.flatMap(({ key, value }) => placesIn(value, below(key), text, newHost))
  if (isSeq(node)) return node.items.flatMap((item, at) => placesIn(item, below(at), text, newHost))
  if (!isScalar(node) || typeof node.value !== 'string' || !node.range) return []
  const from = node.value
  const to = replaced(from, field, newHost)
  // Find the value inside its quotes, if it has any. A value with escapes is not found, and stays unchanged.
  const start = text.indexOf(from, node.range[0])
  if (to === undefined || to === from || start === -1 || start + from.length > node.range[1]) return []
  return [{ field, from, to, start, end: start + from.length }]
}

/** Matches the fields in which a bare name is a host. Elsewhere it may name a member or folder after its machine. */
const HOSTS = /(^|\.)hosts\.\d+$/

function replaced(value: string, field: string, newHost: NewHost): string | undefined {
  if (isIPv6(value)) return newHost(value)
  const [, scheme = '', bracketed, plain, rest = ''] = ADDRESS.exec(value) ?? []
  const host = bracketed ?? plain
  const isAddress = scheme !== '' || rest.startsWith(':') || isIP(host ?? '') > 0
  if (!isAddress && !HOSTS.test(field)) return undefined
  const to = host === undefined ? undefined : newHost(host)
  if (to === undefined) return undefined
  const needsBrackets = to.includes(':') && (scheme !== '' || rest.startsWith(':'))
  return `${scheme}${needsBrackets ? `[${to}]` : to}${rest}`
}
