// Needs: cluster
// Tests `tranca sequence reconcile` in a script, where nobody can answer a prompt about an ambiguous input file. The
// command must refuse to run only if the answer would affect the result.
import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { startTestCluster, tranca } from './kit.ts'

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
const here = { state, addresses: cluster.addresses }
const session = await connect({ addresses: cluster.addresses, namespace: 'production', ttlMs: 120_000 })
t.teardown(async () => {
  await session.close()
  await cluster.close()
})

const [OWN, CARRIER] = ['11222333000181', '99888777000166']
const CHANGES = [['--repair'], ['--settle', '--yes']]
const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const scope = { company: '', branch: '' }
let runs = 0

/** Returns an authorized NF-e of the company, or a CT-e of its carrier that transports such an NF-e. */
function invoice(number: number, isFreight = false): string {
  const keyOf = (issuer: string, model: number) =>
    `352611${issuer}${model}001${String(number).padStart(9, '0')}1000000010`
  const [kind, info, issuer, model, to] = isFreight
    ? ['CTe', 'infCte', CARRIER, 57, OWN]
    : ['NFe', 'infNFe', OWN, 55, String(number).padEnd(14, '0')]
  const field = isFreight ? 'nCT' : 'nNF'
  const cargo = `<infCTeNorm><infDoc><infNFe><chave>${keyOf(OWN, 55)}</chave></infNFe></infDoc></infCTeNorm>`
  return `<${kind.toLowerCase()}Proc><${kind}><${info} Id="${kind}${keyOf(issuer, model)}">
<ide><mod>${model}</mod><serie>1</serie><${field}>${number}</${field}><tpAmb>1</tpAmb></ide>
<emit><CNPJ>${issuer}</CNPJ></emit><dest><CNPJ>${to}</CNPJ></dest>${isFreight ? cargo : ''}</${info}></${kind}>
<prot${kind}><infProt><tpAmb>1</tpAmb><ch${kind}>${keyOf(issuer, model)}</ch${kind}><cStat>100</cStat></infProt></prot${kind}>
</${kind.toLowerCase()}Proc>`
}

const VOIDING_OF_2 = `<retInutNFe><infInut><tpAmb>1</tpAmb><cStat>102</cStat><CNPJ>${OWN}</CNPJ><mod>55</mod><serie>1</serie>
<nNFIni>2</nNFIni><nNFFin>2</nNFFin><nProt>135260000000001</nProt></infInut></retInutNFe>`

/** Creates a sequence with one number for each letter: `c` is confirmed, `f` is free, and `g` is a gap. */
async function sequence(letters: string): Promise<string> {
  const about = { owner: 'erp', name: `nf${++runs}`, scope }
  const drawn = []
  for (const _ of letters) drawn.push(await session.request({ op: 'sequence.reserve', ...about, spec }))
  for (const [at, { value, id }] of drawn.entries()) {
    const op = letters[at] === 'c' ? 'sequence.confirm' : 'sequence.rollback'
    await session.request({ op, ...about, value, id: id! })
    const gap = { from: value, to: value, reason: 'the invoice was given up' }
    if (letters[at] === 'g') await session.request({ op: 'sequence.gap', ...about, ...gap })
  }
  return about.name
}

/**
 * Writes a file of ERP documents, and dates it one second in the future. `sequence reconcile` takes the file's time as
 * the time of the export, and must not treat any number that the test has drawn as newer than the export.
 */
function writeList(path: string, text: string): void {
  writeFileSync(path, text)
  const afterDraws = new Date(Date.now() + 1_000)
  utimesSync(path, afterDraws, afterDraws)
}

function withReport(name: string, titles: string, rows: string, flags: readonly string[]) {
  const path = join(state, 'report.csv')
  const lines = rows.split('|')
  writeList(path, `${titles}\n${lines.join('\n')}\n`)
  const counted = ['--grace', '0s', '--rows', String(lines.length)]
  return tranca(['sequence', 'reconcile', name, path, ...counted, ...flags], here)
}

