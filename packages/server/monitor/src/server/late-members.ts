import type { NodeReport } from '@tranca/client'

/** A member that is busy answers late. Only after this time it counts as silent. */
export const graceMs = 4_000

/** Replaces a missing answer by the last one, for a moment: a page that cries wolf is not believed. */
export class LateMembers {
  readonly #last = new Map<string, { readonly report: NodeReport; readonly atMs: number }>()

  /** @param nowMs of a clock that only grows */
  fill(reports: readonly NodeReport[], nowMs: number): readonly NodeReport[] {
    const here = new Set<number>()
    for (const report of reports) {
      if (!report.ok) continue
      here.add(report.status.node)
      this.#last.set(report.address, { report, atMs: nowMs })
    }
    for (const [address, { atMs }] of this.#last) if (nowMs - atMs > graceMs) this.#last.delete(address)
    return reports.map((report) => {
      // Whoever refuses a connection is not busy, but gone.
      if (report.ok || report.error.code !== 'deadline') return report
      const last = this.#last.get(report.address)?.report
      return last?.ok && !here.has(last.status.node) ? last : report
    })
  }
}

/** No member has answered, but most of them were only late: nobody has said that the cluster stands still. */
export function areAllLate(reports: readonly NodeReport[]): boolean {
  const late = reports.filter((report) => !report.ok && report.error.code === 'deadline')
  return reports.every(({ ok }) => !ok) && late.length * 2 > reports.length
}
