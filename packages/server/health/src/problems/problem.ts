import type { NodeHealth } from '@tranca/client'
import { readEnglish, UNKNOWN } from '@tranca/messages'
import { isSentenceData, type SentenceData } from '@tranca/tool/sentences'

/** A problem that a member reports about itself. The severity `bad` means that the member cannot do its work. */
export interface Problem extends SentenceData {
  readonly severity: 'bad' | 'warn'
}

/**
 * Returns the problems in a member's health report. For an older member that sends only English sentences, parses these
 * into codes. A severity that this release does not know is treated as `bad`.
 */
export function problemsOf(
  health: Pick<NodeHealth, 'problems' | 'reasons' | 'warnings'> | undefined,
): Problem[] {
  if (health === undefined) return []
  const { problems, reasons, warnings } = health
  if (problems !== undefined) {
    return problems.map((problem) => ({ ...problem, severity: problem.severity === 'warn' ? 'warn' : 'bad' }))
  }
  return [
    ...reasons.map((text): Problem => ({ severity: 'bad', ...readEnglish(text) })),
    ...warnings.map((text): Problem => ({ severity: 'warn', ...readEnglish(text) })),
  ]
}

/** Returns a string that is equal for two messages with the same code and values, even if their wording differs. */
export function identityOf({ code, values, text }: SentenceData): string {
  if (code === UNKNOWN) return text
  const plain = (value: unknown): string => {
    if (Array.isArray(value)) return value.map(plain).join()
    return isSentenceData(value) ? identityOf(value) : String(value)
  }
  return JSON.stringify([
    code,
    ...Object.keys(values)
      .sort()
      .map((name) => plain(values[name])),
  ])
}
