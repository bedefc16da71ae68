import type { ResultOf } from '@tranca/protocol'
import type { Licenses } from './licenses.ts'
import type { Reported } from './pool.ts'

// A company has one value of a license metric (such as its number of employees) in the whole cluster. If two namespaces
// report different values for the same company, only the later value counts.

export type MetricConflict = NonNullable<ResultOf<'node.examine'>['examination']['metricConflicts']>[number]

/**
 * Merges a new report of a company's metric with the stored one. The report with the later time counts. The result also
 * keeps, in `other`, the latest report of another namespace whose value differs.
 */
export function withReport(known: Reported | undefined, fresh: Reported): Reported {
  const isRepeated =
    known?.value === fresh.value && known.atMs === fresh.atMs && known.namespace === fresh.namespace
  if (isRepeated) return known
  const latestFirst = [fresh, known, known?.other]
    .filter((one) => one !== undefined)
    .sort((a, b) => b.atMs - a.atMs)
  const counted = latestFirst[0]!
  const differing = latestFirst.find(
    ({ namespace, value }, at) =>
      namespace !== undefined &&
      value !== counted.value &&
      latestFirst.findIndex((one) => one.namespace === namespace) === at,
  )
  if (differing === undefined || counted.namespace === undefined) return { ...counted, other: undefined }
  const { namespace = '', value, atMs, by } = differing
  return { ...counted, other: { namespace, value, atMs, by } }
}

export function metricConflicts({ catalog }: Licenses): MetricConflict[] {
  return catalog.poolList
    .filter(({ listed }) => listed)
    .flatMap(({ product, spec: { name }, installation, metrics }) =>
      [...metrics].flatMap(([company, { namespace = '', value, atMs, other }]) =>
        other === undefined
          ? []
          : [{ product, name, installation, company, counted: { namespace, value, atMs }, other }],
      ),
    )
}
