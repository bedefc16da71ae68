import t from 'tap'
import { dialects } from '../src/database/dialects.ts'
import { isWriteRefused } from '../src/database/driver-errors.ts'
import { causeOf } from '../src/database/rollback-cause.ts'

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

t.test('without a look, each key that has the number as a value counts against the number', async (t) => {
  const number = {
    value: '0042',
    text: 'A-0042',
    companions: [],
    sequence: { scope: { company: '0001-90', branch: '02' } },
  }
  const refusing = { run: () => Promise.reject(new Error('permission denied')) }
  const errors = {
    postgresql: (key: string[]) => ({
      code: '23505',
      detail: `Key (a, b)=(${key.join(', ')}) already exists.`,
    }),
    mariadb: (key: string[]) => ({
      cause: { errno: 1062, sqlMessage: `Duplicate entry '${key.join('-')}' for key 'k'` },
    }),
    sqlserver: (key: string[]) => ({
      number: 2627,
      message: `The duplicate key value is (${key.join(', ')}).`,
    }),
  }
  const keys = {
    numberKey: [
      ['A-0042'],
      ['0042'],
      ['0001-90', '02', 'A-0042  '],
      ['2027/A-0042'],
      ['A-0042', 'bolt'],
      ['A-0042', "O'Brien"],
    ],
    keyViolated: [
      ['42'],
      ['20270042'],
      ['order'],
      ['A-0041'],
      ['A-1423'],
      ['a long name', 'another long...'],
    ],
  }
  for (const [name, errorOf] of Object.entries(errors)) {
    const dialect = dialects.find((one) => one.name === name)!
    for (const [cause, all] of Object.entries(keys))
      for (const key of all)
        t.equal(await causeOf(errorOf(key), number, dialect, refusing), cause, `${name} ${key}`)
    t.equal(await causeOf({ code: 'P2002' }, number, dialect, refusing), 'keyViolated')
    t.equal(await causeOf({ code: '23514', detail: '(a)=(A-0042)' }, number, dialect, refusing), 'other')
  }
})
