import type { NodeReport } from '@tranca/client'

/** A member that is busy answers late. Only after this time it counts as silent. */
export const graceMs = 4_000

/** Briefly replaces a member's missing answer with its last one, so that a busy member causes no false alarm. */
export class LateMembers {
  readonly #last = new Map<string, { readonly report: NodeReport; readonly atMs: number }>()

  /**
   * Returns the reports, with late ones replaced.
   *
   * @param nowMs the time of a monotonic clock
   */
  fill(reports: readonly NodeReport[], nowMs: number): readonly NodeReport[] {
    const here = new Set<number>()
    for (const report of reports) {
      if (!report.ok) continue
      here.add(report.status.node)
      this.#last.set(report.address, { report, atMs: nowMs })
    }
    for (const [address, { atMs }] of this.#last) if (nowMs - atMs > graceMs) this.#last.delete(address)
    return reports.map((report) => {
      // Only a timeout is replaced. A member that refuses the connection is gone, not busy.
      if (report.ok || report.error.code !== 'deadline') return report
      const last = this.#last.get(report.address)?.report
      return last?.ok && !here.has(last.status.node) ? last : report
    })
  }
}

/** Returns true if no member has answered and most were only late. Such a cluster may still be working. */
export function areAllLate(reports: readonly NodeReport[]): boolean {
  const late = reports.filter((report) => !report.ok && report.error.code === 'deadline')
  return reports.every(({ ok }) => !ok) && late.length * 2 > reports.length
}
