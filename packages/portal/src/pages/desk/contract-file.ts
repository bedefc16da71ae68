import { readTable, TableError, type TableRow } from '@tranca/tool/read-table'
import type { ContractItem, ImportedContract } from '../../api/index.ts'

/** Columns of the table that an ERP exports: one line for each product of a contract. */
const titles = {
  contract: ['contract', 'contrato'],
  customer: ['customer', 'cliente', 'codigo do cliente'],
  customerName: ['customername', 'nome do cliente', 'razao social'],
  taxId: ['taxid', 'cnpj', 'cpf/cnpj'],
  company: ['company', 'empresa'],
  validUntil: ['validuntil', 'valido ate', 'validade', 'vencimento'],
  salesman: ['salesman', 'vendedor'],
  modality: ['modality', 'modalidade'],
  product: ['product', 'produto'],
  quantity: ['quantity', 'quantidade'],
  overdraft: ['overdraft', 'excedente'],
} as const
type Column = keyof typeof titles
type Cells = TableRow<Column>['cells']
/** The columns on which all lines of a contract must agree. After its first line, they may be empty. */
const shared = ['customer', 'taxId', 'validUntil'] as const
const needed: readonly Column[] = ['contract', 'customer', 'taxId', 'validUntil', 'product']

export type ReadContracts =
  | {
      readonly contracts: readonly ImportedContract[]
      /** For a table file, the line number of each product of each contract. */
      readonly lines?: readonly (readonly number[])[]
    }
  | {
      readonly line: number
      readonly problem: 'json' | 'table' | 'column' | 'number' | 'empty' | 'differs' | 'incomplete' | 'cells'
      readonly value: string
    }

/** Contracts from JSON, or from a table. The server checks the rest. */
export function readContracts(text: string): ReadContracts {
  const plain = text.replace(/^\uFEFF/, '').trimStart()
  if (plain === '') return { line: 1, problem: 'empty', value: '' }
  if (/^[[{]/.test(plain)) return fromJson(plain)
  try {
    return fromTable(readTable(text, titles, needed))
  } catch (error) {
    if (!(error instanceof TableError)) throw error
    const { problem, line, value } = error
    if (problem === 'cells') return { line, problem, value }
    return { line, problem: problem === 'quote' ? 'table' : 'column', value }
  }
}

function fromTable(rows: readonly TableRow<Column>[]): ReadContracts {
  const found = new Map<string, { first: Cells; products: ContractItem[]; lines: number[] }>()
  for (const { line, cells } of rows) {
    const { contract, product, quantity, overdraft } = cells
    // A row of totals has a word in place of the contract, or nothing, and no customer.
    const absent = found.has(contract)
      ? undefined
      : ['contract' as const, ...shared].find((name) => cells[name] === '')
    if (absent !== undefined) return { line, problem: 'incomplete', value: absent }
    const wrong = [product, quantity, overdraft].find((value) => !/^\d{0,10}$/.test(value))
    if (wrong !== undefined || product === '') return { line, problem: 'number', value: wrong ?? '' }
    const known = found.get(contract) ?? { first: cells, products: [], lines: [] }
    found.set(contract, known)
    const other = shared.find((name) => cells[name] !== '' && dayOf(cells[name]) !== dayOf(known.first[name]))
    if (other !== undefined) return { line, problem: 'differs', value: other }
    known.lines.push(line)
    known.products.push({
      id: Number(product),
      ...(quantity !== '' && { quantity: Number(quantity) }),
      ...(overdraft !== '' && { overdraft: Number(overdraft) }),
    })
  }
  if (found.size === 0) return { line: 2, problem: 'empty', value: '' }
  const all = [...found.values()]
  return {
    contracts: all.map(({ first, products }) => contractOf(first, products)),
    lines: all.map(({ lines }) => lines),
  }
}

/** Makes a contract of a table's cells. An absent column or an empty cell keeps the stored value. */
function contractOf(cells: Cells, products: readonly ContractItem[]): ImportedContract {
  const { contract, customer, customerName, taxId, company, validUntil, salesman, modality } = cells
  return {
    contract,
    customer: { id: customer, ...(customerName !== '' && { name: customerName }) },
    company: { taxId, ...(company !== '' && { name: company }) },
    validUntil: dayOf(validUntil),
    ...(salesman !== '' && { salesman }),
    ...(modality !== '' && { modality: modality as 'current' | 'legacy' }),
    products,
  }
}

const columns: ReadonlyMap<string, Column> = new Map([
  ['customer.id', 'customer'],
  ['customer.name', 'customerName'],
  ['company.taxId', 'taxId'],
  ['company.name', 'company'],
  ['id', 'product'],
])

/** Finds the contract, product and column of a refused field such as `contracts[2].products[0].id`. */
export function columnOf(
  field: string,
): { readonly contract: number; readonly product?: number; readonly column: string } | undefined {
  const [, contract, product, rest] = /^contracts\[(\d+)\]\.(?:products\[(\d+)\]\.)?(.+)$/.exec(field) ?? []
  if (rest === undefined) return undefined
  return {
    contract: Number(contract),
    ...(product !== undefined && { product: Number(product) }),
    column: columns.get(rest) ?? rest,
  }
}

/** Converts a day as Brazilian spreadsheets write it, 31/03/2027, to 2027-03-31. */
const dayOf = (text: string): string => text.replace(/^(\d{2})\/(\d{2})\/(\d{4})$/, '$3-$2-$1')

function fromJson(text: string): ReadContracts {
  try {
    const value = JSON.parse(text) as unknown
    return { contracts: (Array.isArray(value) ? value : [value]) as readonly ImportedContract[] }
  } catch (error) {
    return { line: 1, problem: 'json', value: (error as Error).message }
  }
}
