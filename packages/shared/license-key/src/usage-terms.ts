/** What the accepted terms of use say about usage. `withheld`: they require it, but the configuration forbids it. */
type UsageTerms = 'required' | 'notRequired' | 'withheld'

/**
 * Whether usage goes to the vendor with each refresh. The administrator's setting decides; without one, the accepted terms do.
 *
 * @param configured `license.validation.sendUsage`
 */
export function sendsUsage(
  configured: boolean | undefined,
  { usageTerms }: { readonly usageTerms?: string | undefined },
): boolean {
  return configured ?? (usageTerms === 'required' || usageTerms === 'withheld')
}

/** What the ledger keeps of the vendor's answer, so that every leader and every command knows it. */
export function usageTermsOf(configured: boolean | undefined, needsUsage: boolean): UsageTerms {
  if (!needsUsage) return 'notRequired'
  return configured === false ? 'withheld' : 'required'
}
