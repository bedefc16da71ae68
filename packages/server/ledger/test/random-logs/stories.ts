// Orders of requests that chance alone would seldom find. Each request takes its fields from those before it.
import type { Fact } from './requests.ts'

/** What must often come before an operation, each request with some of its fields. */
export const preludes: Readonly<Record<string, readonly (readonly [op: string, fact?: Fact])[]>> = {
  'sequence.copy': [['session.open', { namespace: 'teste' }]],
  'sequence.link': [
    ['sequence.define', { name: 'ft' }],
    ['sequence.configure', { chained: true }],
    ['sequence.reserve'],
  ],
  'sequence.undo': [['sequence.set']],
  'sequence.gap': [['sequence.reserve'], ['sequence.rollback']],
  'sequence.declareLost': [['sequence.reserve'], ['sequence.confirm']],
  'license.renew': [['license.checkout']],
  'seat.release': [['seat.acquire']],
  'lock.leaseTakeOver': [['lock.leaseAcquire']],
  'license.message': [['license.checkout']],
  'license.forceRelease': [['license.checkout']],
  'license.leaseGive': [['license.lease'], ['license.leaseTake']],
  'site.delegate': [['site.add']],
  'site.report': [['site.add'], ['site.delegate', { product: 1 }], ['sequence.authorize', { name: 'mdfe' }]],
  'credential.revoke': [['credential.record']],
}

/** What often follows a success of this operation, a refusal with this cause, or a wait. */
export const sequels: Readonly<Record<string, readonly string[]>> = {
  waits: ['request.cancel', 'lock.acquire', 'lock.acquire', 'owner.keep'],
  'sequence.reserve': [
    'sequence.confirm',
    'sequence.confirm',
    'sequence.confirm',
    'sequence.rollback',
    'sequence.depart',
  ],
  'sequence.rollback': ['sequence.gap', 'sequence.reserve', 'sequence.reserve'],
  'sequence.gap': ['sequence.file'],
  'sequence.file': ['sequence.file'],
  'sequence.ensureAtLeast': ['sequence.undo', 'sequence.file'],
  'sequence.set': ['sequence.undo', 'sequence.file'],
  held: ['holding.forceRelease', 'lock.acquire', 'lock.acquire'],
  'seat.acquire': ['seat.acquire', 'seat.release', 'license.forceRelease'],
  'lock.leaseAcquire': ['lock.acquire', 'lock.leaseTakeOver', 'lock.leaseRelease'],
  'license.lease': ['license.leaseTake'],
  'license.leaseTake': ['license.leaseGive', 'license.leaseTake'],
  'license.borrow': ['license.returnBorrowed', 'license.recall', 'license.tokenIssued', 'license.checkout'],
  'site.add': ['site.delegate'],
  'site.delegate': ['site.report'],
  'site.report': ['site.report', 'license.borrow'],
  'site.lent': ['site.giveBack', 'license.checkout'],
  'member.set': ['member.drained', 'member.declared'],
  sequenceHeld: ['sequence.accept'],
  restricted: ['license.restrict', 'key.installed'],
  noHardlock: ['hardlock.led'],
}
