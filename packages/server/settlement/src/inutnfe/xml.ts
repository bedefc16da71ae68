import type { Declaration } from './declaration.ts'

/**
 * Returns the XML of a declaration of unused invoice numbers, in layout 4.00 of `inutNFe`. The XML has no signature:
 * the ERP signs it with the company's certificate.
 */
export function xmlOf({
  id,
  uf,
  cnpj,
  model,
  series,
  environment,
  year,
  from,
  to,
  reason,
}: Declaration): string {
  const fields = {
    tpAmb: environment === 'production' ? 1 : 2,
    xServ: 'INUTILIZAR',
    cUF: uf,
    ano: String(year % 100).padStart(2, '0'),
    CNPJ: cnpj,
    mod: model,
    serie: series,
    nNFIni: from,
    nNFFin: to,
    xJust: reason,
  }
  const text = Object.entries(fields).map(([name, value]) => `<${name}>${escapeXml(String(value))}</${name}>`)
  const root = '<inutNFe xmlns="http://www.portalfiscal.inf.br/nfe" versao="4.00">'
  return `${root}<infInut Id="${escapeXml(id)}">${text.join('')}</infInut></inutNFe>`
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
}
const escapeXml = (text: string): string => text.replace(/[&<>"']/g, (character) => entities[character]!)
