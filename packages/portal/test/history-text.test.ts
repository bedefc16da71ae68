import t from 'tap'
import { PortalFormat } from '../src/pages/format.ts'
import { actionText, detailText } from '../src/pages/history-text.ts'
import { textsOf } from '../src/texts/index.ts'

const format = new PortalFormat('en', 'UTC')
const wording = {
  texts: textsOf('en'),
  format,
  productName: () => 'Full user',
  aliases: new Map([['TR-1', 'Matriz']]),
}
const plain = (text: string) => text.replaceAll('\u00a0', ' ')

await t.test('the details of the audit are words, also those of earlier releases', async (t) => {
  const moves = [
    { alias: 'Matriz', use: 'production', product: 10, name: 'Full user', from: 12, to: 16 },
    { alias: 'Filial', use: 'production', product: 10, name: 'Full user', from: 0, to: 0 },
  ]
  const differences = [{ field: 'validUntil', from: '2027-03-31', to: '2027-12-31' }, { field: 'product 10' }]
  const cases = [
    ['distribute', 'C-1', { moves }, 'Matriz: Full user 12 → 16'],
    ['distribute', 'C-1', { changes: ['TR-1 production 10: 16'] }, 'Matriz: Full user 16'],
    ['importContract', 'C-1', { differences }, 'valid until: 31 Mar 2027 → 31 Dec 2027; Full user: removed'],
    ['importContract', 'C-1', { changes: ['product 10: 50'] }, 'Full user: 50'],
    [
      'invite',
      'ivo@acme.example',
      { name: 'Ivo', role: 'reader' },
      'ivo@acme.example; name: Ivo; role: read only',
    ],
    ['resolveDuplicate', 'TR-1', { keep: 'ab'.repeat(32) }, 'Matriz'],
    ['refused', '', { cause: 'revoked', kind: 'refresh' }, 'cause: installation revoked; subject: refresh'],
    [
      'publishEula',
      '',
      { fromMs: Date.UTC(2026, 11, 25, 0, 29, 10) },
      'in force from: 25 Dec 2026, 00:29:10',
    ],
    ['revoke', '', { reason: 'constructor', later: true }, 'reason: constructor; later: yes'],
  ] as const
  for (const [action, target, detail, expected] of cases) {
    t.equal(plain(detailText({ action, target, detail }, wording)), expected)
  }
  t.equal(actionText('behind', wording.texts), 'had a newer key than the restored portal')
})

await t.test('days have one form', async (t) => {
  const days = [
    format.columnDay('2027-12-31'),
    format.calendarDay('2027-12-31'),
    format.calendarDay('2999-12-31'),
  ]
  t.strictSame(days.map(plain), ['31 Dec 2027', '31 Dec 2027', 'further notice'])
})
