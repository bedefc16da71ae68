import t from 'tap'
import { usersOf } from '../src/pages/user-list.ts'

t.test('a list of users as it is pasted or saved', async (t) => {
  for (const text of [
    'ana\njoão\nana\n',
    '\uFEFFUsuário;Setor\r\nana;Tubos 3/4"\r\n\r\n"joão";"duas\r\nlinhas"\r\n',
    'sep=,\nlogin,name\n ana ,Ana\njoa\u0303o,"Silva; João"',
    'Equipe, em março\n\nSetor;Login\nvendas;ana\ncompras;joão',
    'ana\tvendas\rjoão\tcompras',
  ]) {
    t.strictSame(usersOf(text), { users: ['ana', 'joão'] }, JSON.stringify(text))
  }
  t.strictSame(usersOf('ana\nuser\nbia').users, ['ana', 'user', 'bia'], 'a login that looks like a title')
  t.strictSame(usersOf(''), { users: [] })
  t.strictSame(usersOf('ana\n"bia\ncaio'), { users: [], openQuote: 2 })
  t.equal(usersOf(`ana;vendas\n${';'.repeat(100_000)}`).tooWide?.line, 2)
})
