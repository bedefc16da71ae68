import t from 'tap'
import { Format } from '../src/format.ts'

const zone = 'America/Sao_Paulo'
const now = Date.UTC(2026, 11, 1, 13, 42, 7)
const minute = 60_000
const hour = 60 * minute
const day = 24 * hour
const plain = (text: string) => text.replaceAll('\u00a0', ' ')

t.test('times and numbers as people write them', async (t) => {
  const pt = new Format('pt-BR', zone)
  const en = new Format('en', zone)
  for (const [made, portuguese, english] of [
    [(f: Format) => f.number(1_091), '1.091', '1,091'],
    [(f: Format) => f.number(1.84), '1,8', '1.8'],
    [(f: Format) => f.percent(199, 200), '99 %', '99%'],
    [(f: Format) => f.percent(1, 0), '', ''],
    [(f: Format) => f.duration(106), '106 ms', '106 ms'],
    [(f: Format) => f.duration(12_900), '12 s', '12 s'],
    [(f: Format) => f.duration(3 * minute + 12_000), '3 min 12 s', '3 min 12 s'],
    [(f: Format) => f.duration(3 * hour), '3 h', '3 h'],
    [(f: Format) => f.duration(41 * day), '41 dias', '41 days'],
    [(f: Format) => f.ago(400), 'agora', 'now'],
    [(f: Format) => f.ago(12_000), 'há 12 s', '12 s ago'],
    [(f: Format) => f.moment(now - hour, now), '09:42', '09:42'],
    [(f: Format) => f.moment(now - day, now), 'ontem, 10:42', 'yesterday, 10:42'],
    [(f: Format) => f.moment(now + day, now), 'amanhã, 10:42', 'tomorrow, 10:42'],
    [(f: Format) => f.calendarDay('2027-03-31'), '31 mar. 2027', '31 Mar 2027'],
    [(f: Format) => f.calendarDay(''), '', ''],
    [(f: Format) => f.columnDay('2027-03-31'), '31/03/2027', '2027-03-31'],
  ] as const) {
    t.equal(plain(made(pt)), portuguese)
    t.equal(plain(made(en)), english)
  }
})

t.test('a day begins at midnight of the zone, not of the machine', async (t) => {
  const midnight = Date.UTC(2026, 11, 1, 3)
  const format = new Format('pt-BR', zone)
  t.match(format.moment(midnight - 1, midnight), /^ontem, 23:59/)
  t.match(format.moment(midnight - 1, midnight + 400 * day, true), /\d{4}, 23:59:59$/)
  t.equal(format.moment(midnight, midnight), '00:00')
})
