import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, outage, warn } from '../finding.ts'

const DAY_MS = 86_400_000
/** The warning period before the license key expires. In this period, the renewal should already be in progress. */
const RENEWAL_MS = 15 * DAY_MS

/** Reports the state of the license key. After the key expires, the cluster keeps running, but grants no licenses. */
export function checkLicense(facts: Facts): Finding[] {
  const { license, nowMs } = facts
  if (license === undefined) return []
  const { customer, endMs, reason, state, coveredUntil = license.validUntil, upcoming = [] } = license
  const values = { state, validUntil: coveredUntil }
  const afterGap = upcoming.find(({ startMs }) => startMs > endMs)
  const gaps =
    afterGap === undefined ? [] : [warn('licenseGap', { ...values, validFrom: afterGap.validFrom })]
  switch (state) {
    case 'unlicensed': {
      // A missing license key is an outage only if the vendor's public key is configured. Without that setting, the
      // cluster is meant only for locks and numbers.
      const isExpected = examinationsOf(facts).some(({ settings }) => settings['license.vendorPublicKey'])
      if (isExpected) return [outage('licenseMissing', values)]
      const isWanted = facts.best.service?.stops.some(({ cause }) => cause === 'notLicensed')
      return [(isWanted ? warn : info)('licenseMissing', values)]
    }
    case 'valid':
      if (gaps.length > 0) return gaps
      if (endMs > 0 && endMs - nowMs < RENEWAL_MS) return [warn('licenseEnds', values)]
      return [ok('license', { ...values, customer })]
    case 'expired':
      return [outage('licenseEnded', values)]
    case 'emergency':
      return [bad('licenseEmergency', values)]
    case 'restricted':
      return [outage('licenseRestricted', { ...values, reason })]
    default:
      return [warn(reason === 'endsSoon' ? 'licenseEnds' : 'licenseNotValidated', values), ...gaps]
  }
}

/**
 * Reports failures of the online validation of the license key. The cluster retries automatically, so a failure is
 * reported only after a day. A refusal by the vendor or an unknown signing key is reported at once, because a person
 * must act.
 */
export function checkValidation({ license, nowMs }: Facts): Finding[] {
  if (license?.failure === undefined) return []
  const { cause, reason, nextMs, sinceMs } = license.failure
  const values = { cause, nextMs, reason }
  if (cause === 'refused') return [warn('vendorRefuses', values)]
  if (reason === 'unknownVendorKey' || reason === 'retiredVendorKey')
    return [warn('vendorKeyUnknown', values)]
  return nowMs - sinceMs <= DAY_MS ? [] : [warn('validationFails', values)]
}
