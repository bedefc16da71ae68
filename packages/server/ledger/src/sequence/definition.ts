import { expect } from '@tranca/messages'
import { scopePartsIn } from '@tranca/protocol/internal'
import type { SequenceSpec } from '../contract.ts'
import type { Core } from '../core.ts'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import { invalid, type Refusal } from '../result.ts'
import { checkPrefix, withPrefixKind } from './prefix.ts'
import { checkSpec } from './spec.ts'

/**
 * Returns the definition that a sequence gets from the `spec` of a request. An offset that the request does not state
 * stays, and so does the meaning of the braces in a prefix that does not change.
 *
 * @param before the definition of the existing sequence
 */
export function definitionOf({ level }: Core, spec: SequenceSpec, before?: SequenceSpec): SequenceSpec {
  const { hasScopePrefix: _asked, lacksOffset, ...plain } = withPrefixKind(spec, before)
  if (level < NUMBER_GUARDS_LEVEL) return plain
  const hasScopePrefix =
    before?.prefix === spec.prefix ? before.hasScopePrefix : scopePartsIn(spec.prefix).length > 0
  const offset = lacksOffset === true ? (before ?? spec) : undefined
  return {
    ...plain,
    ...(offset && { utcOffsetMinutes: offset.utcOffsetMinutes }),
    ...(hasScopePrefix === true && { hasScopePrefix }),
    ...(offset?.lacksOffset === true && { lacksOffset: true }),
  }
}

/** Checks the `spec` with which a request creates or changes a sequence. */
export function checkDefinition(core: Core, spec: SequenceSpec, before?: SequenceSpec): Refusal | undefined {
  const bad = checkSpec(spec) ?? checkPrefix(spec, before)
  if (bad !== undefined) return bad
  const next = definitionOf(core, spec, before)
  const parts = next.hasScopePrefix === true ? scopePartsIn(next.prefix) : []
  if (new Set(parts).size < parts.length)
    return invalid('spec.prefix', next.prefix, expect('placeholderOnce'))
  return next.reset === 'never' ? undefined : checkOffset(next)
}

/** Refuses a definition whose offset from UTC nobody has stated. Call it where the sequence gets periods or ranges. */
export function checkOffset({ lacksOffset }: SequenceSpec): Refusal | undefined {
  return lacksOffset === true
    ? invalid('spec.utcOffsetMinutes', 'nothing', expect('statedOffset'))
    : undefined
}
