import t from 'tap'
import { EXPECTATION_LEVEL } from '../src/levels.ts'
import { World } from './kit.ts'

t.test('a refusal has the code of what it expected only when all members store it', async (t) => {
  const detailAt = (level: number) => {
    const world = new World({}, level)
    const result = world.open('a').do({ op: 'code.reserve', owner: 'u', code: '' } as never)
    return result?.ok === false && result.detail
  }
  const words = { field: 'code', value: '', expected: '1 to 512 characters' }
  t.strictSame(detailAt(EXPECTATION_LEVEL - 1), words)
  t.strictSame(detailAt(EXPECTATION_LEVEL), {
    ...words,
    expectation: { code: 'length', values: { min: 1, max: 512 } },
  })
})
