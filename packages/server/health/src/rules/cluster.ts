import { cutLines, isAtCutLine, isLeaderBehindCut } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, outage, warn, withProblem } from '../finding.ts'
import { isLeaderSlow, slowMembers } from '../slow.ts'
import { bridgeIn, hungVoters, votesOf } from '../survival.ts'
import { withoutLeader } from './no-leader.ts'
import { okIfAllSeen } from './unknown.ts'

// These health rules combine the members' reports about their cluster. Most of them return one `ok` finding if all is
// well.

const CLOCK_WARN_MS = 1_000
const CLOCK_BAD_MS = 60_000
/** The number of Raft log entries by which a member may be behind before a warning is reported. */
const LAG_MAX = 10_000

export function checkVotes(facts: Facts): Finding[] {
  const { best, isLed, patients } = facts
  if (isLeaderSlow(facts) || isLeaderBehindCut(facts)) return []
  const votes = votesOf(best, isLed, new Set(patients.map(({ status }) => status.node)))
  const { all, spare, there } = votes
  if (!isLed) return withoutLeader(facts)
  const leader = best.name
  const hung = hungVoters(best)
  if (spare < 0 && hung.length > 0) return [outage('disksHang', { all, names: hung.join(', '), there })]
  const invited = best.members.filter(({ role }) => role === 'learner').map(({ name }) => name)
  if (all === 1 && invited.length > 0) return [warn('votesInvited', { leader, names: invited.join(', ') })]
  if (all === 1) return [warn('votesSingle', { leader })]
  if (spare <= 0) return [bad('votesNone', { all, leader, there })]
  const bridge = bridgeIn(best, cutLines(facts))
  if (bridge !== undefined) return [bad('stopLineCut', { name: bridge })]
  return [ok('votes', { all, leader, spare, there })]
}

export function checkMembers(facts: Facts): Finding[] {
  const { best, patients, silent } = facts
  const slow = slowMembers(facts)
  const answered = new Set(patients.map(({ status }) => status.node))
  const missing = best.members.filter(({ alive, id }) => !answered.has(id) && !(facts.isOneAsked && alive))
  if (missing.length === 0) return [ok('members', { count: best.members.length })]
  // Skip a missing member that is at one end of a broken network link. That member is running, and another finding
  // reports the link.
  const unexplained = missing.filter(({ id }) => !isAtCutLine(facts, id))
  return unexplained.map(({ id, name, client, role, match }) => {
    const { reason = '?', problem } = silent.find(({ address }) => address === client) ?? {}
    // An invited member is a Raft learner with an empty log until its machine joins the cluster.
    if (role === 'learner' && match === 0)
      return withProblem(problem, bad('memberNotJoined', { client, name, reason }))
    if (problem?.code === 'silence.diskFull') return bad('memberDiskFull', { name })
    // A slow leader is `bad`, because licenses and numbers cannot be checked without its response. A slow follower is
    // only a warning.
    if (slow.includes(id)) return (id === best.leader?.node ? bad : warn)('memberSlow', { client, name })
    return withProblem(problem, bad('memberSilent', { client, name, reason }))
  })
}

/**
 * Checks the connections between the members in both directions, because a firewall may allow one direction and block
 * the other.
 */
export function checkConnections({ best, patients }: Facts): Finding[] {
  const nameOf = (id: number) => best.members.find((member) => member.id === id)?.name ?? String(id)
  const there = new Set(patients.map(({ status }) => status.node))
  const links = patients.flatMap(({ status, examination }) =>
    (examination?.peers ?? [])
      // Skip the connections to members that did not answer, because another finding already reports those members.
      .filter(({ id }) => there.has(id))
      .map((peer) => ({ from: status.name, ...peer })),
  )
  const broken = links.filter(({ isReached }) => !isReached)
  const paths = patients.flatMap(({ status }) =>
    status.members.flatMap(({ id, name, paths = [] }) =>
      paths
        .filter(({ works }) => !works && there.has(id))
        .map(({ address, reason = '?', problem }) =>
          withProblem(problem, warn('pathBroken', { address, from: status.name, reason, to: name })),
        ),
    ),
  )
  const findings = broken.map(({ from, id, troubles, problem }) =>
    withProblem(problem, bad('unreached', { from, reason: troubles.join('; ') || '?', to: nameOf(id) })),
  )
  if (findings.length + paths.length > 0) return [...findings, ...paths]
  const seen = patients.filter(({ examination }) => examination).length
  return links.length === 0 ? [] : okIfAllSeen({ best }, seen, ok('connections', { count: links.length }))
}

export function checkLag({ best }: Facts): Finding[] {
  return best.members
    .filter(({ id, alive, lag = 0 }) => id !== best.node && alive && lag > LAG_MAX)
    .map(({ name }) => warn('lagging', { name }))
}

