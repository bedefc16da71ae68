// Reads the XML of NF-e, NFC-e and CT-e invoices, of their protocols and events, and of voided ranges (*inutilização*).

import { excerpt } from './choice.ts'
import {
  type Contingency,
  contingencyOf,
  dueMsOf,
  isCancellation,
  type Proof,
  proofOf,
} from './invoice-status.ts'
import { refusal } from './texts.ts'
import { parseXml } from './xml.ts'

interface Numbering {
  /** The issuer's tax id as the access key has it: a CNPJ, or a CPF with three leading zeros. */
  readonly issuer: string
  readonly model: number
  readonly series: number
  readonly isProduction: boolean
}

/**
 * What an XML file says about one invoice. The file may have the invoice itself, the tax authority's answer to it, or a
 * later event, such as its cancellation.
 */
export interface InvoiceRecord extends Numbering {
  /** A `protocol` is the authority's answer to an invoice. An `acknowledgment` is an event that the recipient sends. */
  readonly kind: 'invoice' | 'protocol' | 'event' | 'acknowledgment'
  /** The access key. A document that is not signed yet may have none. */
  readonly key: string
  readonly number: number
  readonly proof: Proof
  /** True if the tax authority has registered the invoice's cancellation. */
  readonly isCanceled?: boolean
  readonly contingency: Contingency | undefined
  /** If the invoice was issued offline (in contingency), the time by which it must reach the tax authority. */
  readonly dueMs?: number | undefined
  /**
   * The time at which the invoice was issued. Only a record of the kind `invoice` has this field and the following
   * ones.
   */
  readonly issuedAt?: string | undefined
  readonly issuerName?: string | undefined
  readonly parties?: readonly string[]
  /** The carrier that an NF-e names. It is not among `parties`. */
  readonly carrier?: string | undefined
  /** For a freight document (CT-e), how many invoices (NF-e) it covers. A CT-e that lists none counts as covering one. */
  readonly cargo?: number
}

/**
 * A range of invoice numbers that the tax authority has voided, so that they can never be used. The record has no year,
 * because a voiding applies to all years (the authority's technical note NT 2011.004).
 */
export interface VoidingRecord extends Numbering {
  readonly kind: 'voiding'
  readonly first: number
  readonly last: number
  readonly protocol: string | undefined
}

type Fields = ReadonlyMap<string, string>

/**
 * Matches the parent and name of an invoice's main element. Under another parent, `infNFe` only refers to an invoice,
 * as in the cargo of a CT-e.
 */
const DOCUMENT = /^(?:NFe\/infNFe|CTe(?:OS|Simp)?\/infCte)$/
const ANSWERS = new Set(['infProt', 'infEvento', 'infCanc', 'infInut'])
const PARTY = /^(?:emit|dest|rem|exped|receb|toma|ide\/toma4)\/(?:CNPJ|CPF|idEstrangeiro)$/
const FIELD_DEPTH_MAX = 3
/**
 * Matches the 44 characters of an invoice's access key, and captures the issuer's CNPJ, the model, the series, the
 * number and the issuing mode (`tpEmis`).
 */
const KEY = /^\d{6}([\dA-Z]{12}\d\d)(\d\d)(\d{3})(\d{9})(\d)\d{9}$/
/** The values of `tpEvento` with which a recipient confirms or disowns an invoice. */
const ACKNOWLEDGMENT = /^2102\d\d$/
/**
 * Matches the event types (`tpEvento`) of EPEC, which announces an NF-e or a CT-e that will be sent to the tax
 * authority later.
 */
const EPEC = /^(?:110140|110113)$/

/** Returns what an XML file says about invoice numbers, which may be nothing. @throws SentenceError */
export function invoiceRecords(bytes: Uint8Array): (InvoiceRecord | VoidingRecord)[] {
  const records: (InvoiceRecord | VoidingRecord | undefined)[] = []
  let current: { readonly depth: number; readonly fields: Map<string, string>; cargo: number } | undefined
  /**
   * The fields of the last request to void numbers. They are kept for the answer that follows, which may not repeat the
   * range.
   */
  let request: Fields = new Map()
  parseXml(bytes, {
    open(path, attributes) {
      if (current === undefined && (ANSWERS.has(path.at(-1)!) || DOCUMENT.test(path.slice(-2).join('/'))))
        current = { depth: path.length, fields: new Map([['@Id', attributes().Id ?? '']]), cargo: 0 }
      else if (current !== undefined && path.at(-1) === 'infNFe') current.cargo += 1
    },
    text(path, text) {
      // Skip the invoice's items (`det`). They are most of a file, and say nothing about its number.
      if (
        current === undefined ||
        path.length > current.depth + FIELD_DEPTH_MAX ||
        path[current.depth] === 'det'
      )
        return
      const name = path.slice(current.depth).join('/')
      current.fields.set(name, (current.fields.get(name) ?? '') + text.trim())
    },
    close(path) {
      if (path.length !== current?.depth) return
      const element = path.at(-1)!
      const { fields, cargo } = current
      current = undefined
      if (!ANSWERS.has(element)) records.push(documentRecord(element, fields, cargo))
      else if (element !== 'infInut') records.push(answerRecord(element, fields))
      else if (!fields.has('cStat')) request = fields
      else {
        records.push(voidingRecord(new Map([...request, ...[...fields].filter(([, text]) => text !== '')])))
        request = new Map()
      }
    },
  })
  return records.filter((record) => record !== undefined)
}

