import { fingerprintOf } from '@tranca/certificates'
import type { KeptAuthority } from '../authority-folder.ts'
import { openOffer, readNotice } from './notice.ts'
import type { MemberReport } from './survey.ts'

// A change of authority has three steps. Each is safe only after all members have taken the step before it:
//   1. A member accepts both authorities (`next`). An administrator begins this at one member.
//   2. It shows a certificate of the new one (`isSwitched`). An administrator begins this when the clients are ready.
//   3. It drops the old one, as soon as all members show certificates of the new one.
// The other members follow when their renewal reads the notices.

/** Returns this member's authorities after its next step of a change, or `kept` itself if no step is due. */
export function follow(config: string, kept: KeptAuthority, members: readonly MemberReport[]): KeptAuthority {
  const notices = members.flatMap(({ certificates }) => readNotice(certificates?.renewal, kept) ?? [])
  const { current, isSwitched, next } = kept
  const own = next && fingerprintOf(next.cert)
  if (next !== undefined) {
    const isDropped = notices.some((notice) => notice.current === own)
    const allShowIt = members.length > 0 && members.every(({ certificates }) => certificates?.issuer === own)
    if (isSwitched === true) return isDropped || allShowIt ? { version: 1, current: next } : kept
    if (isDropped || notices.some((notice) => notice.isSwitched === true && notice.next === next.cert))
      return { version: 1, current, next, isSwitched: true }
  }
  for (const { next: cert, offers = [] } of notices) {
    // If two administrators began at the same time, the authority with the lower fingerprint wins.
    if (cert === undefined || cert === current.cert || (own !== undefined && own <= fingerprintOf(cert)))
      continue
    const key = openOffer(config, offers)
    if (key !== undefined) return { version: 1, current, next: { cert, key } }
  }
  return kept
}

/** The members that do not yet accept both authorities, or do not have the key of the new one. */
export function withoutNext(kept: KeptAuthority, members: readonly MemberReport[]): string[] {
  const newest = (kept.next ?? kept.current).cert
  const fingerprint = fingerprintOf(newest)
  const hasIt = ({ certificates }: MemberReport) => {
    const notice = readNotice(certificates?.renewal, kept)
    const isAccepted = certificates?.authorities.some((each) => each.fingerprint === fingerprint) === true
    return isAccepted && (notice?.next === newest || notice?.current === fingerprint)
  }
  return members.filter((member) => !hasIt(member)).map(({ name }) => name)
}

/** Returns the names of the members that have not completed the change of authority. */
export function unfinished(kept: KeptAuthority, members: readonly MemberReport[]): string[] {
  const newest = fingerprintOf((kept.next ?? kept.current).cert)
  const isDone = ({ certificates }: MemberReport) =>
    certificates?.issuer === newest && readNotice(certificates.renewal, kept)?.current === newest
  return members.filter((member) => !isDone(member)).map(({ name }) => name)
}

/** The clients that are connected with a certificate of this authority, or whose last certificate was of it. */
export function clientsOf(authority: string, members: readonly MemberReport[]): string[] {
  const fingerprint = fingerprintOf(authority)
  const all = members
    .flatMap(({ certificates }) => certificates?.clients ?? [])
    // Skip the built-in administrator, whose certificate each member renews by itself.
    .filter(({ name, role }) => name !== 'admin' || role !== 'admin')
    .sort((a, b) => a.seenMs - b.seenMs)
  const last = new Map(all.map((each) => [`${each.role} ${each.name}`, each]))
  const inUse = [...all.filter(({ isConnected }) => isConnected), ...last.values()]
  return [...new Set(inUse.filter((each) => each.authority === fingerprint).map(({ name }) => name))].sort()
}
