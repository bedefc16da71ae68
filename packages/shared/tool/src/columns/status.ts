import { proofOf } from '../documents/invoice-status.ts'
import { plainTitle } from '../read-table.ts'
import { HINTS, type WordState } from './roles.ts'

/**
 * The known status words for each state. Each pattern must match the whole cell, because a phrase such as `Inutilização
 * rejeitada` (voiding rejected) does not mean what its first word means.
 */
const WORDS: readonly (readonly [WordState, RegExp])[] = [
  [
    'document',
    /^(?:(?:uso )?(?:autorizad|cancelad|denegad)[ao](?: o uso d[ao] \S+)?(?:,? fora de prazo)?|cancelamento(?: de \S+)? (?:homologado|autorizado)|authori[sz]ed|cancell?ed|denied)$/,
  ],
  [
    'voided',
    /^(?:(?:numero |numeracao )?inutilizad[ao]|inutilizacao(?: de numero)? (?:homologad|autorizad)[ao]|voided)$/,
  ],
  // A rejection that mentions a duplicate, voiding, cancellation or denial does not match, because the tax authority
  // may already have that number.
  ['rejected', /^(?:rejeitad[ao]|rejected|rejeicao(?:[: ](?!.*(?:duplic|inutiliz|cancel|deneg)).*)?)$/],
  // `Não autorizada` may stand for a rejected, a denied or an unsent invoice, so a person must look the invoice up.
  [
    'unanswered',
    /^(?:nao (?:enviad|transmitid|autorizad)[ao]|not authori[sz]ed|assinad[ao]|pendente(?: de envio)?|not sent|unsent|pending)$/,
  ],
]
/** Words that show a column to be about the tax authority. */
const FISCAL = /autoriz|authori[sz]ed|deneg|inutiliz/
/**
 * Matches statuses of payments or orders. In a column with such words, `pending` or `rejected` is not about the tax
 * authority.
 */
const COMMERCIAL =
  /^(?:(?:un)?paid|open|closed|overdue|approved|posted|draft|shipped|refunded|(?:pag|(?:em )?abert|fechad|vencid|aprovad|quitad|faturad)[ao])$/
const DOCUMENT_NAME = /^(?:nf-?e|nfc-?e|ct-?e|nf|nota(?: fiscal)?) /
/** Titles under which a bare number is a status code of the tax authority, and not a code of the ERP. */
const CODE_TITLE = /cstat|sefaz/
const VOIDED_CODE = '102'

/** Returns the state that a cell of the status column names. Undefined means an unknown word or code. */
export function stateOf(cell: string): WordState | undefined {
  const [, code, rest] = /^(?:([1-9]\d{2,3})(?:$|\s*[-:]\s*))?(.*)$/s.exec(plainTitle(cell))!
  const word = rest!.replace(/\s+/g, ' ').replace(DOCUMENT_NAME, '').replace(/\.$/, '')
  return stateOfCode(code) ?? WORDS.find(([, pattern]) => pattern.test(word))?.[0]
}

/**
 * Returns the state that a status code (`cStat`) of the tax authority stands for. Returns undefined if the meaning
 * depends on facts that a report lacks, such as the protocol number.
 */
function stateOfCode(code: string | undefined): WordState | undefined {
  if (code === undefined) return undefined
  const [proof, other] = [true, false].map((fact) =>
    proofOf(code, { hasProtocol: fact, isOneNumber: fact, isVoiding: fact || code === VOIDED_CODE }),
  )
  if (proof !== other) return undefined
  return proof === 'registered' || proof === 'taken' ? 'document' : proof
}

/**
 * Judges whether a column holds the status of each invoice at the tax authority. `sure` means that it does. `maybe`
 * means that it might, and that reading it would change the state of a row.
 */
export function judgeStatus(title: string, values: readonly string[]): 'sure' | 'maybe' | undefined {
  const isTitled = HINTS.status.test(title)
  const all = values.map(plainTitle).filter(Boolean)
  // Bare numbers do not count as status words, because they may be amounts or the ERP's own codes.
  const words = all.filter(
    (value) => !/^\d+$/.test(value) && (isTitled || !/^\d/.test(value) || FISCAL.test(value)),
  )
  // If all values end in 0, such as 100, 200 and 300, they may be the ERP's own status codes instead of the tax
  // authority's.
  const isRound = all.every((value) => value.endsWith('0'))
  const areCodes =
    isTitled && !isRound && all.includes('100') && all.every((value) => stateOf(value) !== undefined)
  const isFiscal = words.some((word) => FISCAL.test(word) && stateOf(word) !== undefined)
  const isCommercial = words.some((word) => COMMERCIAL.test(word))
  if (isTitled && !isCommercial && (isFiscal || (all.includes('100') && CODE_TITLE.test(title))))
    return 'sure'
  const others = (areCodes ? all : words).filter((word) => (stateOf(word) ?? 'document') !== 'document')
  if (isFiscal || areCodes) return others.length > 0 ? 'maybe' : undefined
  // The column has no clear word or code of the tax authority. Suspect it of holding the tax status only if it mentions
  // a rejection or a transmission, because an ERP may use `pending`, `not sent` and `voided` with its own meanings.
  return !isCommercial && others.some((word) => /reje|transmit/.test(word)) ? 'maybe' : undefined
}
