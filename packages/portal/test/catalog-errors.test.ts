import type { FieldError } from '@tranca/license-key/shape'
import t from 'tap'
import { readCatalog } from '../src/contracts/catalog.ts'
import { textsOf } from '../src/texts/index.ts'

const product = { id: 10, name: 'Full user', nature: 'concurrent' }
const feature = { id: 'billing', name: 'Billing', products: [10] }
const catalogWith = (fields: object) =>
  JSON.stringify({ format: 1, name: 'ERP', products: [product], features: [feature], ...fields })
const productWith = (fields: object) => catalogWith({ products: [{ ...product, ...fields }] })

function shownFor(text: string): string {
  try {
    return `accepted: ${readCatalog(text).name}`
  } catch (error) {
    return textsOf('pt-BR').contracts.otherExpected((error as FieldError).expected)
  }
}

t.test('the Portuguese page says in Portuguese what a wrong catalog should have', async (t) => {
  for (const [text, expected] of [
    ['no JSON', /um JSON válido\.$/],
    ['{\n"format": 1,\n}', /linha 3, coluna 1\.$/],
    ['[]', /um objeto\.$/],
    [catalogWith({ nome: 'ERP' }), /um destes campos: format, name/],
    [catalogWith({ name: '' }), /um texto de 1 a \d+ bytes, sem caracteres de controle\.$/],
    [catalogWith({ caseSensitiveUsers: 1 }), /true ou false/],
    [catalogWith({ products: [] }), /uma lista de 1 a/],
    [catalogWith({ products: [product, product] }), /diferente do que está em products\[0\]/],
    [catalogWith({ features: [{ ...feature, id: 'a b' }] }), /letras, dígitos/],
    [catalogWith({ features: [{ ...feature, products: [11] }] }), /um produto deste catálogo/],
    [catalogWith({ modules: [{ id: 1, name: 'A', group: 'B', feature: 'c' }] }), /uma função/],
    [productWith({ id: 0 }), /um número inteiro de 1 a/],
    [productWith({ nature: 'other' }), /: "\w+"( ou "\w+"){2,}\.$/],
    [productWith({ nature: 'onDemand' }), /o nome da métrica/],
    [productWith({ metric: 'pages' }), /natureza concurrent/],
  ] as const)
    t.match(shownFor(text), expected)
})
