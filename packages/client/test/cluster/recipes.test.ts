// npm run test:vendure runs the English recipes for NestJS and Vendure.
import t from 'tap'
import { recipesOf } from './recipes.ts'

await t.test('both languages have the same recipes, short and narrow enough to read', async (t) => {
  t.strictSame(recipesOf('docs/pt-BR/frameworks.md'), recipesOf())
  for (const [name, code] of Object.entries(recipesOf())) {
    const lines = code.split('\n')
    t.ok(lines.length <= 40 && lines.every((line) => line.length <= 110), name)
  }
})
