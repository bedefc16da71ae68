import { examined, type Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'

const DAY_MS = 86_400_000
const CERTIFICATE_WARN_MS = 30 * DAY_MS
const CERTIFICATE_BAD_MS = 7 * DAY_MS

export function checkCertificates(facts: Facts): Finding[] {
  const all = examined(facts).flatMap(({ name, certificates }) =>
    certificates.map(({ use, endMs }) => ({ name, use, endMs, leftMs: endMs - facts.nowMs })),
  )
  const ending = all.filter(({ leftMs }) => leftMs < CERTIFICATE_WARN_MS)
  if (ending.length > 0) {
    return ending.map(({ endMs, leftMs, name, use }) => {
      const values = { endMs, name, use }
      if (leftMs <= 0) return bad('certificateEnded', values)
      return (leftMs < CERTIFICATE_BAD_MS ? bad : warn)('certificateEnds', values)
    })
  }
  const first = Math.min(...all.map(({ endMs }) => endMs))
  return all.length === 0 ? [] : [ok('certificates', { endMs: first })]
}
