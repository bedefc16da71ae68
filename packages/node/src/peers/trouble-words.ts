import { english } from '../texts/reports.ts'

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: english('EADDRINUSE'),
  EADDRNOTAVAIL: english('EADDRNOTAVAIL'),
  ECONNREFUSED: english('ECONNREFUSED'),
  ECONNRESET: english('ECONNRESET'),
  EHOSTUNREACH: english('EHOSTUNREACH'),
  ENETUNREACH: english('ENETUNREACH'),
  ENOTFOUND: english('ENOTFOUND'),
  ETIMEDOUT: english('ETIMEDOUT'),
}

/** Why an address is of no use, in words where the system gives a code. */
export function troubleWords(address: string, reason: string): string {
  return english('trouble', { address, reason: reasonWords(reason) })
}

export function reasonWords(reason: string): string {
  return reasons[reason] ?? reason
}