export function checkAddresses({ best, patients }: Facts): Finding[] {
  const alone = patients.filter(({ status, examination }) => {
    const [only, second] = examination?.configured ?? []
    return only?.id === status.node && second === undefined && best.members.length > 1
  })
  const different = patients.flatMap(({ status, examination }) =>
    (examination?.configured ?? []).flatMap((written) => {
      const member = best.members.find(({ id }) => id === written.id)
      if (member === undefined) return [warn('configuredStranger', { name: written.name, node: status.name })]
      return (['name', 'peer', 'client'] as const)
        .filter((field) => member[field] !== written[field])
        .map((field) =>
          warn('configuredOther', {
            field,
            is: member[field],
            name: member.name,
            node: status.name,
            written: written[field],
          }),
        )
    }),
  )
  const short = patients.flatMap((patient) => {
    const { status, examination } = patient
    if (examination === undefined || alone.includes(patient)) return []
    const missing = best.members.filter(({ id }) =>
      examination.configured.every((written) => written.id !== id),
    )
    if (missing.length === 0) return []
    const values = { name: status.name, names: missing.map(({ name }) => name).join(', ') }
    // The member's configuration file omits some members. That is harmless, because a member can serve HTTP and restore
    // a backup without the full list.
    return [ok('configuredPart', values)]
  })
  const findings = [
    ...alone.map(({ status: { name: node, node: self } }) => {
      const names = best.members.filter(({ id }) => id !== self).map(({ name }) => name)
      return warn('configuredAlone', { names: names.join(', '), node })
    }),
    ...short,
    ...different,
  ]
  const seen = patients.filter(({ examination }) => examination).length
  return findings.length > 0 ? findings : okIfAllSeen({ best }, seen, ok('addresses'))
}

export function checkVersions({ best, patients }: Facts): Finding[] {
  const versions = new Map(patients.map(({ status }) => [status.name, status.version]))
  const all = [...new Set(versions.values())]
  if (all.length === 1) return okIfAllSeen({ best }, patients.length, ok('versions', { version: all[0] }))
  const list = [...versions].map(([name, version]) => `${name} ${version}`).join(', ')
  return [warn('versionsDiffer', { list })]
}

export function checkClocks({ best }: Facts): Finding[] {
  const { clocks = [] } = best
  const nameOf = (member: number) => best.members.find(({ id }) => id === member)?.name ?? String(member)
  const all = [
    { name: best.name, aheadMs: 0 },
    ...clocks.map(({ member, aheadMs }) => ({ name: nameOf(member), aheadMs })),
  ]
  // With only two clocks, it is impossible to say which one is wrong. With three or more, a clock is wrong if it is far
  // from the median.
  const isJudged = all.length > 2
  const middleMs = isJudged
    ? all.map(({ aheadMs }) => aheadMs).sort((a, b) => a - b)[(all.length - 1) >> 1]!
    : 0
  const wrong = all
    .map(({ name, aheadMs }) => ({ name, offMs: aheadMs - middleMs }))
    .filter(({ offMs }) => Math.abs(offMs) >= CLOCK_WARN_MS)
  const seen = best.members.filter(
    ({ id, alive }) => id === best.node || (alive && clocks.some(({ member }) => member === id)),
  )
  if (wrong.length === 0) return clocks.length === 0 ? [] : okIfAllSeen({ best }, seen.length, ok('clocks'))
  return wrong.map(({ name, offMs }) => {
    const values = { leader: best.name, name, offsetMs: Math.abs(offMs) }
    const judge = Math.abs(offMs) >= CLOCK_BAD_MS ? bad : warn
    if (isJudged) return judge(offMs > 0 ? 'clockTooFast' : 'clockTooSlow', values)
    return judge(offMs > 0 ? 'clockAhead' : 'clockBehind', values)
  })
}

/**
 * Warns about each member that is drained for maintenance. If an administrator forgets to undrain it, the cluster has
 * one candidate fewer for leader.
 */
export function checkDrains({ best }: Facts): Finding[] {
  return best.members
    .filter(({ drained }) => drained)
    .map(({ name, drainedMs }) => warn('drained', { name, sinceMs: drainedMs }))
}

export function checkSettings({ best, patients }: Facts): Finding[] {
  const known = patients.flatMap(({ status, examination }) => (examination ? [{ status, examination }] : []))
  const names = [...new Set(known.flatMap(({ examination }) => Object.keys(examination.settings)))]
  const different = names.flatMap((setting) => {
    const values = known.map(({ examination }) => examination.settings[setting] ?? '')
    if (new Set(values).size < 2) return []
    const list = known.map(({ status }, at) => `${status.name} ${values[at] || '-'}`).join(', ')
    return [warn('settingDiffers', { list, setting })]
  })
  return different.length > 0 || known.length < 2
    ? different
    : okIfAllSeen({ best }, known.length, ok('settings'))
}

/** Checks that a recent backup exists. A backup on any one member is enough. */
export function checkBackups({ nowMs, patients }: Facts): Finding[] {
  const known = patients.flatMap(({ status, examination }) =>
    examination?.backup ? [{ name: status.name, ...examination.backup }] : [],
  )
  if (known.length === 0) return []
  const [last] = known.toSorted((one, other) => other.lastMs - one.lastMs)
  const { everyHours, lastMs, name } = last!
  if (lastMs === 0) return [warn('neverBackedUp', { name })]
  const ageMs = Math.max(0, nowMs - lastMs)
  const isOld = nowMs - lastMs > 2 * everyHours * 3_600_000
  return [isOld ? bad('backupOld', { ageMs, name }) : ok('backup', { ageMs, name })]
}
