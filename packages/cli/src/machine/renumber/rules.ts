import { isIP, isIPv4 } from 'node:net'
import type { Sentence } from '@tranca/tool/sentences'
import { complaint } from '../../errors.ts'
import { say } from '../../texts/complaints.ts'

/** A rule that replaces one address, or a whole IPv4 network, in which each machine keeps its host part. */
export interface Rule {
  readonly from: string
  readonly to: string
}

/** Returns the new address of a host, or undefined if it stays the same. */
export type NewHost = (host: string) => string | undefined

/** Parses a rule such as `10.0.0.0/24=10.1.0.0/24` or `10.0.0.1=10.1.0.1`. Spaces may replace the `=`. */
export function parseRule(text: string): Rule {
  const [from = '', to = '', ...rest] = text.trim().split(/\s*=\s*|\s+/)
  const complain = (expected: Sentence) => complaint('expected', { subject: JSON.stringify(text), expected })
  if (from === '' || to === '' || rest.length > 0) throw complain(say('ruleForm'))
  const networks = [from, to].filter((side) => side.includes('/'))
  if (networks.length === 1) throw complain(say('ruleSides'))
  if (networks.length === 0) {
    const wrong = [from, to].find((side) => !isHost(side))
    if (wrong !== undefined) throw complain(say('ruleHost', { wrong }))
    return { from, to }
  }
  const [old, fresh] = [parseNetwork(from), parseNetwork(to)]
  if (old === undefined || fresh === undefined) throw complain(say('ruleIpv4'))
  if (old.bits !== fresh.bits) throw complain(say('ruleSizes'))
  return { from, to }
}

/** Parses a file with one renumbering rule in each line. `#` begins a comment. */
export function parseRules(text: string): Rule[] {
  return text.split('\n').flatMap((line) => {
    const withoutComment = line.replace(/#.*/, '').trim()
    return withoutComment === '' ? [] : [parseRule(withoutComment)]
  })
}

/** Returns a function that gives a host's new address by the first rule that matches it. */
export function newHostBy(rules: readonly Rule[]): NewHost {
  return (host) => {
    for (const { from, to } of rules) {
      if (from.toLowerCase() === host.toLowerCase()) return to
      const network = isIPv4(host) ? parseNetwork(from) : undefined
      if (network === undefined || (numberOf(host) & network.mask) >>> 0 !== network.start) continue
      return textOf((parseNetwork(to)!.start | (numberOf(host) & ~network.mask)) >>> 0)
    }
    return undefined
  }
}

export function isHost(text: string): boolean {
  if (/^[\d.]+$/.test(text)) return isIPv4(text)
  return isIP(text) > 0 || /^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/.test(text)
}

function parseNetwork(text: string): { start: number; mask: number; bits: number } | undefined {
  const found = /^([\d.]+)\/(\d{1,2})$/.exec(text)
  const bits = Number(found?.[2])
  if (found === null || !isIPv4(found[1]!) || bits < 1 || bits > 32) return undefined
  const mask = (0xff_ff_ff_ff << (32 - bits)) >>> 0
  return { start: (numberOf(found[1]!) & mask) >>> 0, mask, bits }
}

function numberOf(address: string): number {
  return address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)
}

function textOf(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.')
}
