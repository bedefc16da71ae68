import type { Finding } from './finding.ts'
import { catalogs } from './texts/index.ts'

/**
 * Parses the JSON in which a member sent the values and the problem of a health finding. Returns an empty object if
 * there is no JSON, or if this release has no text for the finding's code.
 */
export function parseDetail(
  code: string,
  detail: string | undefined,
): Partial<Pick<Finding, 'values' | 'problem'>> {
  if (detail === undefined || !Object.hasOwn(catalogs.en, code)) return {}
  const { values, problem } = JSON.parse(detail) as Partial<Finding>
  return { ...(values && { values }), ...(problem && { problem }) }
}
