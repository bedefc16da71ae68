import { missingLine, stepsOf } from '@tranca/testbed/transcript'
import t from 'tap'

t.test('the commands of a page, with their machines and output', (t) => {
  const page = [
    'Text, and `root@n1:~# not this`.',
    '```console',
    'root@n1:~# tranca status',
    '3 of 3 voters are up',
    '',
    'root@n2:~# true',
    '```',
    '```',
    'root@n3:~# nor this',
    '```',
  ]
  const file = `${t.testdir({ 'page.md': page.join('\n') })}/page.md`
  t.match(stepsOf(file), [
    { machine: 'n1', command: 'tranca status', output: ['3 of 3 voters are up'], place: `${file}:3` },
    { machine: 'n2', command: 'true', output: { length: 0 }, place: `${file}:6` },
  ])
  t.equal(stepsOf(file).length, 2)
  t.end()
})

t.test('a page shows what is printed, but for numbers and widths', (t) => {
  const step = {
    machine: 'n1',
    command: 'x',
    place: '',
    output: ['ok  12 of 13.5 ms', '...', 'n1   up 3m 4s'],
  }
  t.equal(missingLine(step, 'first\nok    9 of 1 ms\nn1 up 8s\n'), undefined)
  t.equal(missingLine(step, 'ok    9 of 1 ms\nn1 down 8s\n'), 'n1   up 3m 4s')
  t.end()
})
