import type { NodeReport } from '@tranca/client'
import { type Facts, factsOf, type MemberFacts } from './facts.ts'
import { readGateUnits } from './gate-units.ts'
import { outlineOf } from './key-outline.ts'
import type { Reader } from './numbering/lists.ts'
import { surveyNumbering } from './numbering/survey.ts'

const HISTORY_LINES = 200

export type LeaderFacts = Pick<
  Facts,
  'license' | 'products' | 'key' | 'past' | 'blocked' | 'sites' | 'gateUnits' | 'numbering'
>

/**
 * The name of a query that the health check sends to the leader. Each query is named after the field of the facts that
 * is set once it has been answered.
 */
export type SourceName = Exclude<keyof LeaderFacts, 'products'>

/**
 * A function that reads some facts for the health rules from the leader.
 * @param budgetMs the time after which no further page of a long list is requested
 */
type Source = (leader: Reader, nowMs: number, budgetMs?: number) => Promise<LeaderFacts>

/**
 * The queries for all the facts that the health rules need from the leader. Callers choose only how often to run them,
 * and how long to wait.
 */
export const sources: Readonly<Record<SourceName, Source>> = {
  async license(leader) {
    const { products, validity } = await leader.request({ op: 'license.list' })
    return { license: validity, products }
  },
  key: async (leader) => ({ key: outlineOf((await leader.request({ op: 'key.show' })).body) }),
  async past(leader) {
    const { lines, next } = await leader.request({
      op: 'history.list',
      limit: HISTORY_LINES,
      withoutIncidents: true,
    })
    const events = lines
      .filter(({ kind }) => /^(leader|member|cluster|drill)\./.test(kind))
      .map(({ id, atMs, kind, name, value, reason }) => ({ id, atMs, kind, name, value, reason }))
    return { past: { events, isWhole: next === undefined } }
  },
  blocked: async (leader) => ({
    blocked: (await leader.request({ op: 'license.denials', limit: 1, blocked: true })).blocked,
  }),
  sites: async (leader) => ({ sites: await leader.request({ op: 'site.check' }) }),
  gateUnits: async (leader, _nowMs, budgetMs) => ({ gateUnits: await readGateUnits(leader, budgetMs) }),
  numbering: async (leader, nowMs, budgetMs) => ({
    numbering: await surveyNumbering(leader, nowMs, budgetMs),
  }),
}

export const sourceNames = Object.keys(sources) as readonly SourceName[]

/** The data that a health check has read in addition to the members' status reports. */
export interface Details {
  readonly members: MemberFacts
  /**
   * The results of the queries that were sent to the leader, by query name. A value is undefined if that query got no
   * answer.
   */
  readonly answers: ReadonlyMap<SourceName, LeaderFacts | undefined>
}

/**
 * Combines the members' status reports and the further details into the facts for the health rules. Returns undefined
 * if no member answered.
 */
export function joinFacts(
  reports: readonly NodeReport[],
  { answers, members }: Details,
  nowMs: number,
): Facts | undefined {
  const facts = factsOf(reports, members)
  if (facts === undefined) return undefined
  const lacks = (name: SourceName): boolean => facts.isLed && answers.has(name) && !answers.get(name)
  const isUnexamined = members.size > 0 && ![...members.values()].some(({ examination }) => examination)
  return {
    ...facts,
    ...(Object.assign({}, ...answers.values()) as LeaderFacts),
    unread: [
      ...(isUnexamined ? (['members'] as const) : []),
      ...(lacks('license') ? (['license'] as const) : []),
      ...(lacks('numbering') ? (['numbers'] as const) : []),
    ],
    nowMs,
  }
}
