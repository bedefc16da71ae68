import t from 'tap'
import { reconcileProblem } from '../src/index.ts'

t.test('a number that may have decimals is refused for that, and not for its prefix', async (t) => {
  const textOf = (value: string) =>
    String(reconcileProblem({ problem: 'number', values: { line: 3, value, expected: '0001' } }))
  for (const value of ['1.000', '17,000', '1.5']) t.match(textOf(value), `'${value}' has decimals`)
  for (const value of ['NF-1', 'A1.000']) t.match(textOf(value), '--number-prefix')
})
