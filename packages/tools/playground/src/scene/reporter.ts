import type { MemberState, Report } from './state.ts'

/** Compares what the members are now with what they were, and tells what has changed. */
export class Reporter {
  readonly #say: (report: Report) => void
  #before: readonly MemberState[] = []

  constructor(say: (report: Report) => void) {
    this.#say = say
  }

  say(report: Report): void {
    this.#say(report)
  }

  look(atMs: number, members: readonly MemberState[]): void {
    const before = this.#before
    this.#before = members
    for (const [at, { id, role, isServing, isOn, term }] of members.entries()) {
      const was = before[at]
      if (was === undefined) continue
      if (role === 'candidate' && (was.role !== role || was.term !== term))
        this.#say({ atMs, kind: 'stands', member: id, term })
      if (isServing && !was.isServing) this.#say({ atMs, kind: 'leads', member: id, term })
      if (!isServing && was.isServing && isOn) this.#say({ atMs, kind: 'stopsLeading', member: id })
    }
  }
}
