const plural = (count: number, one: string, many: string): string =>
  `${count.toLocaleString('pt-BR')} ${count === 1 ? one : many}`

/** The texts of the page that compares license use with the contract. */
export const contractUsePtBr = {
  period: '13 meses',
  title: 'Precisamos comprar mais?',
  answer: 'Nos dias com dados',
  knownDays: 'Dias com dados',
  today: 'Contrato de hoje',
  neverFull: 'Nunca lotou.',
  full: (days: number) => `Lotou em ${plural(days, 'dia', 'dias')};`,
  nobodyLacked: 'não foi preciso ter mais unidades dele.',
  missing: (units: number) =>
    `${plural(units, 'unidade a mais teria', 'unidades a mais teriam')} atendido a todos.`,
  cut: (units: number) => `faltaram mais de ${plural(units, 'unidade', 'unidades')}.`,
  covered: 'O contrato de hoje teria bastado.',
  short: (units: number) =>
    `Com o contrato de hoje, ${units === 1 ? 'faltaria' : 'faltariam'} ${plural(units, 'unidade', 'unidades')}.`,
  foot: 'Uma pessoa recusada conta uma vez, até receber uma unidade ou o dia terminar; por isso, menos unidades podem bastar. Recusas por regras, inclusive por reservas, não contam. Se vários produtos poderiam atender a pessoa, conta o primeiro, e os números são uma estimativa.',
  peak: 'Pico do dia',
  contract: 'Contrato',
  needed: 'Pico com os recusados',
  refused: 'Pessoas recusadas ou na fila',
  unknown: (days: number) =>
    `Onde não há linha, o uso é desconhecido: ${plural(days, 'dia', 'dias')} sem dados nos 13 meses.`,
  none: 'Ainda não há dados por dia',
  noneHint: 'Eles começam com o primeiro uso de um produto, a menos que a Política não guarde o uso.',
}

export type ContractUseTexts = typeof contractUsePtBr
