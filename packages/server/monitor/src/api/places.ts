/** A room with its members, or a member that has no place. */
export interface MemberGroup {
  readonly kind: 'place' | 'member'
  readonly name: string
  readonly members: readonly string[]
  /** What the cluster does if this one fails: it continues, or why it stops. Absent: nobody leads now. */
  readonly ifLost?: 'continues' | 'noMajority' | 'lineCut' | 'noHardlock'
}
