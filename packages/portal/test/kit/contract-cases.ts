import type { Test } from 'tap'
import type { ImportedContract } from '../../src/api/index.ts'
import { readContracts } from '../../src/pages/desk/contract-file.ts'
import { formOf, readForm } from '../../src/pages/desk/contract-form.ts'
import { importErrorText } from '../../src/pages/desk/import-error.ts'
import { textsOf } from '../../src/texts/index.ts'
import type { Hands } from './service.ts'

const head = 'contract;customer;taxId;validUntil;product;quantity'
const taxId = '12.345.678/0001-95'
const name = 'Alimentos Serra Azul S.A.'
const contract: ImportedContract = {
  contract: '2026-0417',
  customer: { id: 'C-1', name },
  company: { taxId, name: 'Serra Azul' },
  validUntil: '2027-12-31',
  products: [{ id: 10, quantity: 190, overdraft: 5 }, { id: 70 }],
}

/** How contracts come in: by file, by the page, and by an order. */
export async function contractCases(t: Test, hands: Hands): Promise<void> {
  const clerk = await hands.person('lia@vendor.example', { desk: 'clerk' })
  const open = (id = contract.contract) => clerk.ask('contract', { contract: id })
  /** As the page imports a table. @returns the differences, or what the page says about the refusal */
  const importTable = async (lines: readonly string[], preview = false) => {
    const file = readContracts([head, ...lines].join('\n'))
    if ('problem' in file) throw new Error(file.problem)
    return clerk.do('importContracts', { contracts: file.contracts, keepOverdraft: true, preview }).then(
      ({ changes }) => changes.flatMap((one) => one.changes),
      (refusal) => importErrorText(refusal, file, textsOf('en')),
    )
  }

  await t.test('the preview of a new contract shows all of it, and writes nothing', async (t) => {
    const preview = await clerk.do('importContracts', { contracts: [contract], preview: true })
    t.strictSame(preview.changes[0]?.changes, [
      { field: 'customerName', to: name },
      { field: 'company', to: 'Serra Azul' },
      { field: 'taxId', to: taxId },
      { field: 'validUntil', to: '2027-12-31' },
      { field: 'product 10', to: '190 + 5' },
      { field: 'product 70', to: '0' },
    ])
    await t.rejects(open(), { code: 'unknown' })
    await t.rejects(clerk.ask('customer', { customer: 'C-1' }), { code: 'unknown' })
    t.strictSame(await clerk.do('importContracts', { contracts: [contract] }), preview)
  })

  await t.test('a table changes only what it has, and knows a CNPJ without its punctuation', async (t) => {
    const lines = ['2026-0417;C-1;12345678000195;31/12/2027;10;200', '2026-0417;;;;70;']
    t.strictSame(await importTable(lines), [{ field: 'product 10', from: '190 + 5', to: '200 + 5' }])
    const { companies, name: customerName } = await clerk.ask('customer', { customer: 'C-1' })
    t.strictSame([customerName, companies], [name, [{ taxId, name: 'Serra Azul' }]])
  })

  await t.test('a contract is opened and edited, and a name is a difference', async (t) => {
    const details = await open()
    t.strictSame(
      details.licenses.rows.map(({ product, contracted }) => [product, contracted]),
      [
        [10, 200],
        [70, 0],
      ],
    )
    const save = async (form: ReturnType<typeof formOf>) => {
      const read = readForm(form)
      if (!('contract' in read)) throw new Error(JSON.stringify(read))
      return (await clerk.do('importContracts', { contracts: [read.contract] })).changes[0]
    }
    t.equal((await save(formOf(details)))?.kind, 'same')
    t.strictSame((await save({ ...formOf(details), customerName: 'Serra Azul Alimentos' }))?.changes, [
      { field: 'customerName', from: name, to: 'Serra Azul Alimentos' },
    ])
    const after = await open()
    t.strictSame([after.customerName, after.history.length], ['Serra Azul Alimentos', 3])
  })

  await t.test('an order renames nobody and adds no company, and an import keeps its limits', async (t) => {
    await clerk.do('issueOrder', {
      order: {
        format: 1,
        contractId: 'by-order',
        installationId: 'serra-1',
        customer: { id: 'C-1', name: 'serra' },
        utcOffsetMinutes: -180,
        products: [{ id: 10, quantity: 3, limitPerHost: 2 }],
      },
    })
    const { companies, name } = await clerk.ask('customer', { customer: 'C-1' })
    t.strictSame([name, companies], ['Serra Azul Alimentos', [{ taxId, name: 'Serra Azul' }]])
    await importTable([`by-order;C-1;${taxId};2027-12-31;10;4`])
    const { products } = await hands.service.store.db
      .selectFrom('contracts')
      .select('products')
      .where('id', '=', 'by-order')
      .executeTakeFirstOrThrow()
    t.strictSame(products, [{ id: 10, quantity: 4, limitPerHost: 2 }])
  })

  await t.test('the preview names the line and the column of a mistake', async (t) => {
    const first = `A-1;C-1;${taxId};2027-12-31;10;1`
    const cases = [
      ['A-1;;;;999;1', 'Line 3, column product: “999” is not accepted. A product must be in the catalog'],
      ['A-1;;;;10;2', 'Line 3, column product: “10” is not accepted.'],
      ['A-1;;;;20;', 'Line 3, column quantity: the value is missing. A counted product needs'],
      [`A-0;C-1;${taxId};31/02/2027;10;1`, 'Line 3, column validUntil: “2027-02-31” is not accepted.'],
      [`A-2;C-2;${taxId};2027-12-31;10;1`, `Line 3, column taxId: “${taxId}” is not accepted.`],
      ['A-2;C-2;12.345.678/0001-96;2027-12-31;10;1', 'Line 3, column taxId: “12.345.678/0001-96”'],
      ['A-2;C-2;not a cnpj;2027-12-31;10;1', 'Line 3, column taxId: “not a cnpj” is not accepted.'],
      ['2026-0417;C-2;PT501234567;2027-12-31;10;1', 'Line 3, column customer: “C-2” is not accepted.'],
    ] as const
    for (const [line, expected] of cases) {
      t.equal(String(await importTable([first, line], true)).slice(0, expected.length), expected)
    }
    for (const wrong of ['not a cnpj', '12345678000196', '12345678000195']) {
      const customer = { id: 'C-2', name: 'Two', companies: [{ taxId: wrong, name: 'Two' }] }
      await t.rejects(clerk.do('createCustomer', customer), { code: 'invalid', field: 'taxId' }, wrong)
    }
  })
}
