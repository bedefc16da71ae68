import { type ResultOf, TrancaError } from '@tranca/client'
import { isCnpj } from '@tranca/license-key/cnpj'
import { limits as wireLimits } from '@tranca/protocol'
import { givenGapReason } from '@tranca/protocol/internal'

type Rule = 'state' | 'cnpj' | 'model' | 'series' | 'branches' | 'number' | 'character' | 'reason'

/**
 * The error for a declaration of unused invoice numbers (inutilização) that the tax authority would refuse. `rule`
 * names the violated rule, and `values` has the values for the error message.
 */
export class DeclarationError extends TrancaError {
  readonly rule: Rule
  readonly values: Readonly<Record<string, string | number>>

  constructor(rule: Rule, values: DeclarationError['values']) {
    super('invalid', `a declaration cannot have this ${rule}: ${JSON.stringify(values)}`, { detail: values })
    this.rule = rule
    this.values = values
  }
}

export type GapSeen = ResultOf<'sequence.gaps'>['gaps'][number]

/**
 * The company that declares unused invoice numbers to the tax authority, and the invoice model and series of those
 * numbers.
 */
export interface Issuer {
  /** The IBGE code of the issuer's Brazilian state, such as 35 for SP. */
  readonly uf: number
  readonly cnpj: string
  /** The invoice model: 55 for NF-e, or 65 for NFC-e. */
  readonly model: number
  readonly series: number
  readonly environment: 'production' | 'homologation'
}

/** One declaration (inutilização) to the tax authority that a range of consecutive invoice numbers is unused. */
export interface Declaration extends Issuer {
  readonly id: string
  /** The year that the unused numbers belong to, such as 2026. */
  readonly year: number
  readonly from: number
  readonly to: number
  readonly reason: string
  /** The ids of the gap records whose numbers this declaration covers. */
  readonly gaps: readonly number[]
}

const NUMBER_MAX = 999_999_999
/** The text that a declaration has in place of Tranca's own reasons, because it is for Brazil's tax authority. */
const UNUSED = 'Numeração não utilizada por quebra de sequência no sistema emissor'
/** The states of Brazil with their codes (IBGE). */
const STATES: Readonly<Record<string, number>> = {
  ...{ RO: 11, AC: 12, AM: 13, RR: 14, PA: 15, AP: 16, TO: 17 },
  ...{ MA: 21, PI: 22, CE: 23, RN: 24, PB: 25, PE: 26, AL: 27, SE: 28, BA: 29 },
  ...{ MG: 31, ES: 32, RJ: 33, SP: 35, PR: 41, SC: 42, RS: 43, MS: 50, MT: 51, GO: 52, DF: 53 },
}

/** Returns the IBGE code of a Brazilian state that is given as a code or an abbreviation, such as `35` or `SP`. */
export function stateCode(text: string): number {
  const letters = text.trim().toUpperCase()
  const code = Object.hasOwn(STATES, letters) ? STATES[letters] : Number(text)
  if (code !== undefined && Object.values(STATES).includes(code)) return code
  throw new DeclarationError('state', { value: text })
}

export function checkIssuer({ cnpj, model, series }: Omit<Issuer, 'uf'>): void {
  if (!isCnpj(cnpj)) throw new DeclarationError('cnpj', { value: cnpj })
  if (model !== 55 && model !== 65) throw new DeclarationError('model', { value: model })
  if (series > 999) throw new DeclarationError('series', { value: series })
}

/**
 * Turns gap records into declarations of unused invoice numbers (inutilização). Adjacent gaps with the same year and
 * reason are declared together, and no declaration has more than `max` numbers. All gaps must be of one company and
 * branch, because the declarations carry the tax id of that branch.
 *
 * @param reason a text that replaces the reasons in the gap records
 */
export function declarationsOf(
  gaps: readonly GapSeen[],
  issuer: Issuer,
  { max, reason }: { readonly max: number; readonly reason?: string | undefined },
): Declaration[] {
  const places = new Set(gaps.map(({ scope: { company, branch } }) => `'${company}' / '${branch}'`))
  if (places.size > 1) {
    throw new DeclarationError('branches', { count: places.size, some: [...places].slice(0, 5).join(', ') })
  }
  const pieces = gaps.map((gap) => pieceOf(gap, reason)).sort((a, b) => a.year - b.year || a.from - b.from)
  const merged: Piece[] = []
  for (const piece of pieces) {
    const before = merged.at(-1)
    const joins =
      before?.to === piece.from - 1 && before.year === piece.year && before.reason === piece.reason
    if (before !== undefined && joins) {
      merged[merged.length - 1] = { ...before, to: piece.to, parts: [...before.parts, ...piece.parts] }
    } else merged.push(piece)
  }
  return merged.flatMap((piece) => cut(piece, max)).map((piece) => declarationOf(piece, issuer))
}

interface Piece {
  readonly year: number
  readonly from: number
  readonly to: number
  readonly reason: string
  readonly parts: readonly { readonly id: number; readonly from: number; readonly to: number }[]
}

function pieceOf(record: GapSeen, given: string | undefined): Piece {
  const { id, from: first, to: last, scope, wallMs } = record
  const [from, to] = [Number(first), Number(last)]
  if (!/^\d+$/.test(first + last) || from < 1 || to > NUMBER_MAX) {
    throw new DeclarationError('number', { gap: `${first}..${last}`, max: NUMBER_MAX })
  }
  // The year for the declaration is the year of the numbers' period. If the sequence has no periods, it is the year in
  // which the gap was recorded, in Brazilian time (UTC-3).
  const year = Number(/^\d{4}\b/.exec(scope.period)?.[0]) || new Date(wallMs - 3 * 3_600_000).getUTCFullYear()
  return {
    year,
    from,
    to,
    reason: reasonOf(given ?? storedReasonOf(record), `${first}..${last}`),
    parts: [{ id, from, to }],
  }
}

/** Returns the reason that a person gave for a gap. Portuguese words replace or complete one that Tranca wrote. */
function storedReasonOf(record: GapSeen): string {
  const typed = givenGapReason(record)
  if (typed === record.reason || typed.length >= wireLimits.reasonLengthMin) return typed
  return typed === '' ? UNUSED : `${UNUSED}: ${typed}`
}

function reasonOf(text: string, gap: string): string {
  const reason = text.replaceAll(/\s+/g, ' ').trim()
  const strange = /[^ -~\u00a1-\u00ff]/.exec(reason)?.[0]
  if (strange !== undefined) throw new DeclarationError('character', { gap, value: strange })
  const { reasonLengthMin: min, reasonLengthMax: max } = wireLimits
  if (reason.length >= min && reason.length <= max) return reason
  throw new DeclarationError('reason', { gap, value: reason, length: reason.length, min, max })
}

function cut({ from, to, parts, ...rest }: Piece, max: number): Piece[] {
  const cuts: Piece[] = []
  for (let first = from; first <= to; first += max) {
    const last = Math.min(to, first + max - 1)
    const within = parts.filter((part) => part.from <= last && part.to >= first)
    cuts.push({ ...rest, from: first, to: last, parts: within })
  }
  return cuts
}

function declarationOf({ year, from, to, reason, parts }: Piece, issuer: Issuer): Declaration {
  const { uf, cnpj, model, series } = issuer
  const digits = (number: number, width: number) => String(number).padStart(width, '0')
  const id = `ID${uf}${digits(year % 100, 2)}${cnpj}${model}${digits(series, 3)}${digits(from, 9)}${digits(to, 9)}`
  return { ...issuer, id, year, from, to, reason, gaps: parts.map((part) => part.id) }
}
