import type { PeerMessageName } from '@tranca/simulator'

/** What somebody who looks at the scene can see. */
export interface SceneState {
  readonly nowMs: number
  readonly leader: number | undefined
  readonly members: readonly MemberState[]
  /** Wires that are cut: `1-2`. */
  readonly cut: ReadonlySet<string>
  readonly messages: readonly Message[]
  readonly erp: ErpState
  /** Log entries that the checkers have seen. */
  readonly checked: number
  /** A promise that was broken. */
  readonly violation: string | undefined
}

/** Nothing is broken. */
export function isWhole({ members, cut }: Pick<SceneState, 'members' | 'cut'>): boolean {
  return cut.size === 0 && members.every(({ isOn, hasHardlock }) => isOn && hasHardlock)
}

export interface MemberState {
  readonly id: number
  /** Or about to start. */
  readonly isOn: boolean
  readonly role: 'follower' | 'preCandidate' | 'candidate' | 'leader'
  readonly isServing: boolean
  readonly term: number
  readonly lastIndex: number
  readonly commit: number
  readonly hasHardlock: boolean
}

export interface Message {
  readonly id: number
  readonly from: string
  readonly to: string
  readonly kind: PeerMessageName | 'client'
  readonly size: number
  readonly sentMs: number
  readonly dueMs: number
}

export interface ErpState {
  /** The lock that it holds; its token stays the same while it is held. */
  readonly lock: { readonly name: string; readonly token: number; readonly sinceMs: number } | undefined
  /** Its user has a unit of the license key. */
  readonly isLicensed: boolean
  /** Its last request was refused: for too long, no member has had a hardlock. */
  readonly isRefused: boolean
  /** The last number that it got, and when. */
  readonly number: { readonly text: string; readonly atMs: number } | undefined
  /** Numbers that it got. */
  readonly count: number
  /** Since when it has waited for an answer. */
  readonly waitingSinceMs: number | undefined
}

/** Something that happened, for the list of events. */
export interface Report {
  readonly atMs: number
  readonly kind:
    | 'killed'
    | 'started'
    | 'cut'
    | 'joined'
    | 'pulled'
    | 'plugged'
    | 'stands'
    | 'leads'
    | 'stopsLeading'
  readonly member: number
  readonly other?: number
  readonly term?: number
}
