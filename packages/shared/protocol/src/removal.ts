const PERIOD = /^\d{4}(-\d\d){0,2}$/

/**
 * Returns true if `period` (a year, month or day) ends before the period `other` begins. For example, the year 2024
 * does not end before 2024-06.
 */
export function endsBefore(period: string, other: string | undefined): boolean {
  return other !== undefined && period < other && !other.startsWith(period) && PERIOD.test(period)
}

/**
 * Returns true if a name matches a pattern. A pattern that ends with `*` matches by prefix, and any other pattern must
 * equal the name.
 */
export function fitsPattern(name: string, pattern: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}
