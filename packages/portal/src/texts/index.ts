import type { Language } from '@tranca/web'
import { en } from './en.ts'
import { extraUnitsEn, extraUnitsPtBr } from './extra-units.ts'
import { ptBr } from './pt-br.ts'
import { usageEn } from './usage-en.ts'
import { usagePtBr } from './usage-pt-br.ts'
import { vendorKeyEn } from './vendor-key-en.ts'
import { vendorKeyPtBr } from './vendor-key-pt-br.ts'

const portuguese = { ...ptBr, ...usagePtBr, ...vendorKeyPtBr, ...extraUnitsPtBr }
const english: Texts = { ...en, ...usageEn, ...vendorKeyEn, ...extraUnitsEn }

export type Texts = typeof portuguese

export const textsOf = (language: Language): Texts => (language === 'pt-BR' ? portuguese : english)
