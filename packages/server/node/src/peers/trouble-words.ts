import type { Sentence } from '@tranca/tool/sentences'
import { say } from '../texts/reports.ts'

const reasons: Readonly<Record<string, Sentence>> = {
  EADDRINUSE: say('EADDRINUSE'),
  EADDRNOTAVAIL: say('EADDRNOTAVAIL'),
  ECONNREFUSED: say('ECONNREFUSED'),
  ECONNRESET: say('ECONNRESET'),
  EHOSTUNREACH: say('EHOSTUNREACH'),
  ENETUNREACH: say('ENETUNREACH'),
  ENOTFOUND: say('ENOTFOUND'),
  EAI_AGAIN: say('ENOTFOUND'),
  ETIMEDOUT: say('ETIMEDOUT'),
}

/**
 * Returns a message that says why an address does not work. A system error code, such as `ECONNREFUSED`, is replaced by
 * a description.
 */
export function troubleWords(address: string, reason: Sentence | string): Sentence {
  return say('trouble', { address, reason: reasonWords(reason) })
}

export function reasonWords(reason: Sentence | string): Sentence | string {
  return typeof reason === 'string' ? (reasons[reason] ?? reason) : reason
}
