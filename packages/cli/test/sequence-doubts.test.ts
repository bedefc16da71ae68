// Needs: cluster
// Tests `tranca sequence reconcile` with files that can be read in several ways. A person answers at a terminal, and a
// script with options. Without an answer, the command changes and records nothing.
import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { memoryIo, startTestCluster, tranca } from './kit.ts'

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
const here = { state, addresses: cluster.addresses }
const session = await connect({ addresses: cluster.addresses, namespace: 'production', ttlMs: 120_000 })
t.teardown(async () => {
  await session.close()
  await cluster.close()
})

const [OWN, CARRIER] = ['11222333000181', '99888777000166']
const MODES = [[], ['--repair'], ['--settle', '--yes']]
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
async function sequence(letters: string, branch = ''): Promise<string> {
  const about = { owner: 'erp', name: `nf${++runs}`, scope: { ...scope, branch } }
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

function reportCommand(name: string, titles: string, rows: string, flags: readonly string[] = []) {
  const path = join(state, 'report.csv')
  const lines = rows.split('|')
  writeList(path, `${titles}\n${lines.join('\n')}\n`)
  const counted = ['--grace', '0s', '--rows', String(lines.length)]
  return ['sequence', 'reconcile', name, path, ...counted, ...flags]
}

const withReport = (...args: Parameters<typeof reportCommand>) => tranca(reportCommand(...args), here)
const flat = (text: string) => text.replace(/[\s\\]+/g, ' ')

function withInvoices(name: string, files: readonly string[], flags: readonly string[] = []) {
  // `sequence reconcile` takes a file's modification time as the time of its export, unless the file's name ends in
  // `.xml`. This test sets that time, so the name has no extension.
  const path = join(state, 'invoices')
  writeList(path, `<lote>${files.join('')}</lote>`)
  return tranca(['sequence', 'reconcile', name, path, '--grace', '0s', ...flags], here)
}

const stateOf = async (name: string, value: string) =>
  (await session.request({ op: 'sequence.lookup', namespace: 'production', name, scope, value })).state

const proofsOf = async (name: string) =>
  (await session.request({ op: 'sequence.reconciliations', namespace: 'production' })).reconciliations.filter(
    (one) => one.name === name,
  )

await t.test('a plain query stays quiet, and a harmless column stops no script', async (t) => {
  const name = await sequence('ccc', '0101')
  const { code, stderr } = await withReport(name, 'number;branch', '1;0101|2;0101|3;0101')
  t.strictSame([code, stderr], [0, ''])
  const repaired = await withReport(name, 'number;amount', '1;10|2;55|3;10', ['--repair'])
  t.match(repaired, { code: 0, stderr: 'Columns: number "number".' })
})

await t.test('an open doubt changes nothing, and is no proof', async (t) => {
  for (const [titles, rows, cure] of [
    ['Numero;Talão', '1;1|2;2|3;1', /--ignore-column '?Talão/],
    ['Numero;Modelo', '1;55|2;65|3;55', /choose one with --model/],
    ['Numero;Status NF-e', '1;Aprovada|2;Rejeitada|3;Aprovada', /--status Aprovada=STATE/],
  ] as const) {
    const name = await sequence('cgc')
    for (const flags of MODES) {
      const { code, stderr } = await withReport(name, titles, rows, flags)
      t.match({ code, stderr: flat(stderr) }, { code: exitCodes.usage, stderr: cure })
    }
    t.strictSame([await stateOf(name, '000002'), await proofsOf(name)], ['gap', []])
  }
})

await t.test(
  'a script answers with options, and the result counts the rows that they leave out',
  async (t) => {
    const name = await sequence('ccc', '0101')
    const report = [
      'Filial;Numero;Talão;Canal',
      '0101 - MATRIZ;1;1;a|;2;1;b|;3;1;a|;301;2;a|0102;1;1;b',
    ] as const
    const flags = [
      '--branch',
      '0101',
      '--series-column',
      'talão',
      '--series',
      '1',
      '--ignore-column',
      'Canal',
    ]
    const { code, stdout } = await withReport(name, ...report, [...flags, '-o', 'json'])
    t.has({ code, ...JSON.parse(stdout) }, { code: 0, leftOut: 2, counters: [{ documents: 3 }] })
    for (const more of MODES)
      t.match(flat((await withReport(name, ...report, [...flags, ...more])).stdout), /Rows left out .*: 2\./)
    for (const wrong of [
      ['--status', 'x=paid'],
      ['--empty-cells', 'below'],
    ])
      t.match(await withReport(name, ...report, wrong), { code: exitCodes.usage, stderr: wrong[1] })
  },
)

await t.test('the command prints the options for the answers that a person has given', async (t) => {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  // The replies: the first column in doubt (1) holds the series (3), of which the sequence numbers the first (1). The
  // other column does not matter (2), and the unknown status is a document (1).
  const typed = ['1', '3', '1', '2', '1']
  const rows = '1;1;Autorizada;a|2;1;Autorizada;b|3;1;Impressa;a|4;2;Autorizada;a'
  const command = reportCommand(await sequence('ccc'), 'Numero;Sér.;Situação;Canal', rows)
  t.equal(await run(command, { ...io, ask: async () => typed.shift()! }), 0)
  const options = flat(io.err()).split('without a question: ')[1]!.replaceAll("'", '').trim()
  t.equal(options, '--series 1 --series-column Sér. --ignore-column Canal --status Impressa=document')
  t.equal((await tranca([...command, ...options.split(' ')], here)).code, 0)
})

await t.test("a script names the issuer of files that may be a carrier's", async (t) => {
  const files = [1, 2, 3].flatMap((number) => [invoice(number), invoice(number + 5, true)])
  const name = await sequence('ccc')
  t.match(await withInvoices(name, files), { code: exitCodes.usage, stderr: /--cnpj/ })
  t.equal((await withInvoices(name, files, ['--cnpj', OWN])).code, 0)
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
