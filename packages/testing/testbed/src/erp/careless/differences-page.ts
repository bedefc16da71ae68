import { differences } from './differences.ts'

const docs = new URL('../../../../../../../docs/', import.meta.url)
const BEGIN = '<!-- differences: made from packages/testing/testbed/src/erp/careless/differences.ts -->'
const END = '<!-- end of differences -->'

export const pages = [
  {
    url: new URL('other-calls.md', docs),
    language: 'en',
    head: '| client | how its numbers in a transaction differ |',
  },
  {
    url: new URL('pt-BR/outras-chamadas.md', docs),
    language: 'pt',
    head: '| cliente | o que muda nos seus números dentro da transação |',
  },
] as const

/** The page with the table of today. */
export function withDifferences(text: string, { url, language, head }: (typeof pages)[number]): string {
  const [begin, end] = [text.indexOf(BEGIN), text.indexOf(END)]
  if (begin < 0 || end < begin) throw new Error(`${url.pathname}: expected the lines ${BEGIN} and ${END}`)
  const rows = differences.map((difference) => `| ${difference.client} | ${difference[language]} |`)
  return [text.slice(0, begin) + BEGIN, '', head, '|---|---|', ...rows, '', text.slice(end)].join('\n')
}
