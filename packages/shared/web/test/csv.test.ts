import t from 'tap'
import { csvOf, type Listing, takeExport } from '../src/server/index.ts'

const listing: Listing<string> = {
  key: (name) => name,
  sort: 'name',
  columns: { name: { of: (name) => name }, at: { of: () => 0, kind: 'time' }, share: { of: () => 1 / 3 } },
}

t.test('an export has times in UTC for programs, and in the zone of a person who names one', async (t) => {
  t.equal(
    csvOf(['Ana'], listing, { language: 'en', zone: undefined }),
    '\uFEFFname,at,share\r\nAna,1970-01-01T00:00:00.000Z,0.3333\r\n',
  )
  const { zone } = takeExport(new URLSearchParams('format=csv&zone=America/Sao_Paulo'))
  t.equal(
    csvOf(['Ana'], listing, { language: 'pt-BR', zone }),
    '\uFEFFname;at;share\r\nAna;1969-12-31 21:00:00;"0,3333"\r\n',
  )
})

t.test('what users wrote stays text', async (t) => {
  const names = ['=1+1', '@SUM(A1)', '+55 11', 'constructor']
  const csv = csvOf(names, listing, { language: 'en', zone: 'UTC' })
  const lines = csv.trim().split('\r\n').slice(1)
  t.strictSame(
    lines.map((line) => line.split(',')[0]),
    ["'=1+1", "'@SUM(A1)", "'+55 11", 'constructor'],
  )
})
