import type { NodeStatus } from '@tranca/client'
import { workingIn } from './cluster-watch.ts'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { Absence } from './report.ts'

/** Records for how long each voting member did not work, as the leader saw it. */
export class Absences {
  readonly #all: { readonly member: string; readonly fromMs: number; toMs?: number }[] = []
  #working: readonly string[]

  constructor(status: NodeStatus) {
    this.#working = workingIn(status)
  }

  note(status: NodeStatus, { log: { silences }, now, silentMs }: Load): void {
    const nowMs = now()
    const working = workingIn(status)
    for (const absence of this.#all) if (working.includes(absence.member)) absence.toMs ??= nowMs
    for (const member of this.#working) {
      if (working.includes(member) || this.#all.length >= limits.eventsMax) continue
      // A failed leader counts as away since the sessions stopped getting answers, which is before the new leader
      // notices.
      const id = status.members.find(({ name }) => name === member)?.id
      const backMs = this.#all.findLast((absence) => absence.member === member)?.toMs ?? 0
      const loss = silences.findLast(({ before, after }) => before === id && after !== id)
      const isRecent = loss !== undefined && loss.fromMs > backMs && nowMs - loss.toMs < limits.faultWaitMs
      this.#all.push({ member, fromMs: isRecent ? loss.fromMs : nowMs - silentMs })
    }
    this.#working = working
  }

  list(nowMs: number): Absence[] {
    return this.#all.map(({ member, fromMs, toMs }) => ({
      member,
      atMs: Math.round(fromMs),
      lengthMs: Math.ceil((toMs ?? nowMs) - fromMs),
      isBack: toMs !== undefined,
    }))
  }
}
