import type { NodeStatus } from '@tranca/client'
import type { NodeHealth } from '@tranca/client/internal'
import type { Examination, Facts } from '../src/facts.ts'

type Member = NodeStatus['members'][number]
type Change<T> = { readonly [F in keyof T]?: unknown }

export const DAY_MS = 86_400_000
export const nowMs = Date.UTC(2026, 11, 18)

/** Three healthy members, of which n1 leads; each may be another one in some fields. */
export function cluster(
  change: {
    readonly members?: Readonly<Record<number, Change<Member>>>
    readonly status?: Readonly<Record<number, Change<NodeStatus>>>
    readonly examination?: Readonly<Record<number, Change<Examination>>>
    readonly health?: Readonly<Record<number, Partial<NodeHealth>>>
    readonly certificates?: Readonly<Record<number, object>>
    readonly away?: readonly number[]
    readonly license?: object
  } = {},
): Facts {
  const { away = [] } = change
  const ids = [1, 2, 3]
  const members = ids.map((id) => ({
    id,
    name: `n${id}`,
    peer: `n${id}:5655`,
    client: `n${id}:5555`,
    role: 'voter',
    drained: false,
    drainedMs: 0,
    alive: !away.includes(id),
    ...change.members?.[id],
  })) as unknown as Member[]
  const there = ids.filter((id) => !away.includes(id))
  const patients = there.map((id) => {
    const status = {
      node: id,
      name: `n${id}`,
      role: id === there[0] ? 'leader' : 'follower',
      version: '1.0.0',
      term: 4,
      members,
      syncMs: 1,
      clocks: ids.filter((other) => other !== id).map((member) => ({ member, aheadMs: 3 })),
      ...change.status?.[id],
    } as unknown as NodeStatus
    const examination = {
      wallMs: nowMs,
      user: 'tranca',
      configured: members.map(({ id, name, peer, client }) => ({ id, name, peer, client })),
      settings: { access: 'a' },
      peers: ids
        .filter((other) => other !== id)
        .map((other) => ({ id: other, isReached: !away.includes(other), troubles: [] })),
      certificates: [{ use: 'peer', endMs: nowMs + 300 * DAY_MS }],
      descriptors: { open: 40, max: 65_536 },
      disks: [
        { use: 'data', path: '/d', freeBytes: 5e10, totalBytes: 1e11, freeFiles: 9e5, totalFiles: 1e6 },
      ],
      foreignFiles: [],
      disabledUnits: [],
      backup: { everyHours: 24, lastMs: nowMs - 3_600_000, failures: 0 },
      ...change.examination?.[id],
    } as unknown as Examination
    const health = {
      ok: true,
      leader: status.role === 'leader',
      reasons: [],
      warnings: [],
      ...change.health?.[id],
    }
    const certificates = { clients: [], authorities: [], issuer: '', ...change.certificates?.[id] }
    return { status, examination, health, certificates }
  })
  const silent = away.map((id) => ({ address: `n${id}:5555`, reason: 'refused' }))
  const license =
    change.license && ({ license: { serial: 7, customer: 'Acme', ...change.license } } as object)
  const leader = patients.find(({ status }) => status.role === 'leader')
  return {
    patients,
    silent,
    best: (leader ?? patients[0]!).status,
    isLed: leader !== undefined,
    nowMs,
    ...license,
  }
}
