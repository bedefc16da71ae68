import type { ResultOf } from '@tranca/client'
import { prefixOf, splitPeriodPrefix, withScope } from '@tranca/protocol/internal'
import { printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { checkPeriod } from '../numbering/period.ts'
import { type ScopeOptions, scopeOf } from './sequence-options.ts'

/**
 * Converts a number as a person types it into the counter's value: removes the prefix, and adds leading zeros.
 * Any other text is returned unchanged, for the cluster to refuse.
 */
export async function valueMeant(
  context: Context,
  options: ScopeOptions,
  name: string,
  text: string,
): Promise<string> {
  const { namespace } = context
  const scope = scopeOf(options)
  let found: ResultOf<'sequence.get'>
  try {
    found = await context.ask({ op: 'sequence.get', namespace, name, scope })
  } catch (error) {
    if ((error as { code?: string }).code === 'unknownSequence') return text
    throw error
  }
  const { spec, last } = found
  if (last === undefined) checkPeriod('--period:', options.period, spec.reset)
  if (text.length <= spec.width) return padded(text, spec.width)
  const { ranges } = await context.ask({ op: 'sequence.ranges', namespace, name, scope })
  const prefix = text.slice(0, -spec.width)
  // Refuse a prefix that names another period, because the same digits are a different number there.
  const named = splitPeriodPrefix(withScope(spec, found.scope), prefix)
  if (named?.rest === '' && named.period !== found.scope.period)
    throw usage(context.texts.get('sequence.otherPeriod', { text: printable(text), period: named.period }))
  return [prefixOf(spec, found.scope), ...ranges.map((one) => one.prefix)].includes(prefix)
    ? text.slice(-spec.width)
    : text
}

const padded = (text: string, width: number) => (/^[0-9A-Z]+$/.test(text) ? text.padStart(width, '0') : text)
