import { examined, type Facts } from '../facts.ts'
import { type Finding, warn } from '../finding.ts'

/** A company has one value in the whole cluster, so two customers with the same company overwrite each other. */
export function checkMetrics(facts: Facts): Finding[] {
  const conflicts = examined(facts).find(({ name }) => name === facts.best.name)?.metricConflicts ?? []
  return conflicts.map(({ product, name, installation, company, counted, other }) =>
    warn('metricDiffers', {
      name: `${product}/${installation}/${company}`,
      product,
      productName: name,
      company,
      countedIn: counted.namespace,
      counted: counted.value,
      otherIn: other.namespace,
      other: other.value,
    }),
  )
}