function documentRecord(element: string, fields: Fields, cargo: number): InvoiceRecord {
  const carrier = fields.get('transp/transporta/CNPJ') ?? fields.get('transp/transporta/CPF')
  return {
    kind: 'invoice',
    key: fields.get('@Id')!.slice(-44),
    issuer: issuerOf(fields, 'emit/'),
    model: Number(field(fields, 'ide/mod', /^\d\d$/, '55')),
    series: Number(field(fields, 'ide/serie', /^\d{1,3}$/, '1')),
    number: Number(field(fields, element === 'infNFe' ? 'ide/nNF' : 'ide/nCT', /^\d{1,9}$/, '4711')),
    isProduction: field(fields, 'ide/tpAmb', /^[12]$/, '1') === '1',
    proof: 'unanswered',
    contingency: contingencyOf(fields.get('ide/tpEmis')),
    dueMs: dueMsOf(fields.get('ide/tpEmis'), fields.get('ide/dhEmi')),
    issuedAt: /^\d{4}-\d\d-\d\dT\d\d:\d\d/.exec(fields.get('ide/dhEmi') ?? '')?.[0].replace('T', ' '),
    issuerName: fields.get('emit/xNome'),
    parties: [...fields].filter(([name]) => PARTY.test(name)).map(([, id]) => id.padStart(14, '0')),
    carrier: carrier?.padStart(14, '0'),
    cargo: element === 'infCte' ? Math.max(cargo, 1) : 0,
  }
}

function answerRecord(element: string, fields: Fields): InvoiceRecord | undefined {
  const name = ['chNFe', 'chCTe'].find((one) => fields.has(one))
  const hasProtocol = protocolOf(fields) !== undefined
  const status = fields.get('cStat')
  const proof = proofOf(status, { hasProtocol, isOneNumber: true, isVoiding: false })
  const event = fields.get('tpEvento') ?? ''
  const isEpec = EPEC.test(event)
  // Except for an EPEC, a rejected event, such as a late cancellation, says nothing about its document.
  if (name === undefined || (proof === 'rejected' && element !== 'infProt' && !isEpec)) return undefined
  const key = field(fields, name, KEY, '35261111222333000181550010000047111000000010')
  const [, issuer, model, series, number, issuing] = KEY.exec(key)!
  return {
    kind: element === 'infProt' ? 'protocol' : ACKNOWLEDGMENT.test(event) ? 'acknowledgment' : 'event',
    key,
    issuer: issuer!,
    model: Number(model),
    series: Number(series),
    number: Number(number),
    isProduction: field(fields, 'tpAmb', /^[12]$/, '1') === '1',
    proof: isEpec ? 'unanswered' : proof,
    isCanceled: isCancellation(status, event),
    contingency: contingencyOf(issuing, { status, isToEpec: isEpec, model: Number(model) }),
    dueMs: isEpec ? dueMsOf(issuing, fields.get('dhEvento') ?? fields.get('dhRegEvento')) : undefined,
  }
}

/**
 * Returns the range of numbers that an answer of the tax authority proves to be voided, or undefined if it proves none.
 */
function voidingRecord(fields: Fields): VoidingRecord | undefined {
  const [from, to] = fields.has('nCTIni') ? ['nCTIni', 'nCTFin'] : ['nNFIni', 'nNFFin']
  const protocol = protocolOf(fields)
  const answer = { hasProtocol: protocol !== undefined, isOneNumber: fields.get(from) === fields.get(to) }
  if (!fields.has(from) || proofOf(fields.get('cStat'), { ...answer, isVoiding: true }) !== 'voided')
    return undefined
  const first = Number(field(fields, from, /^\d{1,9}$/, '4711'))
  const last = Number(field(fields, to, /^\d{1,9}$/, String(first)))
  if (last < first) throw refusal('field', { field: to, value: String(last), example: String(first) })
  return {
    kind: 'voiding',
    issuer: issuerOf(fields, ''),
    model: Number(field(fields, 'mod', /^\d\d$/, '55')),
    series: Number(field(fields, 'serie', /^\d{1,3}$/, '1')),
    isProduction: field(fields, 'tpAmb', /^[12]$/, '1') === '1',
    first,
    last,
    protocol,
  }
}

function issuerOf(fields: Fields, prefix: string): string {
  return fields.has(`${prefix}CPF`)
    ? field(fields, `${prefix}CPF`, /^\d{11}$/, '12345678909').padStart(14, '0')
    : field(fields, `${prefix}CNPJ`, /^[\dA-Z]{12}\d\d$/, '11222333000181')
}

/**
 * Returns the protocol number (`nProt`) of the tax authority's answer, or undefined if it is missing, malformed or all
 * zeros.
 */
function protocolOf(fields: Fields): string | undefined {
  const protocol = fields.get('nProt') ?? ''
  return /^\d{1,20}$/.test(protocol) && Number(protocol) > 0 ? protocol : undefined
}

function field(fields: Fields, name: string, form: RegExp, example: string): string {
  const value = fields.get(name) ?? ''
  if (!form.test(value)) throw refusal('field', { field: name, value: excerpt(value), example })
  return value
}
