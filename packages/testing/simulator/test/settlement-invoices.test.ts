// Tests settlement, the procedure that brings the counters of a cluster that was restored from a backup back in line
// with the invoices that were really issued. In seeded random scenarios, a company has two invoice series, whose
// invoices are authorized, rejected, never sent or voided. The settlement reads them from files in the real formats,
// and its result is compared with what the tax authority has.
import { deepStrictEqual, equal, ok } from 'node:assert/strict'
import { Readable } from 'node:stream'
import { reconcile } from '@tranca/client'
import { applySettlement, gatherFacts, planSettlement, readDocuments } from '@tranca/settlement'
import { Random } from '@tranca/tool'
import { DocumentList } from '@tranca/tool/internal'
import { testSeed } from '@tranca/tool/random'
import { SentenceError } from '@tranca/tool/sentences'
import t from 'tap'
import { Company, SURE } from './settlement-kit.ts'

const FIRST_SEED = testSeed()
const SEEDS = Number(process.env.TRANCA_SEEDS ?? 40)
const MOMENTS = 4
const ISSUER = '11222333000181'
const SCOPE = { company: '01', branch: '', period: '' }
const SERIES = [
  { name: 'nf1', series: 1, draw: { database: 7 } },
  { name: 'nf2', series: 2, draw: {} },
] as const
/** The Portuguese word for each outcome of an invoice, as it appears in the status column of an ERP's report. */
const WORDS = {
  authorized: 'Autorizada',
  canceled: 'Cancelada',
  rejected: 'Rejeitada',
  unsent: 'Não transmitida',
  voided: 'Inutilizada',
} as const

type Series = (typeof SERIES)[number]
type Format = 'xml' | 'report'

interface Invoice {
  readonly series: number
  readonly number: number
  readonly fate: keyof typeof WORDS
}

const padded = (value: number, width: number) => String(value).padStart(width, '0')
const protocolOf = ({ series, number }: Invoice) => `135${series}${padded(number, 11)}`
const isDocument = ({ fate }: Invoice) => fate === 'authorized' || fate === 'canceled'

function xmlOf(invoice: Invoice): string {
  const { series, number, fate } = invoice
  const numbering = `<tpAmb>1</tpAmb><mod>55</mod><serie>${series}</serie>`
  const protocol = fate === 'rejected' ? '' : `<nProt>${protocolOf(invoice)}</nProt>`
  if (fate === 'voided') {
    const range = `<CNPJ>${ISSUER}</CNPJ><nNFIni>${number}</nNFIni><nNFFin>${number}</nNFFin>`
    return `<retInutNFe><infInut>${numbering}<cStat>102</cStat>${range}${protocol}</infInut></retInutNFe>`
  }
  const key = `352611${ISSUER}55${padded(series, 3)}${padded(number, 9)}1000000010`
  const parties = `<emit><CNPJ>${ISSUER}</CNPJ></emit><dest><CNPJ>${padded(number, 8)}000100</CNPJ></dest>`
  const signed = `<NFe><infNFe Id="NFe${key}"><ide>${numbering}<nNF>${number}</nNF></ide>${parties}</infNFe></NFe>`
  if (fate === 'unsent') return signed
  const status = `<cStat>${{ authorized: 100, canceled: 101, rejected: 302 }[fate]}</cStat>`
  const answer = `<protNFe><infProt><tpAmb>1</tpAmb><chNFe>${key}</chNFe>${protocol}${status}</infProt></protNFe>`
  return `<nfeProc>${signed}${answer}</nfeProc>`
}

/**
 * Returns the invoices of all series as one document list, in the given file format. `series` is the series that the
 * user has chosen, or undefined if the user has named none.
 */
function listOf(invoices: readonly Invoice[], format: Format, series: string | undefined): DocumentList {
  const rows = invoices.map((one) => `${one.number};${one.series};${WORDS[one.fate]}\n`)
  const texts = format === 'xml' ? invoices.map(xmlOf) : [`Numero;Serie Docto.;Situação\n${rows.join('')}`]
  const inputs = texts.map((text, at) => ({
    label: `file ${at}`,
    chunks: Readable.from([Buffer.from(text)]),
    isPipe: false,
  }))
  return new DocumentList(inputs, { series, cnpj: format === 'xml' ? ISSUER : undefined })
}

class Office {
  readonly erp = new Company()
  readonly invoices: Invoice[] = []
  readonly #format: Format

  constructor(format: Format) {
    this.#format = format
  }

  issue({ name, series, draw }: Series, fate: Invoice['fate']): void {
    const drawn = this.erp.reserve(name, draw)
    const number = Number(drawn.value)
    const earlier = this.invoices.find((one) => one.series === series && one.number === number)
    ok(earlier === undefined, `${name} issues ${number} again, which is ${earlier?.fate}`)
    drawn.store()
    drawn.end('sequence.confirm')
    this.invoices.push({ series, number, fate })
  }

  lastOf(series: number): number {
    return Math.max(...this.invoices.filter((one) => one.series === series).map(({ number }) => number))
  }

