import type { Listing } from '@tranca/web/server'
import type { Counter, Doubt, Gap, ShownCounter } from '../names.ts'

/** How much of its numbers a counter has used, from 0 to 1. */
function shareOf({ left, capacity }: Counter): number {
  return left === undefined || !capacity ? 0 : 1 - left / capacity
}

export const counters: Listing<ShownCounter> = {
  key: ({ id }) => id,
  sort: 'name',
  columns: {
    name: { of: ({ name }) => name },
    kind: { of: ({ spec }) => spec.kind, match: 'whole' },
    namespace: { of: ({ namespace }) => namespace },
    company: { of: ({ scope }) => scope.company },
    branch: { of: ({ scope }) => scope.branch },
    period: { of: ({ scope }) => scope.period },
    last: { of: ({ prefix, last }) => last && prefix + last },
    reserved: { of: ({ reserved }) => reserved },
    free: { of: ({ free }) => free },
    share: { of: shareOf },
    inDoubt: { of: ({ inDoubt }) => inDoubt },
    gaps: { of: ({ gaps }) => gaps },
    reconciled: { of: ({ reconciled }) => reconciled?.wallMs, kind: 'time' },
    differences: { of: ({ reconciled }) => reconciled?.differences },
  },
}

export const gaps: Listing<Gap> = {
  key: ({ id }) => id,
  sort: '-at',
  counted: ['kind'],
  columns: {
    name: { of: ({ name }) => name },
    from: { of: ({ from }) => from },
    to: { of: ({ to }) => to },
    count: { of: ({ count }) => count },
    kind: { of: ({ kind }) => kind, match: 'whole' },
    reason: { of: ({ reason }) => reason },
    company: { of: ({ scope }) => scope.company },
    branch: { of: ({ scope }) => scope.branch },
    period: { of: ({ scope }) => scope.period },
    namespace: { of: ({ namespace }) => namespace },
    filing: { of: ({ filing }) => filing?.state ?? 'open', match: 'whole' },
    by: { of: ({ owner }) => owner, also: ({ client }) => client },
    at: { of: ({ wallMs }) => wallMs, kind: 'time' },
  },
}

export const doubts: Listing<Doubt> = {
  key: ({ id }) => id,
  sort: 'since',
  columns: {
    value: { of: ({ prefix, value }) => prefix + value },
    name: { of: ({ name }) => name },
    company: { of: ({ scope }) => scope.company },
    branch: { of: ({ scope }) => scope.branch },
    period: { of: ({ scope }) => scope.period },
    namespace: { of: ({ namespace }) => namespace },
    document: { of: ({ document }) => document },
    by: { of: ({ owner }) => owner, also: ({ client }) => client },
    since: { of: ({ sinceMs }) => sinceMs, kind: 'time' },
  },
}
