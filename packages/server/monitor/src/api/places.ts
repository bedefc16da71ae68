/** The members in one place, such as a room. A member without a place is a group alone. */
export interface MemberGroup {
  readonly kind: 'place' | 'member'
  readonly name: string
  readonly members: readonly string[]
  /** Says whether the cluster continues if this group fails, or why it stops. Absent while no member leads. */
  readonly ifLost?: 'continues' | 'noMajority' | 'lineCut' | 'noHardlock'
}
