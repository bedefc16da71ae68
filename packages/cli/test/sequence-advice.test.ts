// Needs: cluster
// Tests that the commands that `tranca sequence reconcile` recommends work when a user pastes them, before and after
// the cluster is restored from a backup. The user answers the prompts about one month's invoice files.
import { copyFileSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { memoryIo, tranca, trancaJson } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

const cluster = await SecureCluster.start(t, 1)
const { state } = cluster.surroundings
const credentials = await cluster.credentials('erp', 'client')
const ISSUER = '11222333000181'
const DECEMBER = Array.from({ length: 20 }, (_, at) => 21 + at)

async function draw(count: number): Promise<void> {
  const session = await connect({ addresses: cluster.addresses, ...credentials, namespace: 'production' })
  const about = { owner: 'erp', name: 'nf', scope: { company: '01', branch: '0101' } }
  const spec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' } as const
  for (let done = 0; done < count; done += 1) {
    const { value, id } = await session.request({ op: 'sequence.reserve', ...about, spec })
    await session.request({ op: 'sequence.confirm', ...about, value, id: id! })
  }
  await session.close()
}

function invoice(number: number, series: number): string {
  const key = `352612${ISSUER}5500${series}0000000${number}1000000010`
  const ide = `<tpAmb>1</tpAmb><mod>55</mod><serie>${series}</serie><nNF>${number}</nNF>`
  const signed = `<NFe><infNFe Id="NFe${key}"><ide>${ide}</ide><emit><CNPJ>${ISSUER}</CNPJ></emit></infNFe></NFe>`
  const answer = `<tpAmb>1</tpAmb><chNFe>${key}</chNFe><cStat>${number === 28 ? 225 : 100}</cStat>`
  return `<nfeProc>${signed}<protNFe><infProt>${answer}</infProt></protNFe></nfeProc>`
}

function folderWith(name: string, series: readonly number[]): string {
  const folder = join(state, name)
  mkdirSync(folder)
  for (const one of series)
    for (const number of DECEMBER) writeFileSync(join(folder, `${one}-${number}.xml`), invoice(number, one))
  return folder
}

const invoices = folderWith('dez', [1])
const report = join(state, 'rel-dez.csv')
const rows = DECEMBER.map((number) => `${number};${number === 28 ? 'Rejeitada' : 'Autorizada'}\n`)
writeFileSync(report, `Numero;Situação\n${rows.join('')}`)
// `sequence reconcile` takes a file's modification time as the time of its export. A time in the future counts as now.
utimesSync(report, new Date('2100-01-01'), new Date('2100-01-01'))
const COMPARE = ['sequence', 'reconcile', 'nf', report, '--grace', '0s']

const flat = (text: string) => text.replaceAll('\\\n', '').replace(/\s+/g, ' ')

/**
 * Runs the command as at a terminal. Each prompt gets the first unused answer whose pattern matches the output since
 * the last prompt, or else Enter.
 */
async function atTerminal(args: readonly string[], answers: [RegExp, string][] = []) {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  const prompts: string[] = []
  let shown = 0
  const ask = async (prompt: string) => {
    const question = flat(io.err().slice(shown) + prompt)
    shown = io.err().length
    prompts.push(prompt)
    const at = answers.findIndex(([pattern]) => pattern.test(question))
    return at < 0 ? '' : answers.splice(at, 1)[0]![1]
  }
  const code = await run([...args, ...cluster.adminOptions], { ...io, ask })
  const text = io.err() + io.out()
  const commands = [...text.replaceAll('\\\n', '').matchAll(/^ {2}tranca (.*)/gm)].map(([, line]) =>
    line!.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", '')),
  )
  return { code, text: flat(text), commands, prompts }
}

const paste = (words: readonly string[]) => tranca([...words, ...cluster.adminOptions], cluster.surroundings)

await draw(20)
const backup = join(state, 'november.backup')
await trancaJson(['backup', '--out', backup, ...cluster.adminOptions], cluster.surroundings)
await draw(40)

await t.test('a copy of a report gets a warning', async (t) => {
  const copy = join(state, 'rel-dez (1).csv')
  copyFileSync(report, copy)
  const { text } = await atTerminal([...COMPARE, copy, '--range', 'listed'])
  t.match(text, /\(1\)\.csv has the same content as \S+rel-dez\.csv/)
})

await t.test('a file that is given twice is read once', async (t) => {
  const { text } = await atTerminal([...COMPARE, `${state}/./rel-dez.csv`, '--range', 'listed'])
  t.match(text, /was given twice.*Differences: 1\./)
})

await t.test('the printed commands have the chosen range, and end the alarm', async (t) => {
  const { commands } = await atTerminal(COMPARE, [[/only this range/, 'yes']])
  const [declare, compare] = commands
  t.match(compare!.join(' '), '--range listed')
  t.equal((await paste(declare!)).code, 0)
  t.equal((await paste(compare!)).code, 0)
})

await t.test('the printed commands have the chosen issuer, model and series', async (t) => {
  const folder = folderWith('two', [1, 2])
  // Add an invoice with the number 61, which the cluster has never issued. `sequence reconcile` then finds a
  // difference, and prints a command that corrects it.
  writeFileSync(join(folder, '2-61.xml'), invoice(61, 2))
  const args = ['sequence', 'reconcile', 'nf', folder, '--range', 'listed']
  const { commands } = await atTerminal(args, [[/Which CNPJ/, '1']])
  t.match(commands.at(-1)!.join(' '), `--series 2 --cnpj ${ISSUER} --model 55`)
})

await t.test('a restore of the backup of November holds the counter', async (t) => {
  await cluster.kill(1)
  const { index } = await trancaJson<{ index: number }>(['backup', 'show', backup], cluster.surroundings)
  const restored = await trancaJson(
    ['restore', '--from', backup, '--config', cluster.configOf(1), '--index', String(index)],
    cluster.surroundings,
  )
  t.match(restored, { held: 1 })
  cluster.startMember(1)
  await cluster.whenServing()
})

await t.test('the only counter takes a yes, and the printed command has every answer', async (t) => {
  const { code, text, commands, prompts } = await atTerminal(
    ['sequence', 'reconcile', invoices, '--settle'],
    [
      [/yes if this is right/, ''],
      [/yes if this is right/, 'yes'],
      [/only this range/, 'no'],
    ],
  )
  t.equal(code, exitCodes.usage)
  t.notMatch(prompts.join(), '1-1')
  t.match(text, /Later documents may exist.*Is this the last one/)
  t.match(commands[0]!.join(' '), `--answer invoices:${ISSUER}/55/1=nf/01/0101 --answer range=no`)
  const { stdout } = await paste(commands[0]!.map((word) => word.replace('ANSWER', 'yes')))
  t.strictSame(stdout.match(/^\[\w+\]/gm), ['[absent]'], 'only the next question is left')
})

await t.test('the question about the range names all numbers up to the entered last one', async (t) => {
  const { stdout } = await paste([...COMPARE, '--settle', '--answer', 'last:production/nf/01/0101=60'])
  t.match(flat(stdout), 'later numbers that the list lacks: 000000041..000000060 (20)')
})

await t.test('a report is asked about its range, and its differences stay as planned', async (t) => {
  const { text } = await atTerminal(
    [...COMPARE, '--settle'],
    [/Is this the last one/, /made just now/, /looked these numbers up/, /Apply this plan/].map((one) => [
      one,
      'yes',
    ]),
  )
  t.match(text, /only this range.*\(differences: 0\).*Steps applied/)
  t.notMatch(text, /differences: [1-9]/)
})
