const PERIOD = /^\d{4}(-\d\d){0,2}$/

/** Whether a year, month or day ends before another one begins. The year 2024 does not end before 2024-06. */
export function endsBefore(period: string, other: string | undefined): boolean {
  return other !== undefined && period < other && !other.startsWith(period) && PERIOD.test(period)
}

/** Whether a name is the pattern or, if that ends with `*`, begins like it. */
export function fitsPattern(name: string, pattern: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}
