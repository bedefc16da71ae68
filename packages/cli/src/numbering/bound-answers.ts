import { createHash } from 'node:crypto'
import type { Question } from '@tranca/settlement'

// The questions whose yes turns the numbers shown into gaps. A later run may find other numbers, so a suggested answer
// has a digest of them, as in `gone.1f3a9c07=yes`. Without the digest, it holds for any numbers.

const BOUND: ReadonlySet<Question['code']> = new Set(['gone', 'absent'] as const)
const DIGEST_LENGTH = 8
const BOUND_KEY = new RegExp(`^(${[...BOUND].join('|')})\\.[0-9a-f]{${DIGEST_LENGTH}}$`)

/** Returns the key under which `--answer KEY=VALUE` answers a question. */
export function answerKeyOf({ id, code, about }: Question): string {
  if (!BOUND.has(code)) return id
  return `${id}.${createHash('sha256').update(JSON.stringify(about)).digest('hex').slice(0, DIGEST_LENGTH)}`
}

export function questionIdOf(key: string): string {
  return BOUND_KEY.exec(key)?.[1] ?? key
}
