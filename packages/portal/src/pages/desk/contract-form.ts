import type { ContractDetails, ImportedContract } from '../../api/index.ts'

const needed = ['contract', 'customer', 'taxId', 'validUntil'] as const
export type TextName = (typeof needed)[number] | 'customerName' | 'company' | 'salesman'

/** A contract as it is typed. */
export type ContractForm = Readonly<Record<TextName, string>> & {
  readonly modality: 'current' | 'legacy'
  /** By id. `isEnabled`: the product is in the contract without counted units. */
  readonly products: ReadonlyMap<
    number,
    { readonly quantity: string; readonly overdraft: string; readonly isEnabled: boolean }
  >
}

export const emptyForm: ContractForm = {
  contract: '',
  customer: '',
  customerName: '',
  taxId: '',
  company: '',
  validUntil: '',
  salesman: '',
  modality: 'current',
  products: new Map(),
}

export function formOf(details: ContractDetails): ContractForm {
  const { contract, customer, customerName, taxId, company, validUntil, salesman, modality } = details
  const typed = (units = 0) => (units === 0 ? '' : String(units))
  const products = new Map(
    details.products.map(({ id, quantity, overdraft }) => [
      id,
      { quantity: typed(quantity), overdraft: typed(overdraft), isEnabled: !quantity },
    ]),
  )
  return { contract, customer, customerName, taxId, company, validUntil, salesman, modality, products }
}

export type ReadForm =
  | { readonly contract: ImportedContract }
  | { readonly missing: readonly TextName[] }
  | { readonly problem: 'number' | 'noProduct' }

/** The contract of a form. The server checks the rest. */
export function readForm(form: ContractForm): ReadForm {
  const text = (name: TextName) => form[name].trim().normalize('NFC')
  const missing = needed.filter((name) => text(name) === '')
  if (missing.length > 0) return { missing }
  const items = [...form.products]
  const numbers = items.flatMap(([, { quantity, overdraft }]) => [quantity, overdraft])
  if (!numbers.every((number) => /^\d*$/.test(number.trim()))) return { problem: 'number' }
  const products = items.flatMap(([id, item]) => {
    const [quantity, overdraft] = [Number(item.quantity), Number(item.overdraft)]
    if (quantity + overdraft === 0 && !item.isEnabled) return []
    return [{ id, ...(quantity > 0 && { quantity }), ...(overdraft > 0 && { overdraft }) }]
  })
  if (products.length === 0) return { problem: 'noProduct' }
  const named = (name: TextName) => text(name) !== '' && { name: text(name) }
  return {
    contract: {
      contract: text('contract'),
      customer: { id: text('customer'), ...named('customerName') },
      company: { taxId: text('taxId'), ...named('company') },
      validUntil: text('validUntil'),
      modality: form.modality,
      ...(text('salesman') !== '' && { salesman: text('salesman') }),
      products,
    },
  }
}
