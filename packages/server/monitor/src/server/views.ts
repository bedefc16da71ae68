import type { ResultOf } from '@tranca/client'

export type Product = ResultOf<'license.list'>['products'][number]
export type Denial = ResultOf<'license.denials'>['denials'][number]

/** What the key calls its features and modules. */
export interface KeyNames {
  readonly features: ReadonlyMap<string, string>
  readonly modules: ReadonlyMap<number, string>
}
