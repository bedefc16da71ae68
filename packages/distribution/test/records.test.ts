import t from 'tap'
import { longestSilenceMs, parseRecords, violations } from './production/records.ts'

t.test('the records of the ERPs show each broken rule', async (t) => {
  const records = [
    ...parseRecords('python', '1 token 5\n2 number 0001\n3 lost deadline\n4 token 5\n50 lost expired\n'),
    ...parseRecords('curl', '1 token 2\n2 number 0002\n3 token 7\n4 number 0001\n5 number 0002'),
  ]
  t.strictSame(violations(records, [{ fromMs: 40, untilMs: 60 }]), [
    'python lost its session while a majority lived: deadline',
    'python got the token 5 after 5',
    'number 0001 was issued twice: to python and to curl',
  ])
})

t.test('a refusal does not end a silence', async (t) => {
  const records = parseRecords('curl', '0 token 1\n900 number 1\n1000 refused noLeader\n1300 license inUse\n')
  t.equal(longestSilenceMs(records, 'curl', 950), 400)
})
