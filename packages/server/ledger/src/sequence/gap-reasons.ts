/**
 * The reasons of the gap records that the ledger creates itself, in the words of feature level 9. Later levels store
 * their codes from `codedGapReason`. Members compare their rows, so these words must not change.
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
