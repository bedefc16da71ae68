// The layouts of NF-e, NFC-e and CT-e, of their protocols and of their events.

import { excerpt } from './choice.ts'
import { refusal } from './texts.ts'
import { parseXml } from './xml.ts'

/** What a document, a protocol or an event says about one document. */
export interface InvoiceRecord {
  /** The access key. A document that is not signed yet may have none. */
  readonly key: string
  /** A CNPJ, or a CPF with three zeros before it, as in the key. */
  readonly issuer: string
  readonly model: number
  readonly series: number
  readonly number: number
  readonly isProduction: boolean
  /** `registered`: the authority has it, as authorized, canceled or denied. `taken`: it has the number, under any key. */
  readonly state: 'unanswered' | 'rejected' | 'taken' | 'registered'
  /** Only the document itself has these three. */
  readonly issuedAt?: string | undefined
  readonly issuerName?: string | undefined
  readonly parties?: readonly string[]
}

type Fields = ReadonlyMap<string, string>

/** Elsewhere, `infNFe` only refers to a document, such as the cargo of a CT-e. */
const DOCUMENT = /^(?:NFe\/infNFe|CTe(?:OS|Simp)?\/infCte)$/
const ANSWERS = new Set(['infProt', 'infEvento', 'infCanc'])
const PARTY = /^(?:emit|dest|rem|exped|receb|toma|ide\/toma4|transp\/transporta)\/(?:CNPJ|CPF|idEstrangeiro)$/
const FIELD_DEPTH_MAX = 3
/** cUF and AAMM; CNPJ; mod; serie; nNF; tpEmis, cNF and cDV. */
const KEY = /^\d{6}([\dA-Z]{12}\d\d)(\d\d)(\d{3})(\d{9})\d{10}$/
/** Values of `cStat`: the successes, and the denials. */
const REGISTERED = /^(?:1\d\d|30[123])$/
/** Rejections because the number is already authorized, denied or canceled. */
const TAKEN = /^(?:204|205|218|539)$/

/** Empty: it is another kind of XML. @throws SentenceError */
export function invoiceRecords(bytes: Uint8Array): InvoiceRecord[] {
  const records: InvoiceRecord[] = []
  let current: { readonly depth: number; readonly fields: Map<string, string> } | undefined
  parseXml(bytes, {
    open(path, attributes) {
      if (current === undefined && (ANSWERS.has(path.at(-1)!) || DOCUMENT.test(path.slice(-2).join('/'))))
        current = { depth: path.length, fields: new Map([['@Id', attributes().Id ?? '']]) }
    },
    text(path, text) {
      // The items, `det`, are most of a file.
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
      const record = (ANSWERS.has(element) ? answerRecord : documentRecord)(element, current.fields)
      if (record !== undefined) records.push(record)
      current = undefined
    },
  })
  return records
}

function documentRecord(element: string, fields: Fields): InvoiceRecord {
  const issuer = fields.has('emit/CPF')
    ? field(fields, 'emit/CPF', /^\d{11}$/, '12345678909')
    : field(fields, 'emit/CNPJ', /^[\dA-Z]{12}\d\d$/, '11222333000181')
  return {
    key: fields.get('@Id')!.slice(-44),
    issuer: issuer.padStart(14, '0'),
    model: Number(field(fields, 'ide/mod', /^\d\d$/, '55')),
    series: Number(field(fields, 'ide/serie', /^\d{1,3}$/, '1')),
    number: Number(field(fields, element === 'infNFe' ? 'ide/nNF' : 'ide/nCT', /^\d{1,9}$/, '4711')),
    isProduction: field(fields, 'ide/tpAmb', /^[12]$/, '1') === '1',
    state: 'unanswered',
    issuedAt: /^\d{4}-\d\d-\d\dT\d\d:\d\d/.exec(fields.get('ide/dhEmi') ?? '')?.[0].replace('T', ' '),
    issuerName: fields.get('emit/xNome'),
    parties: [...fields].filter(([name]) => PARTY.test(name)).map(([, id]) => id.padStart(14, '0')),
  }
}

function answerRecord(element: string, fields: Fields): InvoiceRecord | undefined {
  const name = ['chNFe', 'chCTe'].find((one) => fields.has(one))
  const state = stateOf(fields.get('cStat'))
  // A rejected event, such as a late cancellation, says nothing about its document.
  if (name === undefined || (state === 'rejected' && element !== 'infProt')) return undefined
  const key = field(fields, name, KEY, '35261111222333000181550010000047111000000010')
  const [, issuer, model, series, number] = KEY.exec(key)!
  return {
    key,
    issuer: issuer!,
    model: Number(model),
    series: Number(series),
    number: Number(number),
    isProduction: field(fields, 'tpAmb', /^[12]$/, '1') === '1',
    state,
  }
}

function stateOf(status: string | undefined): InvoiceRecord['state'] {
  if (status === undefined) return 'unanswered'
  if (REGISTERED.test(status)) return 'registered'
  return TAKEN.test(status) ? 'taken' : 'rejected'
}

function field(fields: Fields, name: string, form: RegExp, example: string): string {
  const value = fields.get(name) ?? ''
  if (!form.test(value)) throw refusal('field', { field: name, value: excerpt(value), example })
  return value
}
