import type { Explain, Language } from '@tranca/gateway'
import { explain } from '../explain.ts'
import { type HistoryLine, historyText } from '../history-text.ts'
import { Texts } from '../texts/index.ts'

const texts = { en: new Texts('en'), 'pt-BR': new Texts('pt-BR') }

/** The sentences of the command line, also for those who ask over HTTP. */
export const explainIn: Explain = (error, language) => explain(error, texts[language], 'http').text

/** What a member says in English, in the language of a page. */
export const translateIn = (sentence: string, language: Language): string => texts[language].phrase(sentence)

/** The history of the cluster in the same sentences. */
export const tellHistoryIn = (line: HistoryLine, language: Language): string =>
  historyText(texts[language], line)
