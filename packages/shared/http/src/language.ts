import Negotiator from 'negotiator'

export type Language = 'pt-BR' | 'en'

/** Chooses Portuguese or English by the header `Accept-Language`. Any region counts, and the default is English. */
export function acceptedLanguage(header: string | undefined): Language {
  // `language(['en', 'pt'])` would choose English for `pt-BR, en`, because it prefers an exact match to the order.
  const accepted = new Negotiator({ headers: { 'accept-language': header } }).languages()
  const first = accepted.find((tag) => /^(pt|en)\b/i.test(tag))
  return first?.toLowerCase().startsWith('pt') ? 'pt-BR' : 'en'
}
