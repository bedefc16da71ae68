import { setTimeout as delay } from 'node:timers/promises'
import type { Admin, NodeStatus } from '@tranca/client'
import { examineMembers, factsOf } from '@tranca/health'
import { obstaclesOf } from '@tranca/health/internal'
import type { Context } from '../context.ts'
import { CliError } from '../errors.ts'
import { findingText } from '../findings.ts'

const VOTE_MS = 120_000
const EXPLAIN_MS = 15_000
const POLL_MS = 100
const LOOK_MS = 2_000
const EXAMINE_MS = 6_000

interface Started {
  readonly id: number
  /** The file or command with which the user can read the member's log. */
  readonly log: string
  hasEnded(): boolean
}

export function votes({ leader, role }: NodeStatus): boolean {
  return leader !== undefined && (role === 'leader' || role === 'follower')
}

/** Waits until the member votes in a cluster that has a leader. During a long wait, it prints `doctor`'s findings. */
export async function waitForVote(
  context: Context,
  admin: Admin,
  { hasEnded, id, log }: Started,
  nowMs = () => performance.now(),
): Promise<void> {
  const startMs = nowMs()
  const said = new Set<string>()
  for (let looks = 0; ; await delay(POLL_MS)) {
    const reports = await admin.statusOfAll({ deadlineMs: LOOK_MS })
    if (reports.some((report) => report.ok && report.status.node === id && votes(report.status))) return
    if (hasEnded()) throw new CliError('memberEnded', 'the member has ended', { log })
    const waitedMs = nowMs() - startMs
    if (waitedMs >= (looks + 1) * EXPLAIN_MS) {
      if (looks++ === 0) context.out.warn('say.waitsForVote')
      const facts = factsOf(reports, await examineMembers(admin, reports, { deadlineMs: EXAMINE_MS }))
      for (const finding of facts ? obstaclesOf({ ...facts, nowMs: context.io.now() }, id) : []) {
        const { code, problem, values } = finding
        const key = [code, values.from, values.to, problem?.code].join()
        if (!said.has(key)) context.out.warn('say.obstacle', { text: findingText(finding, context.texts) })
        said.add(key)
      }
    }
    if (waitedMs >= VOTE_MS) throw new CliError('memberWithoutVote', 'the member has no vote', { log })
  }
}
