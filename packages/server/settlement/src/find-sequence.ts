import type { RequestOf, ResultOf } from '@tranca/client'
import type { Reader } from '@tranca/client/internal'

/**
 * Returns the definition and the current period of a sequence, or undefined if the sequence does not exist yet or was
 * removed.
 */
export async function findSequence(
  reader: Reader,
  namespace: string,
  name: string,
  scope: RequestOf<'sequence.get'>['scope'] = { company: '', branch: '' },
): Promise<ResultOf<'sequence.get'> | undefined> {
  try {
    return await reader.request({ op: 'sequence.get', namespace, name, scope })
  } catch (error) {
    const { code } = error as { code?: string }
    if (code === 'unknownSequence' || code === 'sequenceRemoved') return undefined
    throw error
  }
}
