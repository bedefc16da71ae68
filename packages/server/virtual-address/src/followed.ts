/**
 * Which member followed which leader, and the latest possible moment of the last time. Moments are of this machine's
 * clock.
 */
export class Followed {
  /** By leader, then by follower. */
  readonly #moments = new Map<number, Map<number, number>>()

  /** `by` followed the member at this moment or earlier. Several such limits can belong to the same event. */
  bound(by: number, member: number, atMs: number): void {
    const moments = this.#moments.get(member) ?? new Map<number, number>()
    moments.set(by, Math.min(atMs, moments.get(by) ?? atMs))
    this.#moments.set(member, moments)
  }

  /** `Infinity`: nothing is known of this member. */
  latestMs(member: number): number {
    return Math.max(...(this.#moments.get(member)?.values() ?? [Number.POSITIVE_INFINITY]))
  }

  list(): { readonly member: number; readonly atMs: number }[] {
    return [...this.#moments.keys()].map((member) => ({ member, atMs: this.latestMs(member) }))
  }
}
