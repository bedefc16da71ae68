import type { Finding } from './finding.ts'
import { catalogs } from './texts/index.ts'

/** What a member has sent of a finding. Empty if this release has no words for its code. */
export function parseDetail(
  code: string,
  detail: string | undefined,
): Partial<Pick<Finding, 'values' | 'problem'>> {
  if (detail === undefined || !Object.hasOwn(catalogs.en, code)) return {}
  const { values, problem } = JSON.parse(detail) as Partial<Finding>
  return { ...(values && { values }), ...(problem && { problem }) }
}
