import { createHash } from 'node:crypto'
import type { Question } from '@tranca/settlement'

// A yes to some questions makes gaps of the numbers that they show. A later run may find other numbers, so the printed
// command binds such an answer to them: `gone.1f3a9c07=yes`. Without the digest, an answer holds for any numbers.

const BOUND: ReadonlySet<Question['code']> = new Set(['gone', 'absent'] as const)
const DIGEST_LENGTH = 8
const BOUND_KEY = new RegExp(`^(${[...BOUND].join('|')})\\.[0-9a-f]{${DIGEST_LENGTH}}$`)

/** What stands before the `=` in `--answer`. */
export function answerKeyOf({ id, code, about }: Question): string {
  if (!BOUND.has(code)) return id
  return `${id}.${createHash('sha256').update(JSON.stringify(about)).digest('hex').slice(0, DIGEST_LENGTH)}`
}

export function questionIdOf(key: string): string {
  return BOUND_KEY.exec(key)?.[1] ?? key
}
