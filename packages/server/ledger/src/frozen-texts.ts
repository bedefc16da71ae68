// FROZEN. This file has all English texts that the ledger writes into its rows. Members compare their rows, and a
// member that differs stops, so no text in this file may ever change. A new refusal needs no entry: from feature level
// 6 on, only its code and values are stored.

/**
 * The texts that say which value was expected when a field of a request is refused, as feature levels 1 to 5 store
 * them.
 */
export const expectedTexts = {
  wholeNumber: 'a whole number',
  positive: 'a whole number above 0',
  range: '{min} to {max}',
  length: '{min} to {max} characters',
  either: '{one} or {other}',
  oneOf: 'one of {options}',
  atLeast: '{min} or above',
  notBefore: '{min} or later',
  day: 'a day, such as {example}',
  openSession: 'the number of an open session',
  afterRange: 'above {end}, the end of the range before',
  decimal: '{count} decimal digits',
  soma1: '{count} soma1 digits',
  gapId: 'the id of a gap record of {name}',
  protocol: 'the protocol of the authority',
  rejection: 'the code of the rejection',
  period: 'the period with which the number was issued',
  chained: 'a chained sequence',
  noNul: 'a name without NUL',
  anyOf: '{options}',
  names: '{min} to {max} names',
  plainText: '{min} to {max} characters, no NUL',
  lengthOrNone: '{min} to {max} characters, or none',
  bytes: '{count} bytes',
  bundleWaits: '0: a bundle does not wait',
  ownSession: '0: the operation names or makes its session itself',
  scopeWithoutNul: 'a company and a branch without NUL',
  company: 'a company: the others report theirs',
  usedCounter: 'a counter that has issued numbers',
  firstPassword: 'a hash, because the person is new',
  presentPassword: 'the hash that the person has now',
  knownMember: 'a known member',
  lease: 'a lease, as license.lease gives it',
  name: 'a name',
  product: 'a product',
  productOrZero: 'a product, or 0',
  unchained: 'a sequence that is not chained',
  unchainedInDatabase: 'a sequence that is not chained, with `database`',
  withoutRanges: 'a sequence without authorized ranges',
  textWithoutNul: 'a string without NUL',
  wholeOrOff: 'a whole number, 0 = off',
  overdraftOfAll: 'all: an overdraft is the product’s',
  ipv4Range: 'an IPv4 range such as {example}',
  knownOperation: 'an operation of this version',
  bundlePart: 'an operation that a bundle can have',
  decimalRanges: 'decimal: ranges are authorized as numbers',
  distinctNames: 'distinct names',
  distinctParts: 'each name once in a bundle',
  oneWanted: 'either a module, a feature or a product',
  instant: 'epoch ms',
  instantUpTo: 'epoch ms up to {max}',
  reset: 'never, year, month or day',
  neverReset: 'never: a range goes on over periods',
  installation: 'production, homologation or development',
  someone: 'someone: a reservation for all reserves nothing',
  nextPage: 'the `next` of the last page',
  beforeLicenseEnd: '{min} to {max}: the license ends at {end}',
  freeUnits: '0 to {free}: other sites always have {bound} of {total}',
  contractUnits: '0 to {total}, the units of the contract',
  subject: 'a {type}',
  afterIssued: 'above {last}, the last number that was issued here',
  lengthMax: 'at most {max} characters',
  rulesMax: 'at most {max} rules',
  sitesMax: 'at most {max} sites',
  peopleMax: 'at most {max} people',
  idsMax: 'at most {max} ids',
  numbersOfSite: 'these numbers, too: {site} has them for good',
  lengthUpTo: 'up to {max} characters',
  rangesMax: 'up to {max} ranges',
  noPeriod: 'none: the numbers never begin again',
  periodForm: 'a {reset}, such as {example}',
  countedValue: 'a value: product {product} ({name}) counts by it',
} as const

/**
 * The one message code that is left out of stored refusals at feature level 5. At that level, the refusal of an invalid
 * field normally stores the expected value twice: as a code and as English text. For this code, it stores only the
 * text.
 */
export const CODE_WITHOUT_EXPECTATION = 'countedValue'

/**
 * The text of the refusal for a license key that counts consumers by `callerGroup`, which older members do not support.
 * It is stored only below feature level 3.
 */
export const NO_CALLER_GROUP = 'no callerGroup until all members run this version'

/**
 * The values of the field `expected` in the refusal `wrongNature` (the license product is of the wrong kind). Programs
 * compare them as codes.
 */
export const natures = { withUnits: 'a product with units', leasable: 'concurrent or processing' } as const

/**
 * The reason texts of the gap records that the ledger creates itself. Like a reason that a person enters, each text is
 * part of the signed report for auditors.
 */
export const gapReasons = {
  restored: (index: number, reason: string): string => `restored from index ${index}: ${reason}`,
  openBefore: 'reserved or given back before',
  unauthorized: 'in no authorized range',
  ofSite: (site: string): string => `numbers of ${site}`,
  expired: ({
    validUntil,
    attachment,
  }: {
    readonly validUntil: string
    readonly attachment: string
  }): string => `the authorization ended on ${validUntil}${attachment === '' ? '' : `: ${attachment}`}`,
  emergency: {
    used: 'used, not a gap: issued in an emergency',
    unused: 'issued in an emergency and rolled back',
    twice: 'issued twice: in an emergency, and by the cluster or in a declaration',
  },
} as const
