import { TrancaError } from '@tranca/client'
import type { Explain } from '@tranca/http'
import { vendorRefusalText } from '@tranca/license-key/activation'
import { causeText, Wording } from '@tranca/messages'
import { printable } from '@tranca/tool'

const wordings = { en: new Wording('en'), 'pt-BR': new Wording('pt-BR') }

/** Returns a sentence that explains an error to an ERP user, in the requested language. */
export const explainError: Explain = (error, language) => {
  const texts = wordings[language]
  const message = error instanceof Error ? error.message : String(error)
  if (!(error instanceof TrancaError)) return texts.get('cause.INTERNAL', { message })
  const { code, detail } = error
  return (
    vendorRefusalText(code, detail, language, printable) ??
    causeText({ code, detail, message }, texts, 'http') ??
    texts.phrase(message)
  )
}
