// npm run test:vendure runs the English recipes for NestJS and Vendure.
import t from 'tap'
import { recipesOf } from './recipes.ts'

await t.test('both languages have the same recipes, of at most 15 lines', async (t) => {
  t.strictSame(recipesOf('docs/pt-BR/frameworks.md'), recipesOf())
  for (const [name, code] of Object.entries(recipesOf())) t.ok(code.split('\n').length <= 15, name)
})
