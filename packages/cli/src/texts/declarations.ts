/** The texts that say why gaps cannot be declared to the tax authority, one for each `rule` of a `DeclarationError`. */
export const declarationsEn = {
  'declaration.state': "--uf: '{value}', expected a state, such as SP, or its IBGE code, such as 35",
  'declaration.cnpj': "--cnpj: '{value}', expected 14 characters with right check digits",
  'declaration.model':
    '--model: {value}, expected 55 (NF-e) or 65 (NFC-e). The numbers of a CT-e are not voided, so give its sequence --declare-gaps no',
  'declaration.series': '--series: {value}, expected 0 to 999',
  'declaration.branches':
    'The gaps are of {count} companies or branches, and each has its own tax id. Choose one with --company and --branch: {some}',
  'declaration.number': 'gap {gap}: an invoice has a number from 1 to {max}',
  'declaration.character': "gap {gap}: the reason has the character '{value}', which an invoice cannot have",
  'declaration.reason':
    "gap {gap}: the reason '{value}' has {length} {length:character|characters}, expected {min} to {max}; give one with --reason",
} as const

export const declarationsPtBr: Readonly<Record<keyof typeof declarationsEn, string>> = {
  'declaration.state': "--uf: '{value}', esperava-se um estado, como SP, ou o código do IBGE, como 35",
  'declaration.cnpj': "--cnpj: '{value}', esperavam-se 14 caracteres com os dígitos verificadores certos",
  'declaration.model':
    '--model: {value}, esperava-se 55 (NF-e) ou 65 (NFC-e). Números de CT-e não são inutilizados; configure essa sequência com --declare-gaps no',
  'declaration.series': '--series: {value}, esperava-se de 0 a 999',
  'declaration.branches':
    'As lacunas são de {count} empresas ou filiais, e cada uma tem seu CNPJ. Escolha uma com --company e --branch: {some}',
  'declaration.number': 'lacuna {gap}: uma nota tem um número de 1 a {max}',
  'declaration.character': "lacuna {gap}: o motivo tem o caractere '{value}', que uma nota não aceita",
  'declaration.reason':
    "lacuna {gap}: o motivo '{value}' tem {length} {length:caractere|caracteres}, esperava-se de {min} a {max}; informe um com --reason",
}
