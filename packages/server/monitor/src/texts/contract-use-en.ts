import type { ContractUseTexts } from './contract-use-pt-br.ts'

const plural = (count: number, one: string): string =>
  `${count.toLocaleString('en')} ${one}${count === 1 ? '' : 's'}`

export const contractUseEn: ContractUseTexts = {
  period: '13 months',
  title: 'Must we buy more?',
  answer: 'On the days with data',
  knownDays: 'Days with data',
  today: 'Contract today',
  neverFull: 'Never full.',
  full: (days) => `Full on ${plural(days, 'day')};`,
  nobodyLacked: 'no more units of it were needed.',
  missing: (units) => `${plural(units, 'more unit')} would have served everybody.`,
  cut: (units) => `more than ${plural(units, 'unit')} were missing.`,
  covered: "Today's contract would have been enough.",
  short: (units) => `Today's contract would have been ${plural(units, 'unit')} short.`,
  foot: 'A refused person counts once, until they get a unit or the day ends, so fewer units may be enough. Refusals by rules, also by reservations, do not count. If several products could have served a person, the first one counts, and the figures are an estimate.',
  peak: 'Peak of the day',
  contract: 'Contract',
  needed: 'Peak with refused people',
  refused: 'People refused or queued',
  unknown: (days) =>
    `Where there is no line, the use is unknown: ${plural(days, 'day')} of the 13 months without data.`,
  none: 'There is no data by day yet',
  noneHint: 'It begins with the first use of a product, unless the Policy keeps no usage.',
}
