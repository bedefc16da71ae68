// This file interprets the status codes (`cStat`) in the tax authority's answers to invoices. It also computes the time
// by which an invoice that was issued offline must reach the tax authority.

/**
 * What one file proves about a number:
 * - `registered`: the authority has this document, as authorized, canceled or denied.
 * - `taken`: the authority has a document with this number, perhaps under another access key.
 * - `voided`: the authority has accepted that the number will never be used (*inutilização*).
 * - `rejected`: the authority has refused this document.
 * - `unanswered`: nothing.
 */
export type Proof = 'registered' | 'taken' | 'voided' | 'rejected' | 'unanswered'

/** The facts about an answer of the tax authority that can change the meaning of its status code. */
interface Answer {
  readonly hasProtocol: boolean
  /** False if the answer is to a request that voids a range of several numbers. */
  readonly isOneNumber: boolean
}

/**
 * What each status code (`cStat`) of NF-e, NFC-e and CT-e proves about a number. docs/sequences.md has the same table.
 */
const statuses: readonly { codes: readonly number[]; proves: Proof; onlyIf?: keyof Answer }[] = [
  // The document is authorized: as usual, with an alert, or late.
  { codes: [100, 120, 150], proves: 'registered' },
  // The document is canceled.
  { codes: [101, 151, 155], proves: 'registered' },
  // An event, such as a cancellation, was registered for the document, so the document exists. Only CT-e has the code
  // 134.
  { codes: [134, 135], proves: 'registered' },
  // The document is denied. Without a protocol number, these codes are rejections, as for NF-e since September 2024.
  // Only CT-e had denials with 304 to 306.
  { codes: [110, 301, 302, 303, 304, 305, 306], proves: 'registered', onlyIf: 'hasProtocol' },
  // The document is rejected because its number is already authorized, denied or canceled.
  { codes: [204, 205, 218, 539], proves: 'taken' },
  // The range is voided (102), the same range was voided before (563), or the document's number is voided (206).
  { codes: [102, 563, 206], proves: 'voided' },
  // Code 256 refuses a request to void a range of numbers, because one of them is already voided. The answer does not
  // say which one, so it proves a voiding only if the range has a single number.
  { codes: [256], proves: 'voided', onlyIf: 'isOneNumber' },
]

/**
 * The lowest status code that means a rejection. Lower codes that are not in `statuses`, such as 105 and 136, report on
 * a batch, the service or an event, and prove nothing about a number.
 */
const FIRST_REJECTION = 200
/**
 * The status codes that prove a number to be voided only if they answer a request to void numbers. In other answers
 * about freight documents (CT-e), the tax authority uses the same codes with other meanings.
 */
const VOIDING_ONLY = new Set([102, 256, 563])

export function proofOf(status: string | undefined, answer: Answer & { readonly isVoiding: boolean }): Proof {
  const code = Number(status)
  const row = statuses.find(({ codes }) => codes.includes(code))
  if (row === undefined || (VOIDING_ONLY.has(code) && !answer.isVoiding))
    return code >= FIRST_REJECTION ? 'rejected' : 'unanswered'
  return row.onlyIf === undefined || answer[row.onlyIf] ? row.proves : 'rejected'
}

/** The status codes with which the tax authority confirms that it has canceled a document. */
const CANCELED = new Set([101, 151, 155])
/** Matches the event types (`tpEvento`) that cancel a document: as usual, or by naming the NFC-e that replaces it. */
const CANCELLATION = /^11011[12]$/

export function isCancellation(status: string | undefined, event: string): boolean {
  const code = Number(status)
  return CANCELED.has(code) || (CANCELLATION.test(event) && (code === 134 || code === 135))
}

/**
 * What a file shows about the contingency of an invoice:
 * - `issued`: the invoice was issued offline or on a security form, or its EPEC is registered.
 * - `epecRefused`: the tax authority has refused the invoice's EPEC.
 * - `epecUnknown`: the invoice was made for an EPEC, and the file does not have the answer to that EPEC.
 */
export type Contingency = 'issued' | 'epecRefused' | 'epecUnknown'

/** The answers to an EPEC that show it to be registered: now, or earlier (485 and 573 refuse a duplicate). */
const EPEC_REGISTERED = new Set([124, 134, 135, 136, 485, 573])
/** The codes with which an NF-e or NFC-e is rejected because it differs from the EPEC that is registered for its number. */
const DIFFERS_FROM_EPEC = new Set([467, 691, 692])
const CTE_MODELS = new Set([57, 67])

/** @param kind the invoice's `tpEmis` */
export function contingencyOf(
  kind: string | undefined,
  answer?: { readonly status: string | undefined; readonly isToEpec: boolean; readonly model: number },
): Contingency | undefined {
  const code = Number(answer?.status)
  if (answer?.isToEpec) {
    if (EPEC_REGISTERED.has(code)) return 'issued'
    return code >= FIRST_REJECTION ? 'epecRefused' : 'epecUnknown'
  }
  if (answer !== undefined && DIFFERS_FROM_EPEC.has(code) && !CTE_MODELS.has(answer.model)) return 'issued'
  if (kind === EPEC) return 'epecUnknown'
  return kind === OFFLINE_NFCE || WITHIN_A_WEEK.has(kind ?? '') ? 'issued' : undefined
}

const HOUR_MS = 3_600_000
/**
 * The contingency modes (`tpEmis`) whose invoices must reach the tax authority within a week: security forms (2 and 5)
 * and EPEC (4).
 */
const WITHIN_A_WEEK = new Set(['2', '4', '5'])
const EPEC = '4'
const OFFLINE_NFCE = '9'
/**
 * How many weekdays an offline NFC-e may wait to be sent. It is due by the end of the next working day, and one more
 * day allows for a holiday.
 */
const NFCE_WEEKDAYS = 2
const BRASILIA = '-03:00'

/**
 * Returns the time by which an invoice that was issued in contingency must reach the authority, or undefined for any
 * other invoice.
 *
 * @param kind the invoice's `tpEmis`
 * @param issuedAt such as `2026-11-30T10:20:30-03:00`
 */
export function dueMsOf(kind: string | undefined, issuedAt = ''): number | undefined {
  if (kind !== OFFLINE_NFCE && !WITHIN_A_WEEK.has(kind ?? '')) return undefined
  const [, date, time, zone = BRASILIA] = /^(.{10})T(.{8})([+-]\d\d:\d\d|Z)?$/.exec(issuedAt) ?? []
  const issuedMs = Date.parse(`${date}T${time}${zone}`)
  if (date === undefined || Number.isNaN(issuedMs)) return undefined
  if (kind !== OFFLINE_NFCE) return issuedMs + 168 * HOUR_MS
  const weekday = new Date(date).getUTCDay()
  let days = 0
  for (let left = NFCE_WEEKDAYS; left > 0;) {
    days += 1
    const isWeekend = [0, 6].includes((weekday + days) % 7)
    if (!isWeekend) left -= 1
  }
  return Date.parse(`${date}T00:00:00${zone}`) + (days + 1) * 24 * HOUR_MS
}
