import type { Mode } from '@tranca/drill/internal'
import type { FaultCommand, Progress } from '@tranca/drill/internal/run'
import { printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { formatDuration } from '../durations.ts'
import { findingText } from '../findings.ts'
import { paragraphFor } from '../numbering/wrapped.ts'

const ERASE_LINE = '\r\u001b[K'
/** Matches the space before a `tranca` command in advice. The command gets its own line, so that it is not wrapped. */
const BEFORE_COMMAND = / (?=tranca [a-z])/
/**
 * For this long after its start, `tranca drill` does not warn that it still waits for members, because even healthy
 * members need a moment to answer.
 */
const FIRST_PROOF_MS = 2_000

/**
 * Shows the drill's progress on standard error. Advice is printed when it changes, and a terminal also gets a status
 * line that is updated in place.
 */
export class LiveLine {
  readonly #context: Context
  readonly #mode: Mode
  #hasBegun = false
  #isShown = false
  #isHidden = false
  #advice = ''

  constructor(context: Context, mode: Mode) {
    this.#context = context
    this.#mode = mode
  }

  show(progress: Progress): void {
    const { io, texts } = this.#context
    if (!this.#hasBegun) this.say(texts.get('drill.began', { namespace: progress.namespace }))
    this.#hasBegun = true
    const advice = this.#adviceOf(progress)
    if (advice !== this.#advice && advice !== '') this.say(advice)
    this.#advice = advice
    if (!io.stderr.isTTY || this.#isHidden) return
    const { atMs, answers, leader, lost, silences, silentMs, twice } = progress
    const state =
      silentMs > 0
        ? texts.get('drill.live.silent', { duration: formatDuration(silentMs) })
        : texts.get('drill.live.leader', { leader })
    const at = `${Math.floor(atMs / 1_000)}s`
    const line = texts.get('drill.live', { at, state, answers, silences, lost, twice })
    io.stderr.write(ERASE_LINE + printable(line).slice(0, (io.stderr.columns || 80) - 1))
    this.#isShown = true
  }

  /** Writes a message to standard error. With `-o json`, the message is written only to a terminal. */
  say(text: string): void {
    const { io, out } = this.#context
    this.erase()
    if (out.form !== 'json' || io.stderr.isTTY) io.stderr.write(paragraphFor(io.stderr, text))
  }

  /**
   * Returns a wrapper of `command` that hides the progress line while the command runs, because both write to the same
   * terminal.
   */
  hiddenDuring(command: FaultCommand): FaultCommand {
    return (trial, signal) => {
      this.erase()
      this.#isHidden = true
      return command(trial, signal).finally(() => {
        this.#isHidden = false
      })
    }
  }

  erase(): void {
    if (this.#isShown) this.#context.io.stderr.write(ERASE_LINE)
    this.#isShown = false
  }

  #adviceOf({ atMs, isLeaderHere, isReadyForFault, isWaitingForHealth, leader, obstacle }: Progress): string {
    const { texts } = this.#context
    if (isWaitingForHealth) return texts.get('drill.awaitsHealth')
    if (this.#mode === 'command' && isLeaderHere) return texts.get('drill.commandHere', { leader })
    if (this.#mode !== 'wait') return ''
    if (isReadyForFault) return texts.get(isLeaderHere ? 'drill.leaderHere' : 'drill.causeFault', { leader })
    const warning = (why: string) => texts.get('drill.causeNoFault', { why })
    if (obstacle !== undefined) return warning(findingText(obstacle, texts).replace(BEFORE_COMMAND, '\n  '))
    if (this.#advice === '' && atMs < FIRST_PROOF_MS) return ''
    return warning(texts.get('drill.awaitsMembers'))
  }
}
