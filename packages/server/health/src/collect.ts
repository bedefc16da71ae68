import { type Admin, type NodeReport, TrancaError } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { isOutdatedLibrary, levelMin } from '@tranca/protocol'
import { type Facts, factsOf, type MemberFacts } from './facts.ts'
import type { Reader } from './numbering/lists.ts'
import {
  type Details,
  joinFacts,
  type LeaderFacts,
  type SourceName,
  sourceNames,
  sources,
} from './sources.ts'

interface Limits {
  readonly examineMs: number
  /** The timeout for each request to the leader. */
  readonly requestMs: number
  /** The time limit for reading each long, paged list from the leader. If undefined, each list uses its own default. */
  readonly listMs?: number
  readonly skipsNumbering?: boolean
}

/**
 * The timeouts for a full health check. A member's self-examination needs the longer one, because it checks its gateway
 * and its disks in parallel, for up to 2 s each. Requests to the leader get the shorter one, so that a failing leader
 * does not delay the rest of the check.
 */
const THOROUGH: Limits = { examineMs: 6_000, requestMs: 2_000 }

/**
 * Reads from the cluster all the facts that the health rules evaluate. Returns undefined if no member answered.
 *
 * @throws RefusedError `levelTooLow` if the leader is too old for this program
 */
export async function collectFacts(
  admin: Admin,
  reports: readonly NodeReport[],
  nowMs: number,
): Promise<Facts | undefined> {
  return joinFacts(reports, await readDetails(admin, reports, nowMs, THOROUGH), nowMs)
}

/**
 * Reads the facts for the check before an upgrade. A cluster that is too old for this program is asked nothing more, so
 * the facts then have only the members' status.
 */
export async function collectUpgradeFacts(
  admin: Admin,
  reports: readonly NodeReport[],
  nowMs: number,
): Promise<Facts | undefined> {
  const brief = joinFacts(reports, { members: new Map(), answers: new Map() }, nowMs)
  if (brief === undefined || brief.best.featureLevel < levelMin) return brief
  const facts = await collectFacts(admin, reports, nowMs)
  if (!facts?.isLed) return facts
  const { rows } = await collect(admin, { op: 'session.list' }, 'sessions')
  const outdated = rows.filter(({ software = '' }) => isOutdatedLibrary(software))
  return {
    ...facts,
    outdatedPrograms: [...new Set(outdated.map(({ client, software }) => `${client} (${software})`))],
  }
}

export async function readDetails(
  admin: Admin,
  reports: readonly NodeReport[],
  nowMs: number,
  limits: Limits,
): Promise<Details> {
  const [members, answers] = await Promise.all([
    examineMembers(admin, reports, { deadlineMs: limits.examineMs }),
    factsOf(reports)?.isLed ? askLeader(admin, nowMs, limits) : new Map(),
  ])
  return { members, answers }
}

async function askLeader(
  admin: Admin,
  nowMs: number,
  { listMs, requestMs, skipsNumbering }: Limits,
): Promise<Details['answers']> {
  const hurried: Reader = { request: (request) => admin.request(request, { deadlineMs: requestMs }) }
  const answers = new Map<SourceName, LeaderFacts | undefined>()
  const read = async (name: SourceName, leader: Reader): Promise<void> => {
    answers.set(name, await answerOf(sources[name](leader, nowMs, listMs)))
  }
  await Promise.all(sourceNames.filter((name) => name !== 'numbering').map((name) => read(name, hurried)))
  // Read the state of the sequences only if the leader answered the request for licenses. Otherwise this read would
  // only wait for another timeout.
  if (answers.get('license') && !skipsNumbering)
    await read('numbering', listMs === undefined ? admin : hurried)
  return answers
}

export async function examineMembers(
  admin: Admin,
  reports: readonly NodeReport[],
  options: { readonly deadlineMs?: number } = {},
): Promise<MemberFacts> {
  const answered = reports.flatMap((report) => (report.ok ? [report] : []))
  const examined = answered.map(async ({ address, status }) => {
    const [health, machine, security] = await Promise.all([
      answerOf(admin.ask(address, 'health', options)),
      answerOf(admin.ask(address, 'node.examine', options)),
      answerOf(admin.ask(address, 'node.certificates', options)),
    ])
    return [
      status.node,
      { health: health?.health, examination: machine?.examination, certificates: security?.certificates },
    ] as const
  })
  return new Map(await Promise.all(examined))
}

async function answerOf<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked
  } catch (error) {
    if (error instanceof TrancaError && error.code !== 'levelTooLow') return undefined
    throw error
  }
}
