import { contingencyOf, proofOf } from '../documents/invoice-status.ts'
import { plainTitle } from '../read-table.ts'
import { accessKeyPart, type WordState } from './roles.ts'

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
  ['contingency', /^(?:(?:emitid[ao] )?em )?contingencia(?: off-?line)?$|^epec(?: autorizado)?$/],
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
/** Matches a cell that speaks of a rejection, a voiding or a missing number, whatever else it says. */
export const UNUSED_NUMBER =
  /rejei[tçc]|inutiliz|n[ãa]o (?:utiliz|usad)|faltante|\b(?:rejected|voided|unused|not used|missing)\b/i
/** Matches a title that says "status", and at most that it is the invoice's. `Status do pagamento` does not match. */
const STATUS_TITLE =
  /^(?:(?:status|situacao|sit|cstat|retorno|state|sefaz|cod|codigo|d[aeo]|na|nota|fiscal|nfc?(?:-?e)?|ct-?e|doc|documento|invoice)(?:[ _.]+|$))+$/
const DOCUMENT_NAME = /^(?:nf-?e|nfc-?e|ct-?e|nf|nota(?: fiscal)?) /
/** Titles under which a bare number is a status code of the tax authority, and not a code of the ERP. */
const CODE_TITLE = /cstat|sefaz/
/**
 * The tax authority's lowest status code of a rejection. An ERP's own codes, such as 200 and 300, must not be taken for
 * rejections.
 */
const REJECTION_CODE_MIN = 200
const VOIDED_CODE = '102'

/**
 * Returns the state that a cell of the status column names. Undefined means an unknown word or code.
 *
 * @param title the column's title, in lower case and without accents
 */
export function stateOf(cell: string, title = ''): WordState | undefined {
  const [, code, rest] = /^(?:([1-9]\d{2,3})(?:$|\s*[-:]\s*))?(.*)$/s.exec(plainTitle(cell))!
  const isOfAuthority = CODE_TITLE.test(title) || FISCAL.test(rest!) || UNUSED_NUMBER.test(rest!)
  if (Number(code) >= REJECTION_CODE_MIN && !isOfAuthority) return undefined
  const word = rest!.replace(/\s+/g, ' ').replace(DOCUMENT_NAME, '').replace(/\.$/, '')
  return stateOfCode(code) ?? WORDS.find(([, pattern]) => pattern.test(word))?.[0]
}

/**
 * Returns the state that a status code (`cStat`) of the tax authority stands for. Returns undefined if the meaning
 * depends on facts that a report lacks, such as the protocol number.
 */
function stateOfCode(code: string | undefined): WordState | undefined {
  if (code === undefined) return undefined
  if (contingencyOf(undefined, { status: code, isToEpec: false, model: 55 })) return 'contingency'
  const [proof, other] = [true, false].map((fact) =>
    proofOf(code, { hasProtocol: fact, isOneNumber: fact, isVoiding: fact || code === VOIDED_CODE }),
  )
  if (proof !== other) return undefined
  return proof === 'registered' || proof === 'taken' ? 'document' : proof
}

/**
 * Returns true if both the title and the values of a column show that it holds each invoice's status at the tax
 * authority. The title is in lower case and without accents.
 */
export function isTaxStatus(title: string, values: readonly string[]): boolean {
  const isFiscal = (value: string) =>
    (FISCAL.test(plainTitle(value)) || CODE_TITLE.test(title)) && stateOf(value, title) !== undefined
  // Payments and orders are rejected too, so "rejected" counts only under a column title that names the invoice.
  const isRejection = (value: string) => /nf|nota|ct-?e/.test(title) && stateOf(value, title) === 'rejected'
  return STATUS_TITLE.test(title) && values.some((value) => isFiscal(value) || isRejection(value))
}

/** Titles of a column with the kind of issue (`tpEmis`), and of one that says yes or no to contingency. */
const KIND_TITLE = /^(?:tp|tipo|forma)[ ._]*(?:de )?emis/
const CONTINGENCY = /conting|epec|off-?line/

/**
 * Returns true if a cell shows that its row's invoice was issued in contingency, so that its number is used whatever the
 * tax authority has answered. The virtual authority (SVC) answers at once, and so does not count.
 *
 * @param title the column's title, in lower case and without accents
 */
export function showsContingency(title: string, cell: string): boolean {
  const value = plainTitle(cell)
  const kind = accessKeyPart(cell, 'kind') ?? (KIND_TITLE.test(title) ? /^\d\b/.exec(value)?.[0] : undefined)
  if (kind !== undefined) return contingencyOf(kind) !== undefined
  if (CONTINGENCY.test(title)) return !/^(?:|n|nao|no|false|0|-|normal)$/.test(value)
  return CONTINGENCY.test(value) && !value.includes('svc')
}
