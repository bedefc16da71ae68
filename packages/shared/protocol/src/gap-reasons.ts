// Tranca stores its own reasons for gaps as codes, which the tools show in the reader's language. A code may be followed
// by `: ` and a detail, as in `numbersOfSite: recife`. Any other reason is a text that a person or a program has given.

/**
 * The sentence that feature level 9 and the libraries of 0.6.0 write for each code. A sentence that ends with a space is
 * followed by the detail. The ledger converts stored reasons with this table, so a change needs a new feature level.
 */
const sentences = {
  restoredFromIndex: ['restored from index '],
  openBeforeRestore: ['reserved or given back before'],
  committedByClient: [],
  inNoAuthorizedRange: ['in no authorized range'],
  numbersOfSite: ['numbers of '],
  givenToThisSite: ['numbers that the center gave to this site'],
  authorizationEnded: ['the authorization ended on '],
  usedInEmergency: ['used, not a gap: issued in an emergency'],
  unusedInEmergency: ['issued in an emergency and rolled back'],
  twiceInEmergency: ['issued twice: in an emergency, and by the cluster or in a declaration'],
  countedByApplication: ['the application has counted up to '],
  outOfOrderAfter: ['out of order: the application has counted up to '],
  voidedAtAuthority: ['voided at the tax authority'],
  foundOnDocument: ['used, not a gap: found on a document by a reconciliation'],
  foundOnNoDocument: ['on no document in a reconciliation'],
  settledByComparison: [
    'settled by a reconciliation',
    'settled by a reconciliation: ',
    'settled by a comparison with the documents',
  ],
  neverAuthorized: ['the invoice was never authorized'],
  unusedInItsPeriod: ['number not used before its period ended'],
  unusedInItsRange: ['number not used before its range ended'],
  takenByNoDocument: ['number not used, and no later document took it'],
} as const satisfies Record<string, readonly string[]>

export type GapReasonCode = keyof typeof sentences

/** The codes that only gaps of one kind have. In a gap of another kind, a person has typed the same words. */
const kinds: Partial<Record<GapReasonCode, string>> = {
  restoredFromIndex: 'lost',
  numbersOfSite: 'unauthorized',
  authorizationEnded: 'expired',
}

const rows = Object.entries(sentences).flatMap(([code, list]) =>
  list.map((sentence) => ({ code: code as GapReasonCode, sentence })),
)

/** Returns a gap's reason with codes in place of Tranca's own sentences. Any other reason stays as it is. */
export function codedGapReason({ kind, reason }: { readonly kind: string; readonly reason: string }): string {
  const row = rows.find(
    ({ code, sentence }) =>
      (kinds[code] ?? kind) === kind &&
      (sentence.endsWith(' ') ? reason.startsWith(sentence) : reason === sentence),
  )
  if (row === undefined) return reason
  const detail = reason.slice(row.sentence.length)
  if (row.code !== 'restoredFromIndex') return detail === '' ? row.code : `${row.code}: ${detail}`
  const [index, rest] = split(detail)
  return `${row.code}: ${index}: ${codedGapReason({ kind: '', reason: rest })}`
}

/** Returns the part of a gap's reason that a person or a program has given. It is empty if Tranca wrote all of it. */
export function givenGapReason(gap: { readonly kind: string; readonly reason: string }): string {
  const reason = codedGapReason(gap)
  const [code, detail] = split(reason)
  if (code === 'restoredFromIndex') return givenGapReason({ kind: '', reason: split(detail)[1] })
  if (code === 'settledByComparison') return detail
  return Object.hasOwn(sentences, code) ? '' : reason
}

function split(text: string): [string, string] {
  const at = text.indexOf(': ')
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 2)]
}