  /**
   * Corrects the counter of one invoice series after a restore, as the command-line option `--settle` does, and answers
   * the procedure's questions truthfully. Returns the problems that remain for a person to resolve.
   */
  async settle({ name, series }: Series, isSeriesNamed = true) {
    const { clerk } = this.erp
    this.erp.pass(120_000)
    const chosen = isSeriesNamed ? String(series) : undefined
    const list = listOf(this.invoices, this.#format, chosen)
    const documents = await readDocuments(clerk, list, { name, series: chosen })
    const facts = await gatherFacts(clerk, { documents })
    const answers = { ...SURE, latest: 'yes', absent: 'yes', ours: 'yes' }
    const shown = { facts, answers, plan: planSettlement(facts, answers) }
    return (await applySettlement(clerk, shown, { owner: 'clerk' })).after.open
  }

  compare({ name, series }: Series, repair: boolean) {
    const list = listOf(this.invoices, this.#format, String(series))
    async function* rows() {
      for await (const some of list.read()) yield* some
    }
    return reconcile(this.erp.clerk, name, rows, { series: String(series), repair, graceMs: 0 })
  }

  /**
   * Checks what the cluster has recorded about each number of the series, from 1 to the last one issued. The number of
   * a valid invoice must be recorded as used. A voided number must be a gap that was reported to the tax authority, and
   * any other number a gap that is not yet reported.
   */
  judge({ name, series }: Series): void {
    const about = { namespace: 'erp', name, scope: SCOPE }
    const { gaps } = this.erp.send({ op: 'sequence.gaps', ...about })
    const { last } = this.erp.send({ op: 'sequence.get', ...about })
    for (let number = 1; number <= Number(last); number += 1) {
      const invoice = this.invoices.find((one) => one.series === series && one.number === number)
      const gap = gaps.find(({ from, to }) => Number(from) <= number && number <= Number(to))
      const { state = 'open', protocol = '' } = gap?.filing ?? {}
      const found = gap === undefined || state === 'used' ? 'used' : `${state} ${protocol}`.trim()
      let wanted = invoice !== undefined && isDocument(invoice) ? 'used' : 'open'
      if (invoice?.fate === 'voided')
        wanted = this.#format === 'xml' ? `accepted ${protocolOf(invoice)}` : 'filed'
      equal(found, wanted, `${name} ${number} is ${invoice?.fate ?? 'unused'}, and recorded as ${found}`)
    }
  }
}

async function play(random: Random): Promise<void> {
  const format = random.pick(['xml', 'report'] as const)
  const office = new Office(format)
  const { erp, invoices } = office
  const fates = Object.keys(WORDS) as Invoice['fate'][]
  for (const one of SERIES) office.issue(one, 'authorized')
  const restores: (() => void)[] = []
  for (let moment = 0; moment < MOMENTS; moment += 1) {
    // Reserve an invoice number, and end the reservation so that the backup records the number either as free again or
    // as in doubt (unknown whether an invoice has it). After the backup, an invoice gets that number.
    const open = erp.reserve(SERIES[1].name)
    if (random.chance(0.5)) open.end('sequence.rollback')
    else open.end('sequence.depart', { document: 'transactionLost' })
    restores.push(erp.backUpCluster())
    open.end('sequence.rollback', { evidence: 'the transaction was lost' })
    office.issue(SERIES[1], random.pick(fates))
    for (let left = random.integer(1, 6); left > 0; left -= 1)
      office.issue(random.pick(SERIES), random.pick(fates))
    if (random.chance(0.3)) await office.compare(random.pick(SERIES), true)
  }
  // Sometimes the company has the tax authority void a number that the counter has not yet issued.
  for (const { series } of SERIES.filter(() => random.chance(0.5)))
    invoices.push({ series, number: office.lastOf(series) + random.integer(1, 2), fate: 'voided' })
  random.pick(restores)()
  if (random.chance(0.3)) erp.reportCommitted()
  if (random.chance(0.7)) erp.checkTables()

  // Sometimes the user first corrects the restored counter without invoice files, by typing in the last number used.
  if (random.chance(0.3)) await erp.settle(undefined, { 'last:erp/nf1/01': String(office.lastOf(1)) })
  // In the format `report`, the ERP's list of invoices mixes two invoice series. Correcting a counter from that list
  // without naming a series must either fail with an error message, or do no harm that the checks below would find.
  if (format === 'report')
    await office.settle(SERIES[0], false).catch((error: Error) => ok(error instanceof SentenceError, error))
  for (const one of SERIES) {
    if (random.chance(0.3)) await office.compare(one, true)
    erp.changesLeft = random.integer(0, 12)
    await office.settle(one).catch((error: Error) => equal(error.message, 'interrupted'))
    erp.changesLeft = Number.POSITIVE_INFINITY
    // `settle` corrects a counter after a restore, and returns the numbers of invoices that the tax authority rejected
    // or never answered as unresolved. Declare those numbers as lost, as a user is advised to do, which records them as
    // gaps in the numbering.
    for (const { code, name, from, to } of await office.settle(one)) {
      const declaration = { owner: 'clerk', name, scope: SCOPE, from, to, reason: 'it was never authorized' }
      if (code === 'rejected' || code === 'unanswered')
        erp.send({ op: 'sequence.declareLost', ...declaration })
    }
  }
  for (const one of SERIES) {
    for (let left = 3; left > 0; left -= 1) office.issue(one, 'authorized')
    const { differences } = await office.compare(one, true)
    office.judge(one)
    deepStrictEqual(differences, [])
  }
}

t.test('no number that the authority has comes again, and every other one ends as a gap', async (t) => {
  const failures: string[] = []
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1)
    await play(new Random(seed)).catch((error: Error) =>
      failures.push(`TRANCA_SEED=${seed}: ${error.message}`),
    )
  t.strictSame(failures.slice(0, 5), [], `${failures.length} of ${SEEDS} seeds fail`)
})
