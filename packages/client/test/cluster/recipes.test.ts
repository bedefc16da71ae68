// npm run test:vendure runs the English recipes for NestJS and Vendure.
import t from 'tap'
import { guideOf } from './nextjs-guide.ts'
import { recipesOf } from './recipes.ts'

await t.test('both languages have the same recipes', async (t) => {
  t.strictSame(recipesOf('docs/pt-BR/frameworks.md'), recipesOf())
})

await t.test('both languages have the same guide for Next.js', async (t) => {
  t.equal(Object.keys(guideOf().files).length, 6)
  t.strictSame(guideOf('docs/pt-BR/nextjs.md'), guideOf())
})
