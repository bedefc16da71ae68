// Short notations for document lists, gap records and the state of one number, for the tests of settlements.
import { type DocumentNumber, type NumberState, reconcile } from '@tranca/client'
import type { Requester } from '@tranca/client/internal'
import { Company, type Document } from './settlement-kit.ts'

type Row = Document & Pick<DocumentNumber, 'taxState' | 'taxProtocol'>

export const ABOUT = { owner: 'u', name: 'nf', scope: { company: '01', branch: '', period: '' } }
const REASON = 'declared by the clerk'
export const valueOfNumber = (number: number) => String(number).padStart(6, '0')

/**
 * Returns the rows of a document list from a short notation, such as `1-3 4:rejected 5-6:voided:P1`. Each word is a
 * number or a range, with an optional tax state and protocol number.
 */
export function rows(words: string): Row[] {
  return words.split(' ').flatMap((word) => {
    const [range, taxState, taxProtocol] = word.split(':') as [string, NumberState?, string?]
    const [from = 0, to = from] = range.split('-').map(Number)
    return Array.from({ length: to - from + 1 }, (_, at) => {
      const number = valueOfNumber(from + at)
      return { sequence: 'nf', company: '01', period: '', database: undefined, number, taxState, taxProtocol }
    })
  })
}

export const span = ({ from, to }: { from: string; to: string }) =>
  from === to ? `${Number(from)}` : `${Number(from)}-${Number(to)}`

export async function proof(erp: Company, words: string, repair = false, session: Requester = erp.clerk) {
  erp.pass(20_000)
  const { differences } = await reconcile(session, 'nf', () => rows(words), { repair, graceMs: 0 })
  return differences.map((one) => `${one.kind} ${span(one)}${one.isRepaired ? ' repaired' : ''}`)
}

export const gapRecords = (erp: Company) =>
  erp.send({ op: 'sequence.gaps', namespace: 'erp', name: 'nf' }).gaps

export const gaps = (erp: Company) =>
  gapRecords(erp)
    .toSorted((a, b) => a.from.localeCompare(b.from))
    .map((gap) => `${span(gap)} ${gap.filing?.state ?? 'open'} ${gap.filing?.protocol ?? ''}`.trim())

export function declare(erp: Company, from: number, to: number, ...states: string[]): void {
  const range = { from: valueOfNumber(from), to: valueOfNumber(to) }
  erp.send({ op: 'sequence.declareLost', ...ABOUT, ...range, reason: REASON })
  const ids = gapRecords(erp).map(({ id }) => id)
  for (const state of states)
    erp.send({ op: 'sequence.file', ...ABOUT, gaps: ids, state, protocol: state === 'accepted' ? 'P0' : '' })
}

/**
 * Returns a simulated company that has used the invoice numbers 1 and 2, after calling `more` on it for further setup.
 */
export function company(more: (erp: Company) => unknown): Company {
  const erp = new Company()
  erp.post('nf', 2)
  more(erp)
  return erp
}

export const confirmed = (erp: Company) => erp.post('nf')
export const free = (erp: Company) => erp.reserve('nf').end('sequence.rollback')
export const inDoubt = (erp: Company) =>
  erp.reserve('nf').end('sequence.depart', { document: 'transactionLost' })
export const inGap =
  (...states: string[]) =>
  (erp: Company) => {
    confirmed(erp)
    declare(erp, 3, 3, ...states)
  }
