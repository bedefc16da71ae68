/**
 * The reason texts of the gap records that the ledger creates itself. Like a reason that a person enters, each text is
 * part of the signed report for auditors. Members compare their rows, so a new wording needs a new feature level.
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
