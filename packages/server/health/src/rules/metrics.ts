import { examinationsOf, type Facts } from '../facts.ts'
import { type Finding, warn } from '../finding.ts'

/**
 * Warns if two namespaces report different values of a license metric for the same company code. The cluster stores one
 * value per company, so two customers with the same company code overwrite each other's value.
 */
export function checkMetrics(facts: Facts): Finding[] {
  const conflicts = examinationsOf(facts).find(({ name }) => name === facts.best.name)?.metricConflicts ?? []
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
