import { isLeaderBehindCut } from '../cut-lines.ts'
import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, ok, outage, warn } from '../finding.ts'
import { isLeaderSlow } from '../slow.ts'
import { isUnreached } from './service.ts'

// These health rules check whether ERPs can reach the cluster at its virtual IP address and its HTTP ports.

const ADDRESS_TROUBLES: ReadonlySet<string> = new Set([
  'lost',
  'taken',
  'noPermission',
  'interfaceDown',
  'failed',
])

export function checkVirtualAddress(facts: Facts): Finding[] {
  const { best, isLed, patients } = facts
  const all = patients.flatMap(({ status }) =>
    status.virtualAddress ? [{ name: status.name, ...status.virtualAddress }] : [],
  )
  if (all.length === 0) return []
  const { address } = all[0]!
  const troubles = all
    .filter(({ state }) => ADDRESS_TROUBLES.has(state))
    .map(({ name, state, interface: device, reason = state }) =>
      (isLed && name === best.name ? bad : warn)('addressTrouble', { address, device, name, reason, state }),
    )
  const holders = all.filter(({ state }) => state === 'held')
  const [holder] = holders
  if (holder === undefined && (isLeaderSlow(facts) || isLeaderBehindCut(facts))) return troubles
  if (holder === undefined) return [outage('addressNowhere', { address }), ...troubles]
  if (holders.length > 1) {
    return [
      outage('addressTwice', { address, names: holders.map(({ name }) => name).join(', ') }),
      ...troubles,
    ]
  }
  const { name, announceFailure: reason } = holder
  // Do not report the virtual address as `ok` while all probes fail to get through, even though a member holds the
  // address.
  if (reason === undefined && isUnreached(facts)) return troubles
  if (reason === undefined) return [ok('address', { address, name }), ...troubles]
  return [outage('addressNotAnnounced', { address, name, reason }), ...troubles]
}

/**
 * Checks that the members' HTTP ports answer. Only a failure at the leader is an outage, because ERPs connect to the
 * virtual address, which the leader holds. Another member's port matters once that member leads.
 */
export function checkHttp(facts: Facts): Finding[] {
  const ports = examinationsOf(facts).flatMap(({ http, name }) => (http ? [{ name, ...http }] : []))
  const silent = ports.flatMap(({ address, name, trouble: reason }) => {
    if (reason === undefined) return []
    return [(facts.isLed && name === facts.best.name ? outage : bad)('httpSilent', { address, name, reason })]
  })
  if (silent.length > 0 || ports.length === 0) return silent
  if (isUnreached(facts, 'http')) return []
  return [ok('http', { names: ports.map(({ name }) => name).join(', ') })]
}
