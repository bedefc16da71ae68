import type { ContractDetails, ImportedContract } from '../../api/index.ts'

const needed = ['contract', 'customer', 'taxId', 'validUntil'] as const
export type TextName = (typeof needed)[number] | 'customerName' | 'company' | 'salesman'

/** A contract as it is typed. */
export type ContractForm = Readonly<Record<TextName, string>> & {
  /** The version of the stored contract that the form began with. Absent for a new contract. */
  readonly version?: string
  readonly modality: 'current' | 'legacy'
  /** The typed values of each product, by its id. `isEnabled` means that it is in the contract without counted units. */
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
  const { version } = details
  return {
    contract,
    customer,
    customerName,
    taxId,
    company,
    validUntil,
    salesman,
    modality,
    products,
    version,
  }
}

/** Applies the edits that were typed over `older` to `newer`. Where both have changed a value, `newer` wins. */
export function carryOver(typed: ContractForm, older: ContractForm, newer: ContractForm): ContractForm {
  const pick = <T>(of: (form: ContractForm) => T): T =>
    JSON.stringify(of(older)) === JSON.stringify(of(newer)) ? of(typed) : of(newer)
  const names = Object.keys(newer) as (keyof ContractForm)[]
  const ids = new Set([...typed.products.keys(), ...newer.products.keys()])
  const products = [...ids].flatMap((id) => {
    const item = pick((form) => form.products.get(id))
    return item === undefined ? [] : [[id, item] as const]
  })
  const fields = names.map((name) => [name, pick((form) => form[name])])
  return { ...newer, ...Object.fromEntries(fields), products: new Map(products) }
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
