import type { Eula } from '../api/index.ts'

/** Id of the optional line with which a customer agrees to tell the size of the company. */
export const COMPANY_SIZE = 'companySize'
export const EMPLOYEES_MAX = 10_000_000

/** The optional lines of terms. That about the size of the company is always there, in the vendor's words if it has any. */
export function optionalLines(lines: Eula['optional'], text: string): Eula['optional'] {
  return lines.some(({ id }) => id === COMPANY_SIZE) ? lines : [...lines, { id: COMPANY_SIZE, text }]
}
