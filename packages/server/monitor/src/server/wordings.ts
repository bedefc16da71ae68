import { problemCatalogs } from '@tranca/health/internal'
import { Wording } from '@tranca/messages'

/** The wordings for the sentences that the server writes for the pages: lines of the history, and messages of members. */
export const wordings = {
  en: new Wording('en', { catalogs: problemCatalogs }),
  'pt-BR': new Wording('pt-BR', { catalogs: problemCatalogs }),
}
