import type { Language } from '@tranca/web'
import { en } from './en.ts'
import { ptBr, type Texts } from './pt-br.ts'

export type { Texts } from './pt-br.ts'

export const textsOf = (language: Language): Texts => (language === 'pt-BR' ? ptBr : en)
