import t from 'tap'
import { isDuplicateOf, isWriteRefused } from '../src/database/driver-errors.ts'

t.test('only an answer of the database is a refusal', async (t) => {
  const refused = [
    { code: 'ORA-41900' },
    { code: '25006' },
    { cause: { errno: 1290 } },
    { original: { code: '42501' } },
    { number: 3906 },
    new Error('Raw query failed. Code: `1146`'),
  ]
  t.strictSame(refused.filter(isWriteRefused), refused)
  const unknown = [
    { code: 'ECONNRESET', errno: -104 },
    { code: '55P03' },
    { errno: 1205 },
    new Error('read-only'),
    undefined,
    'text',
  ]
  t.strictSame(unknown.filter(isWriteRefused), [])
})

t.test('a violated key is evidence only if it has the number as a whole value', async (t) => {
  const postgres = (key: string, code = '23505') => ({ code, detail: `Key (a, b)=(${key}) already exists.` })
  const mysql = (key: string) => ({
    cause: { errno: 1062, sqlMessage: `Duplicate entry '${key}' for key 'k'` },
  })
  const isEvidence = (error: unknown) => isDuplicateOf(error, 'A.0042')
  const named = [postgres('A.0042'), postgres('01, A.0042   '), mysql('A.0042'), mysql('01-A.0042')]
  t.strictSame(named.filter(isEvidence), named)
  t.strictSame(
    [postgres('A.00421'), postgres('AX0042'), postgres('A.0042', '23514'), mysql('BA.0042')].filter(
      isEvidence,
    ),
    [],
  )
})
