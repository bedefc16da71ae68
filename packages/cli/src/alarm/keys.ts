import { hasOwnRule } from '@tranca/health'
import { headOf, problemsOf, withoutCauses, withoutFigures } from '@tranca/health/internal'
import type { Trouble } from './memory.ts'

/** Up to release 93a27179, a key had the member's English, with a 0 for each figure. */
const KEY_IN_WORDS = /^((?:complaint|warning) \S+) ([^#].*)/s

/**
 * The memory of an older release has other keys. Without this, its troubles would be reported as solved, and as new.
 *
 * @param troubles found now. A key that fits none of them stays: that trouble is over, or cannot be seen yet.
 */
export function withCurrentKeys<T extends Trouble>(memory: readonly T[], troubles: readonly Trouble[]): T[] {
  return memory.flatMap((known) => {
    const [, start, words] = KEY_IN_WORDS.exec(known.key) ?? []
    if (words === undefined) return [{ ...known, key: withoutCauses(known.key) }]
    if (hasOwnRule(words)) return []
    const [problem] = problemsOf({ reasons: [words.replace(/^0 client /, '1 client ')], warnings: [] })
    const head = withoutFigures(`${headOf(problem!)} `)
    const heirs = troubles.filter(
      ({ key }) =>
        key.startsWith(`${start} `) && withoutFigures(`${key.slice(start!.length + 1)} `).startsWith(head),
    )
    return heirs.length === 0 ? [known] : heirs.map(({ key }) => ({ ...known, key }))
  })
}
