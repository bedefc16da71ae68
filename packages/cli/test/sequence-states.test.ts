// Needs: cluster
// Tests the advice that `tranca sequence reconcile` prints when the invoice files show that a number was voided, or
// that the tax authority has rejected an invoice.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { BIN, startProcess, startTestCluster, tranca } from './kit.ts'

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
const here = { state, addresses: cluster.addresses }
const session = await connect({ addresses: cluster.addresses, namespace: 'production', ttlMs: 120_000 })
t.teardown(async () => {
  await session.close()
  await cluster.close()
})

const ISSUER = '<CNPJ>11222333000181</CNPJ>'
const NUMBERING = '<tpAmb>1</tpAmb><mod>55</mod><serie>1</serie>'
const PROTOCOL = '135260000009999'
const VOIDING = `<retInutNFe><infInut>${NUMBERING}<cStat>102</cStat>${ISSUER}<nNFIni>3</nNFIni><nNFFin>3</nNFFin><nProt>${PROTOCOL}</nProt></infInut></retInutNFe>`

/** Returns the XML of a signed invoice. With `status`, the XML also has the tax authority's answer with that code. */
function invoice(number: number, status?: number): string {
  const key = `352611112223330001815500100000000${number}1000000010`
  const signed = `<NFe><infNFe Id="NFe${key}"><ide>${NUMBERING}<nNF>${number}</nNF></ide><emit>${ISSUER}</emit></infNFe></NFe>`
  const answer = `<protNFe><infProt><tpAmb>1</tpAmb><chNFe>${key}</chNFe><cStat>${status}</cStat></infProt></protNFe>`
  return status === undefined ? signed : `<nfeProc>${signed}${answer}</nfeProc>`
}

async function draw(name: string, op: 'sequence.confirm' | 'sequence.rollback' = 'sequence.confirm') {
  const about = { owner: 'erp', name, scope: { company: '', branch: '0101' } }
  const spec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' } as const
  const { value, id } = await session.request({ op: 'sequence.reserve', ...about, spec })
  await session.request({ op, ...about, value, id: id! })
  return Number(value)
}

/**
 * Draws three numbers, and writes a folder with authorized invoices for the first two and a file with the XML `third`.
 * Returns a function that runs `sequence reconcile` on that folder.
 */
async function prepare(name: string, third: string, end?: 'sequence.rollback') {
  for (const op of [undefined, undefined, end]) await draw(name, op)
  const folder = join(state, name)
  mkdirSync(folder)
  for (const [at, text] of [invoice(1, 100), invoice(2, 100), third].entries())
    writeFileSync(join(folder, `${at}.xml`), text)
  // `sequence reconcile` assumes that XML invoices were exported when its own process started, and subtracts the delay of
  // a request from that time. Numbers that were drawn just before could then seem newer than the files. So the command
  // runs in a process that reports an uptime of 0, which dates the files to the moment of the comparison.
  const noUptime = '--import=data:text/javascript,process.uptime=()=>0'
  const command = [noUptime, BIN, 'sequence', 'reconcile', name, folder, '--grace', '0s']
  return (...more: string[]) => startProcess(process.execPath, [...command, ...more], here).ended
}

async function filings(name: string) {
  const { gaps } = await session.request({ op: 'sequence.gaps', namespace: 'production', name })
  return gaps.map(({ from, filing }) => [Number(from), filing?.state, filing?.protocol])
}

await t.test('the advice for a voided number makes it an accepted gap', async (t) => {
  const compare = await prepare('voided', VOIDING)
  t.match(await compare(), {
    code: exitCodes.refused,
    stdout: /voided, not recorded.*reconcile voided .*--settle/s,
  })
  t.strictSame(await filings('voided'), [])
  t.match(await compare('--settle', '--yes'), { code: 0, stdout: PROTOCOL })
  t.strictSame([await filings('voided'), (await compare()).code], [[[3, 'accepted', PROTOCOL]], 0])
})

await t.test('a free number that was rejected as voided is not issued again', async (t) => {
  const compare = await prepare('taken', invoice(3, 206), 'sequence.rollback')
  t.match(await compare('--repair', '--rows', '2'), { code: 0, stdout: /now recorded as voided/ })
  t.strictSame([await filings('taken'), await draw('taken')], [[[3, 'filed', '']], 4])
})

await t.test('the advice for an invoice that was never authorized makes a gap that stays', async (t) => {
  for (const [name, status, rows, more] of [
    ['rejected', 302, '2', ['--settle', '--yes']],
    ['unanswered', undefined, '3', ['--lang', 'pt-BR']],
  ] as const) {
    const compare = await prepare(name, invoice(3, status))
    const { code, stdout } = await compare(...more)
    t.equal(code, exitCodes.refused)
    const [, advice = ''] = /^ {2}tranca (sequence declare .*)/m.exec(stdout.replaceAll('\\\n', '')) ?? []
    const words = advice.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", ''))
    t.equal((await tranca(words, here)).code, 0)
    t.equal((await compare('--repair', '--rows', rows)).code, 0)
    t.strictSame(await filings(name), [[3, undefined, undefined]])
  }
})
