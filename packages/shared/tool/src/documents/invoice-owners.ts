import type { InvoiceSeries, StatedNumber } from './invoice-series.ts'
import type { InvoiceRecord } from './invoice-xml.ts'

/** An invoice series with its invoice numbers in ascending order. */
interface Numbered {
  readonly files: InvoiceSeries
  readonly numbers: readonly StatedNumber[]
  /** How many of `numbers` belong to an invoice. Numbers that the tax authority has voided or rejected do not count. */
  readonly invoices: number
}

/** All branches of a company share the first eight characters of the CNPJ. */
export const companyOf = (cnpj: string): string => cnpj.slice(0, 8)

/**
 * Finds out which company a set of invoice files belongs to. A company's folder may also hold the invoices of other
 * companies.
 */
export class InvoiceOwners {
  /** The companies that appear on every invoice read so far, as a party or as the carrier. */
  #named: readonly string[] | undefined
  /**
   * The companies that are a party, such as the issuer or the recipient, to every invoice read so far. A company that
   * only transports the goods is not a party.
   */
  #trading: readonly string[] | undefined

  add({ parties = [], carrier }: InvoiceRecord): void {
    this.#named = common(this.#named, carrier === undefined ? parties : [...parties, carrier])
    this.#trading = common(this.#trading, parties)
  }

  /** Returns the companies that the files may belong to, or none if the files do not tell. */
  candidates(all: readonly Numbered[]): string[] {
    const issuers = (some: readonly Numbered[]) => new Set(some.map(({ files }) => companyOf(files.issuer)))
    // Without any invoice, assume that the files belong to the company whose numbers they void (declare as never to be
    // used), because only the issuer has such files.
    const named = this.#named ?? [...issuers(all.filter(({ files }) => files.hasVoidings))]
    const issuing = issuers(all)
    // A transport company may be named as the carrier on all invoices of its customer. So the files are assumed to be
    // that transport company's own only if it has also issued some of the documents.
    const owners = named.filter((company) => this.#trading?.includes(company) || issuing.has(company))
    if (owners.length !== 1) return []
    return [...new Set([...owners, ...likelyCarriers(all)])]
  }
}

/**
 * Returns the transport companies (carriers) to which a folder of invoice files may belong, judged by the freight
 * documents (CT-e) that they issued. A carrier's own folder has mostly consecutive CT-e numbers, and its other invoices
 * are for the goods that it transported. A customer's folder has scattered CT-e numbers, or a CT-e for only a few of
 * its invoices.
 */
function likelyCarriers(all: readonly Numbered[]): string[] {
  const total = all.reduce((sum, { invoices }) => sum + invoices, 0)
  const carriers = new Map<string, { cargo: number; others: number }>()
  for (const { files, numbers, invoices } of all) {
    const isConsecutive = numbers.length * 2 > numbers.at(-1)!.number - numbers[0]!.number
    if (files.cargo === 0 || !isConsecutive) continue
    const { cargo, others } = carriers.get(companyOf(files.issuer)) ?? { cargo: 0, others: total }
    carriers.set(companyOf(files.issuer), { cargo: cargo + files.cargo, others: others - invoices })
  }
  return [...carriers].filter(([, { cargo, others }]) => cargo * 2 >= others).map(([company]) => company)
}

function common(known: readonly string[] | undefined, parties: readonly string[]): string[] {
  const companies = new Set(parties.map(companyOf))
  return (known ?? [...companies]).filter((company) => companies.has(company))
}
