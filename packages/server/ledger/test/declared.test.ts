import t from 'tap'
import { restored } from '../src/index.ts'
import { World } from './kit.ts'

t.test('a restore keeps what was declared of a member, and gives it to no other one', async (t) => {
  const { ledger } = new World()
  const member = (id: number, name: string) => ({ id, name, peer: `${name}:1`, client: `${name}:2` })
  for (const id of [1, 2]) ledger.applyDuty({ op: 'member.set', ...member(id, `n${id}`) })
  ledger.applyDuty({ op: 'member.declared', id: 1, place: 'room-a', preferred: true })
  ledger.applyDuty({ op: 'member.declared', id: 2, witness: true })
  const members = [member(1, 'n1'), member(2, 'other')]
  const { rows } = restored(ledger.rows(), {
    incarnation: '2-x',
    index: 900,
    term: 9,
    wallMs: 5,
    by: '',
    members,
  })
  const rowOf = (id: number) => rows.find(({ key }) => key === `n/${id}`)!.value as object
  t.hasStrict(rowOf(1), { place: 'room-a', preferred: true })
  t.notOk('witness' in rowOf(2))
})
