import type { ResultOf } from '@tranca/client'
import type { Listing } from '@tranca/web/server'
import { rowId } from '../row-id.ts'

/** A user with a unit of a named product. */
export type NamedUser = ResultOf<'license.named'>['named'][number] & { readonly id: string }

export const named: Listing<NamedUser> = {
  key: ({ id }) => id,
  sort: 'user',
  columns: {
    user: { of: ({ user }) => user },
    product: { of: ({ name }) => name, also: ({ product }) => String(product) },
    installation: { of: ({ installation }) => installation, match: 'whole' },
    since: { of: ({ sinceMs }) => sinceMs, kind: 'time' },
    by: { of: ({ by }) => by },
    grants: { of: ({ grants }) => grants },
    free: { of: ({ freeInMs }) => freeInMs, kind: 'duration' },
  },
}

/** What a company has reported about the metric of an on-demand product. */
export interface Metric {
  readonly id: string
  readonly product: number
  readonly name: string
  readonly company: string
  readonly value: number
  readonly atMs: number | undefined
  readonly by?: string
  /** The sum of the reports of all companies. */
  readonly sum: number
  readonly limit: number
}

export const metrics: Listing<Metric> = {
  key: ({ id }) => id,
  sort: 'product',
  columns: {
    product: { of: ({ name }) => name, also: ({ product }) => String(product) },
    company: { of: ({ company }) => company },
    value: { of: ({ value }) => value },
    sum: { of: ({ sum }) => sum },
    limit: { of: ({ limit }) => limit },
    percent: { of: ({ sum, limit }) => (limit > 0 ? sum / limit : 0) },
    at: { of: ({ atMs }) => atMs, kind: 'time' },
    by: { of: ({ by }) => by },
  },
}

/** Returns the rows of an on-demand product. A product without any report gets a row too. */
export function metricRows(
  { product, name, installation, used, total }: ResultOf<'license.list'>['products'][number],
  reported: ResultOf<'license.metrics'>['metrics'],
): readonly Metric[] {
  const shared = { product, name, sum: used, limit: total }
  const rows = reported.length > 0 ? reported : [{ company: '', value: used, atMs: undefined }]
  return rows.map((row) => ({ ...shared, ...row, id: rowId(product, installation, row.company) }))
}
