import t from 'tap'
import { drawRounds } from './production/alarms.ts'
import { faults } from './production/fault-list.ts'
import { longestSilenceMs, parseRecords, violations } from './production/records.ts'
import { unexplained } from './production/trail-rules.ts'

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

t.test('a seed draws every fault once, one or two of different groups at a time', async (t) => {
  const names = Object.keys(faults)
  const rounds = drawRounds(7, names.length)
  t.strictSame(rounds.flat().slice(0, names.length).sort(), names.sort())
  const groups = rounds.map((round) => new Set(round.map((name) => faults[name]!.group)).size)
  t.strictSame(
    groups,
    rounds.map(({ length }) => length),
  )
  t.strictSame(new Set(groups), new Set([1, 2]))
  t.strictSame(drawRounds(7, 3), rounds.slice(0, 3))
  t.notSame(drawRounds(8, 3), rounds.slice(0, 3))
})

t.test('the audit trail has no gap, and explains each act within its time', async (t) => {
  const line = (seq: number, code: string, more = {}) =>
    JSON.stringify({
      seq,
      time: new Date(seq).toISOString(),
      incarnation: 'a',
      code,
      who: '',
      program: '',
      from: '',
      ...more,
    })
  const [first, second] = [line(1, 'x'), line(2, 'y', { who: 'ana', from: '10.0.0.9:1' })]
  const restore = line(2, 'cluster.restored', { incarnation: 'b', program: 'root@n1' })
  const act = { name: 'one', fromMs: 2, untilMs: 3 }
  t.strictSame(
    unexplained([first, second, first, restore], [{ ...act, explains: ['y by', 'cluster.restored'] }]),
    [],
  )
  t.strictSame(unexplained([first, line(3, 'z'), line(3, 'y')], [{ ...act, explains: ['x', 'z by'] }]), [
    'line 3 (z) comes after line 1',
    'line 3 (y) comes after line 3',
    'the act one has no line x',
    'the act one has no line z by',
  ])
})
