// npm run test:vendure runs the English recipes for NestJS and Vendure.
import t from 'tap'
import { recipesOf } from './recipes.ts'

await t.test('both languages have the same recipes', async (t) => {
  t.strictSame(recipesOf('docs/pt-BR/frameworks.md'), recipesOf())
})
