import { setTimeout as delay } from 'node:timers/promises'
import type { Admin } from '@tranca/client'
import type { DevCluster, DevMember } from '@tranca/dev-cluster'
import { until } from '@tranca/tool/until'
import type { Lab } from './lab.ts'
import type { Client } from './watcher.ts'

export interface Struck {
  readonly lab: Lab
  readonly cluster: DevCluster
  readonly admin: Admin
  readonly leader: DevMember
  readonly signal: AbortSignal
}

export interface Fault {
  readonly name: string
  readonly summary: string
  /** Ends when the fault has struck; a fault that lasts ends by `mend`. */
  strike(struck: Struck): Promise<void>
  /** How long it lasts; as a rule until clients are served again. */
  readonly lastsMs?: number
  mend(struck: Struck): Promise<void>
  /** Who is served while it lasts, after a moment; as a rule all. */
  readonly serves?: readonly Client[]
  /** True if the floating address must stay on the leader's machine throughout the fault. */
  readonly keepsAddress?: true
}

/** Longer than any lifetime in question, so that a return finds another owner. */
const AWAY_MS = 8_000
/**
 * How long the `stall` faults pause a member's process. The pause outlasts the shortest lease (time-limited permission)
 * under which the leader holds the floating IP address, but is too short to cause an election.
 */
const STALL_MS = 300
const FLAPS = 10
const FLAP_MS = 300

const nothing = async (): Promise<void> => undefined
const heal = ({ lab }: Struck): Promise<void> => lab.heal()
const restart = ({ cluster, leader }: Struck): Promise<void> => cluster.restart(leader.name)

async function promote({ admin, cluster, leader }: Struck): Promise<void> {
  const next = cluster.members.find((one) => one.id === (leader.id % 3) + 1)!
  await admin.request({ op: 'leader.transfer', to: next.id }, { deadlineMs: 30_000 })
}

function followersOf({ cluster, leader }: Struck): DevMember[] {
  return cluster.members.filter(({ id }) => id !== leader.id)
}

/** Returns a fault that stops the processes of some members for a moment. The leader must keep the floating address. */
function stall(name: string, what: string, stalled: (struck: Struck) => readonly DevMember[]): Fault {
  return {
    name,
    summary: `${what} for ${STALL_MS} ms, and the address must stay`,
    async strike(struck) {
      const { cluster, signal } = struck
      const members = stalled(struck)
      await Promise.all(members.map((member) => cluster.kill(member.name, 'SIGSTOP')))
      try {
        await delay(STALL_MS, undefined, { signal })
      } finally {
        await Promise.all(members.map((member) => cluster.kill(member.name, 'SIGCONT')))
      }
    },
    lastsMs: STALL_MS,
    keepsAddress: true,
    // For half a minute after a pause, a leader gives the floating IP address a longer lifetime, so that the address
    // moves more slowly. That would distort the next trial, so the cleanup makes another member the leader.
    mend: promote,
  }
}

export const faults: readonly Fault[] = [
  {
    name: 'promote',
    summary: 'leadership is handed to another member',
    strike: promote,
    mend: nothing,
  },
  {
    name: 'stop',
    summary: 'the leader is stopped in order (SIGTERM)',
    strike: async ({ cluster, leader }) => void (await cluster.stop(leader.name)),
    mend: restart,
  },
  {
    name: 'kill',
    summary: 'the leader is killed (SIGKILL)',
    strike: ({ cluster, leader }) => cluster.kill(leader.name),
    mend: restart,
  },
  {
    name: 'helper',
    summary: 'only the helper process that sets the address is killed, at the leader',
    strike: ({ lab, leader }) => lab.killHelper(leader.name),
    lastsMs: AWAY_MS / 2,
    mend: nothing,
  },
  {
    name: 'freeze',
    summary: 'the leader stands still (SIGSTOP), and goes on later',
    strike: ({ cluster, leader }) => cluster.kill(leader.name, 'SIGSTOP'),
    lastsMs: AWAY_MS,
    mend: ({ cluster, leader }) => cluster.kill(leader.name, 'SIGCONT'),
  },
  // The `stall` faults (brief pauses) must run after the fault `freeze` (a long pause of the leader). Followers that
  // have seen a brief pause wait longer before they elect a new leader, which would distort the times of `freeze`.
  stall('stall', 'the leader stands still', ({ leader }) => [leader]),
  stall('stall-two', 'the leader and a follower stand still', (struck) => [
    struck.leader,
    followersOf(struck)[0]!,
  ]),
  stall('stall-followers', 'both followers stand still', followersOf),
  stall('stall-all', 'all members stand still', ({ cluster }) => cluster.members),
  {
    name: 'cable',
    summary: "the leader's cable is pulled, and plugged in later",
    strike: ({ lab, leader }) => lab.plug(leader.name, false),
    lastsMs: AWAY_MS / 2,
    mend: heal,
  },
  {
    name: 'cut',
    summary: 'the switch drops all that the leader sends and gets',
    strike: ({ lab, leader }) => lab.cut(leader.name, 'both'),
    lastsMs: AWAY_MS,
    mend: heal,
  },
  {
    name: 'one-way',
    summary: 'the leader hears the others, and nobody hears it',
    strike: ({ lab, leader }) => lab.cut(leader.name, 'out'),
    lastsMs: AWAY_MS,
    mend: heal,
  },
  {
    name: 'members-cut',
    summary: 'clients reach the leader, and the other members do not',
    strike: ({ lab, leader }) => lab.split(leader.name),
    lastsMs: AWAY_MS,
    mend: heal,
  },
  {
    name: 'client-cut',
    summary: 'clients reach the other members, and not the leader: those that stand are relayed',
    strike: ({ lab, leader }) => lab.part('app', leader.name),
    lastsMs: AWAY_MS,
    serves: ['standing', 'python'],
    mend: heal,
  },
  {
    name: 'flapping',
    summary: `the leader's cable is pulled and plugged in ${FLAPS} times`,
    async strike({ lab, leader, signal }) {
      for (let flap = 0; flap < 2 * FLAPS; flap++) {
        await lab.plug(leader.name, flap % 2 === 1)
        await delay(FLAP_MS, undefined, { signal })
      }
    },
    mend: heal,
  },
  {
    name: 'reapply',
    summary: "a tool applies the addresses of the leader's machine again, and later the leader is stopped",
    async strike({ cluster, lab, leader, signal }) {
      await lab.flush(leader.name)
      await until('the address is back at the leader', () => lab.has(leader.name, lab.address), { signal })
      await lab.applyOwn(leader.name)
      await cluster.stop(leader.name)
    },
    async mend(struck) {
      await struck.lab.applyOwn(struck.leader.name)
      await restart(struck)
    },
  },
  {
    name: 'squatter',
    summary: 'a stranger has set the address by hand when the leader is killed',
    async strike({ cluster, lab, leader, signal }) {
      await lab.squat(true)
      await cluster.kill(leader.name)
      // Until then two have it.
      await lab.dropped(leader.name, signal)
    },
    lastsMs: AWAY_MS / 2,
    serves: [],
    async mend(struck) {
      await struck.lab.squat(false)
      await restart(struck)
    },
  },
]
