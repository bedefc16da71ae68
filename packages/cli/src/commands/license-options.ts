import { limits as wireLimits } from '@tranca/protocol'
import type { LeafSpec } from '../command-kit.ts'
import { complaint } from '../errors.ts'
import { wholeNumber } from '../numbers.ts'

export const installations = ['production', 'homologation', 'development'] as const
export type Installation = (typeof installations)[number]

export interface WhoOptions {
  readonly user?: string
  readonly group?: string
  readonly company?: string
  readonly host?: string
}

export const whoOptions: NonNullable<LeafSpec['options']> = [
  ['--user <name>', 'option.user'],
  ['--group <name>', 'option.group'],
  ['--company <code>', 'option.licenseCompany'],
  ['--host <name>', 'option.host'],
]

export function whoOf(options: WhoOptions): Required<WhoOptions> {
  const { user = '', group = '', company = '', host = '' } = options
  return { user, group, company, host }
}

/** The Portuguese names of the installation types, without accents. Tables show them, so users may type them. */
const spoken: Readonly<Record<string, Installation>> = {
  producao: 'production',
  homologacao: 'homologation',
  desenvolvimento: 'development',
}

export function installationOf(text: string | undefined): Installation | undefined {
  if (text === undefined) return undefined
  const plain = text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase()
  const found = installations.find((each) => each === plain) ?? spoken[plain]
  if (found === undefined)
    throw complaint('notAmong', { flag: '--installation', text, allowed: installations.join(', ') })
  return found
}

export function productOf(flag: string, text: string): number {
  const product = wholeNumber(flag, text, 1, wireLimits.productMax)
  if (product === undefined) throw complaint('missing', { flag })
  return product
}

export function unitsOf(text: string | undefined): number | undefined {
  return wholeNumber('--units', text, 1, wireLimits.unitsMax)
}

/** Parses what a user asks for: a feature's name, a product's number, or an ERP module such as `module:5`. */
export function wantedOf(text: string): {
  readonly feature: string
  readonly product: number
  readonly module?: number
} {
  const module = /^module:(\d{1,9})$/.exec(text)
  if (module !== null) return { feature: '', product: 0, module: Number(module[1]) }
  return /^\d{1,9}$/.test(text) ? { feature: '', product: Number(text) } : { feature: text, product: 0 }
}

/** The options that filter a list of license holders. */
export interface HolderOptions {
  readonly product?: string
  readonly user?: string
  readonly limit?: string
}

export function holdersWanted({ product, user }: HolderOptions): { product?: number; user?: string } {
  return {
    ...(product === undefined ? {} : { product: productOf('--product', product) }),
    ...(user === undefined ? {} : { user }),
  }
}
