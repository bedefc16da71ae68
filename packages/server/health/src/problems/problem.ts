import type { NodeHealth } from '@tranca/client/internal'
import { isSentenceData, type SentenceData } from '@tranca/tool/sentences'

/** A problem that a member reports about itself. The severity `bad` means that the member cannot do its work. */
export interface Problem extends SentenceData {
  readonly severity: 'bad' | 'warn'
}

/** Returns the problems in a member's health report. A severity that this release does not know is treated as `bad`. */
export function problemsOf(health: Pick<NodeHealth, 'problems'> | undefined): Problem[] {
  const { problems = [] } = health ?? {}
  return problems.map((problem) => ({ ...problem, severity: problem.severity === 'warn' ? 'warn' : 'bad' }))
}

/** Returns a string that is equal for two messages with the same code and values, even if their wording differs. */
export function identityOf({ code, values }: SentenceData): string {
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
