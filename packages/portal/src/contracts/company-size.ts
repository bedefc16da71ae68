import type { Eula } from '../api/index.ts'

/** Id of the optional line with which a customer agrees to tell the size of the company. */
export const COMPANY_SIZE = 'companySize'
export const EMPLOYEES_MAX = 10_000_000

/**
 * Returns the optional lines of the terms of use. The line about the company's size is always included, in the vendor's
 * wording if there is one.
 */
export function optionalLines(lines: Eula['optional'], text: string): Eula['optional'] {
  return lines.some(({ id }) => id === COMPANY_SIZE) ? lines : [...lines, { id: COMPANY_SIZE, text }]
}
