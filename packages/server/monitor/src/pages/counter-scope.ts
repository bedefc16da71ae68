import type { Counter } from '../server/names.ts'

export function scopeOf(
  { company, branch, period }: Counter['scope'],
  words: { company: string; branch: string },
): string {
  return [company && `${words.company} ${company}`, branch && `${words.branch} ${branch}`, period]
    .filter((part) => part !== '')
    .join(', ')
}

/** Returns a counter's name for people, such as "nf, company 01, branch 0101". */
export function counterName(
  { name, scope }: Pick<Counter, 'name' | 'scope'>,
  words: Parameters<typeof scopeOf>[1],
): string {
  return [name, scopeOf(scope, words)].filter(Boolean).join(', ')
}
