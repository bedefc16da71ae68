import { strict as assert } from 'node:assert'
import { limits } from './limits.ts'
import type { SequenceSpec } from './record/operation.ts'

/**
 * Converts values of a sequence to ranks and back; the rank of all zeros is 0. It does not use the code of the ledger,
 * so it is an independent check. The order of Soma1: first all values with only digits, as decimal numbers. After
 * 99...9 come the values with letters, in base 36 (0-9A-Z). So the rank of a value with a letter is the number of
 * values with only digits, plus its distance from 99...9 in base 36, minus one.
 */
export type NumeralSpec = Pick<SequenceSpec, 'digits' | 'width'>

export function rankOf(value: string, spec: NumeralSpec): number {
  assert(spec.width <= limits.widthMax, `width ${spec.width}: at most ${limits.widthMax} can be counted`)
  assert(value.length === spec.width, `value ${JSON.stringify(value)}: expected ${spec.width} characters`)
  if (/^[0-9]+$/.test(value)) return Number(value)
  assert(
    spec.digits === 'soma1' && /^[0-9A-Z]+$/.test(value),
    `value ${JSON.stringify(value)}: not ${spec.digits}`,
  )
  const beyond = Number.parseInt(value, 36) - Number.parseInt('9'.repeat(spec.width), 36)
  assert(beyond > 0, `value ${JSON.stringify(value)}: not on the way that starts at zero`)
  return 10 ** spec.width + beyond - 1
}

export function valueAt(rank: number, spec: NumeralSpec): string {
  assert(spec.width <= limits.widthMax, `width ${spec.width}: at most ${limits.widthMax} can be counted`)
  const decimals = 10 ** spec.width
  if (rank < decimals) return String(rank).padStart(spec.width, '0')
  assert(spec.digits === 'soma1', `rank ${rank}: beyond width ${spec.width}`)
  const text = (Number.parseInt('9'.repeat(spec.width), 36) + rank - decimals + 1).toString(36).toUpperCase()
  assert(text.length === spec.width, `rank ${rank}: beyond width ${spec.width}`)
  return text
}
