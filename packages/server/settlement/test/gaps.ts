import type { GapSeen, Issuer } from '../src/inutnfe/index.ts'

export const issuer: Issuer = {
  uf: 35,
  cnpj: '12ABC34501DE35',
  model: 55,
  series: 1,
  environment: 'production',
}
export const reason = 'printer failure, numbers not used'
const november = Date.UTC(2026, 10, 21, 15)

export function gap(id: number, from: number, to = from, more: Partial<GapSeen> = {}): GapSeen {
  const [first, last] = [from, to].map((number) => String(number).padStart(9, '0')) as [string, string]
  const who = { session: 1, client: 'erp', owner: 'fiscal' }
  const scope = { company: '01', branch: '0101', period: '' }
  const record = { name: 'nf', scope, from: first, to: last, count: to - from + 1, kind: 'declared' as const }
  return { ...record, reason, ...who, wallMs: november, id, ...more }
}
