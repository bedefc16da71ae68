import { zipSync } from 'fflate'

export const OWN = '11222333000181'
export const SUPPLIER = '12ABC34501DE35'

const usual = {
  issuer: OWN,
  to: '',
  carrier: '',
  model: 55,
  series: 1,
  environment: 1,
  status: 100,
  code: 1,
  protocol: '',
  issuing: 1,
  issuedAt: '2026-11-06T10:00:00-03:00',
  event: 110111,
}
/** `status: 0` is a file without the authority's answer. */
type Sample = Partial<typeof usual>

const padded = (value: number, width: number): string => String(value).padStart(width, '0')

function keyOf(number: number, { issuer, model, series, issuing, code }: typeof usual): string {
  return `352611${issuer}${model}${padded(series, 3)}${padded(number, 9)}${issuing}${padded(code, 8)}0`
}

/** Each one refers to another document, whose number must not count. */
export function invoice(number: number, sample: Sample = {}): string {
  const all = { ...usual, ...sample }
  const { issuer, to, carrier, model, series, environment, status, issuing, issuedAt } = all
  const key = keyOf(number, all)
  const [kind, info, field] = model === 57 ? ['CTe', 'infCte', 'nCT'] : ['NFe', 'infNFe', 'nNF']
  const space = kind.toLowerCase()
  const reference = '<NFref><refNF><mod>01</mod><serie>9</serie><nNF>999</nNF></refNF></NFref>'
  const cargo = `<infCTeNorm><infDoc><infNFe><chave>${keyOf(999, usual)}</chave></infNFe></infDoc></infCTeNorm>`
  const protocol = `<tpAmb>${environment}</tpAmb><ch${kind}>${key}</ch${kind}><nProt>${all.protocol}</nProt><cStat>${status}</cStat>`
  return `<?xml version="1.0" encoding="UTF-8"?>
<${space}Proc xmlns="http://www.portalfiscal.inf.br/${space}" versao="4.00"><${kind}><${info} Id="${kind}${key}" versao="4.00">
<ide><mod>${model}</mod><serie>${series}</serie><${field}>${number}</${field}><dhEmi>${issuedAt}</dhEmi><tpEmis>${issuing}</tpEmis><tpAmb>${environment}</tpAmb>${model === 57 ? '' : reference}</ide>
<emit><CNPJ>${issuer}</CNPJ><xNome>Aço &amp; Cia</xNome></emit>
<dest><CNPJ>${to || `${padded(number, 8)}000100`}</CNPJ></dest>${model === 57 ? cargo : ''}
${carrier && `<transp><transporta><CNPJ>${carrier}</CNPJ></transporta></transp>`}
</${info}></${kind}>${status ? `<prot${kind}><infProt>${protocol}</infProt></prot${kind}>` : ''}</${space}Proc>
`
}

/** Returns the XML of the event that cancels an invoice. The option `event` selects another type of event. */
export function cancellation(number: number, sample: Sample = {}): string {
  const all = { ...usual, status: 135, ...sample }
  const about = `<tpAmb>${all.environment}</tpAmb><chNFe>${keyOf(number, all)}</chNFe><dhEvento>${all.issuedAt}</dhEvento><tpEvento>${all.event}</tpEvento>`
  return `<procEventoNFe xmlns="http://www.portalfiscal.inf.br/nfe" versao="1.00"><evento><infEvento>${about}</infEvento></evento>
<retEvento><infEvento>${about}<cStat>${all.status}</cStat></infEvento></retEvento></procEventoNFe>`
}

/**
 * Returns the XML of a request to void a range of numbers, with the tax authority's answer. Like a real answer, it
 * repeats the range only if the request was accepted.
 */
export function voiding(first: number, last: number, sample: Sample = {}): string {
  const { issuer, model, series, environment, status, protocol } = { ...usual, status: 102, ...sample }
  const [kind, field] = model === 57 ? ['CTe', 'nCT'] : ['NFe', 'nNF']
  const range = `<ano>25</ano><CNPJ>${issuer}</CNPJ><mod>${model}</mod><serie>${series}</serie><${field}Ini>${first}</${field}Ini><${field}Fin>${last}</${field}Fin>`
  const part = (name: string, fields: string) =>
    `<${name}${kind}><infInut><tpAmb>${environment}</tpAmb>${fields}</infInut></${name}${kind}>`
  const answer = `<cStat>${status}</cStat>${status === 102 ? range : ''}<nProt>${protocol}</nProt>`
  return `<ProcInut${kind} xmlns="http://www.portalfiscal.inf.br/${kind.toLowerCase()}">${part('inut', range)}${status ? part('retInut', answer) : ''}</ProcInut${kind}>`
}

export function zip(files: Readonly<Record<string, string | Buffer>>): Buffer {
  const entries = Object.entries(files).map(([name, content]) => [name, Buffer.from(content)])
  return Buffer.from(zipSync(Object.fromEntries(entries)))
}

/** A sheet is its rows, or their XML. */
export function workbook(
  sheets: Readonly<Record<string, string | readonly (readonly (string | number)[])[]>>,
): Buffer {
  const relations = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships'
  const each = (write: (name: string, at: number) => string) => Object.keys(sheets).map(write).join('')
  const cellOf = (cell: string | number, address: string) =>
    typeof cell === 'number'
      ? `<c r="${address}"><v>${cell}</v></c>`
      : `<c r="${address}" t="inlineStr"><is><t>${cell}</t></is></c>`
  const rowOf = (cells: readonly (string | number)[], row: number) =>
    `<row r="${row + 1}">${cells.map((cell, at) => cellOf(cell, `${'ABCDEF'[at]}${row + 1}`)).join('')}</row>`
  const parts = Object.values(sheets).map((rows, at) => [
    `xl/worksheets/sheet${at}.xml`,
    `<worksheet><sheetData>${typeof rows === 'string' ? rows : rows.map(rowOf).join('')}</sheetData></worksheet>`,
  ])
  return zip({
    'xl/workbook.xml': `<workbook xmlns:r="${relations}"><sheets>${each((name, at) => `<sheet name="${name}" sheetId="${at + 1}" r:id="rId${at}"/>`)}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${each((_, at) => `<Relationship Id="rId${at}" Type="${relations}/worksheet" Target="worksheets/sheet${at}.xml"/>`)}</Relationships>`,
    ...Object.fromEntries(parts),
  })
}