function withInvoices(name: string, files: readonly string[], flags: readonly string[] = []) {
  // `sequence reconcile` takes a file's modification time as the time of its export, unless the file's name ends in
  // `.xml`. This test sets that time, so the name has no extension.
  const path = join(state, 'invoices')
  writeList(path, `<lote>${files.join('')}</lote>`)
  return tranca(['sequence', 'reconcile', name, path, '--grace', '0s', ...flags], here)
}

const stateOf = async (name: string, value: string) =>
  (await session.request({ op: 'sequence.lookup', namespace: 'production', name, scope, value })).state

await t.test('a doubtful column stops only a run that would change a number', async (t) => {
  for (const [titles, one, other] of [
    ['Numero;Sér.', '1', '2'],
    ['Numero;Modelo', '55', '65'],
  ] as const) {
    const rows = `1;${one}|2;${one}|3;${other}`
    for (const flags of CHANGES) {
      const matching = await withReport(await sequence('ccc'), titles, rows, flags)
      t.match(matching, { code: 0, stderr: /-column\s+none/ }, 'the warning stays')
      const name = await sequence('ccf')
      t.match(await withReport(name, titles, rows, flags), { code: exitCodes.usage, stderr: /-column/ })
      t.equal(await stateOf(name, '000003'), 'free')
    }
    const lost = await withReport(await sequence('cccc'), titles, rows, ['--repair'])
    t.match(lost, { code: exitCodes.refused, stdout: /000004/ })
  }
})

await t.test('series that take turns share one numbering', async (t) => {
  for (const flags of CHANGES) {
    const name = await sequence('ccfc')
    t.equal((await withReport(name, 'Numero;Sér.', '1;1|2;2|3;1|4;2', flags)).code, 0)
    t.not(await stateOf(name, '000003'), 'free')
  }
})

await t.test('an unknown status stops only a change of its own number', async (t) => {
  const report = ['Numero;Situação', '1;Autorizada|2;Impressa|3;Autorizada'] as const
  for (const flags of CHANGES) {
    const other = await sequence('ccf')
    t.equal((await withReport(other, ...report, flags)).code, 0)
    t.not(await stateOf(other, '000003'), 'free')
    const own = await sequence('cfc')
    t.match(await withReport(own, ...report, flags), { code: exitCodes.usage, stderr: /Impressa=/ })
    t.equal(await stateOf(own, '000002'), 'free')
  }
})

await t.test("a shipper's invoices are told from its carrier's by the counter's last number", async (t) => {
  const files = (numbers: readonly number[], offset: number) =>
    numbers.flatMap((number) => [invoice(number), invoice(number + offset, true)])
  const refused = { code: exitCodes.usage, stderr: /--cnpj/ }
  const shipper = await sequence('ccc')
  t.match(await withInvoices(shipper, files([1, 3], 5)), { code: exitCodes.refused, stdout: /000002/ })
  const carrier = await sequence('cccccccc')
  for (const flags of [[], ['--repair', '--rows', '3']]) {
    t.equal((await withInvoices(shipper, files([1, 2, 3], 5), flags)).code, 0)
    t.match(await withInvoices(carrier, files([1, 2, 3], 5), flags), refused)
    t.match(await withInvoices(shipper, files([1, 2, 3], 0), flags), refused, 'both end with the counter')
  }
  const settle = ['--settle', '--yes', '--company', '', '--branch', '']
  t.equal((await withInvoices(shipper, files([1, 2, 3], 5), settle)).code, 0)
  t.match(await withInvoices(carrier, files([1, 2, 3], 5), settle), refused)
})

await t.test('a voided number that is a gap already is no difference, and a repair records it', async (t) => {
  const files = [invoice(1), VOIDING_OF_2, invoice(3)]
  const name = await sequence('cgc')
  const { code, stdout } = await withInvoices(name, files, ['-o', 'json'])
  t.strictSame([code, JSON.parse(stdout).differences], [0, []])
  t.equal((await withInvoices(name, files, ['--repair', '--rows', '2'])).code, 0)
  const { gaps } = await session.request({ op: 'sequence.gaps', namespace: 'production', name })
  t.equal(gaps[0]!.filing?.state, 'accepted')
  t.equal((await withInvoices(await sequence('cfc'), files)).code, exitCodes.refused)
})
