/**
 * Describes what the fields mean in one kind of ledger event. Every event also has a revision, a kind and a namespace.
 * A field without a description is empty or absent in the event. A described field may be empty too, if no particular
 * client caused the event.
 */
export interface EventContents {
  readonly name?: string
  /**
   * The author that the event names: a session, an owner of a session, or an administrator. An administrator's name is
   * in the event's field `owner`.
   */
  readonly by?: 'session' | 'owner' | 'administrator'
  readonly token?: string
  readonly value?: string
  readonly reason?: string
}

const client = { name: 'the client', by: 'session' } as const
const lock = { name: 'the lock', by: 'owner' } as const
const code = { name: 'the code', by: 'owner' } as const
const semaphore = { name: 'the semaphore', by: 'owner', token: 'of the latest grant' } as const
const sequence = { name: 'the sequence', by: 'owner' } as const
const product = 'the number of the product'
const grant = { name: product, by: 'owner', token: 'of the grant' } as const

const contents = {
  'session.opened': client,
  'session.resumed': client,
  'session.closed': client,
  'session.expired': client,
  'session.ended': {
    ...client,
    value: '`setBack`, if it ended because the cluster was set back',
    reason: 'why an administrator ended it',
  },
  'lock.granted': { ...lock, token: 'of the grant' },
  'lock.released': { ...lock, token: 'of the grant' },
  'lock.downgraded': { ...lock, token: 'of the grant' },
  'lock.queued': { ...lock, name: 'the first lock that was asked for' },
  'code.reserved': code,
  'code.released': code,
  'holding.taken': {
    name: 'the lock, code or semaphore',
    by: 'owner',
    value: '`lock`, `code` or `semaphore`',
    reason: 'why an administrator took it from this owner',
  },
  'semaphore.granted': semaphore,
  'semaphore.released': semaphore,
  'sequence.issued': { ...sequence, value: 'the number, or `first..last` of a block' },
  'sequence.undone': {
    ...sequence,
    value: 'the numbers that can be issued again',
    reason: 'why it was taken back',
  },
  'sequence.departed': {
    ...sequence,
    value: 'the number',
    reason:
      'the key of its document; `holderLost`, or empty for a number of a database, if its holder was lost',
  },
  'sequence.confirmed': { ...sequence, value: 'the number' },
  'sequence.returned': {
    ...sequence,
    value: 'the number',
    reason:
      '`rolledBack`, `expired`, or why its owner ended: `ownerReleased`, `sessionClosed`, `sessionExpired`',
  },
  'sequence.gap': {
    ...sequence,
    value: 'the number, or `from..to`',
    reason: 'the text in the request',
  },
  'sequence.low': { ...sequence, value: 'the last number issued' },
  'member.changed': {
    name: 'the member',
    by: 'administrator',
    value: '`added`, `moved`, `drained`, `undrained`, `promoted` (it votes) or `removed`',
  },
  'license.granted': {
    ...grant,
    value: 'how many units more are in use',
    reason: '`inUse`, `waived` or `query`',
  },
  'license.released': {
    ...grant,
    value: 'how many units fewer are in use',
    reason: '`checkin`, `ownerReleased`, `sessionClosed`, `sessionExpired`, `undone` or `lingerOver`',
  },
  'license.revoked': {
    ...grant,
    value: 'how many units fewer are in use',
    reason: '`idle`, `forced` or `excluded`',
  },
  'license.queued': { name: product, by: 'owner', value: 'the feature that was asked for' },
  'license.assigned': { name: product, value: 'the user' },
  'license.unassigned': { name: product, value: 'the user' },
  'license.borrowed': { name: product, by: 'owner', value: 'the user', reason: 'the id of what is borrowed' },
  'license.returned': { name: product, value: 'the user', reason: 'the id, a space, and the reason' },
  'license.metric': { name: product, by: 'session', value: 'how many items there are' },
  'license.message': {
    name: product,
    by: 'owner',
    value: 'the user',
    reason: 'what an administrator wants the user to read',
  },
  'license.asked': {
    name: product,
    by: 'owner',
    value: 'the user',
    reason: 'what somebody who was refused asks',
  },
  'license.rules': { by: 'session', value: 'the version of the rules' },
  'license.key': {
    by: 'administrator',
    value: 'the serial of the key',
    reason: '`license`, `emergency`, or `waiting` for a key that takes over later',
  },
  'license.validity': { value: 'the state', reason: 'why: see the shape *validity*' },
  'site.short': { name: 'the product for which a user of this site has found no free unit' },
} as const satisfies Readonly<Record<string, EventContents>>

export type EventKind = keyof typeof contents

/**
 * The kinds of ledger events, by the names with which watches (event subscriptions) select them, each with the meaning
 * of its fields. A newer node may send further kinds.
 */
export const eventContents: Readonly<Record<EventKind, EventContents>> = contents
