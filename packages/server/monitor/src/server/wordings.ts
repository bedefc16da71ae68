import { problemCatalogs } from '@tranca/health/internal'
import { Wording } from '@tranca/messages'

/** For the sentences that a page gets finished: lines of the history, and what members say. */
export const wordings = {
  en: new Wording('en', { catalogs: problemCatalogs }),
  'pt-BR': new Wording('pt-BR', { catalogs: problemCatalogs }),
}
