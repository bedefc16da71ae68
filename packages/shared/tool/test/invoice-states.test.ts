import { Readable } from 'node:stream'
import t from 'tap'
import { DocumentList, type DocumentListOptions } from '../src/document-list.ts'
import { cancellation, invoice, OWN, SUPPLIER, voiding } from './document-samples.ts'

const CARRIER = '99888777000166'
const protocol = '135260000009999'
const unsent = { status: 0 }

/**
 * Reads the given invoice files. Each of the returned `rows` has an invoice number, its state at the tax authority, and
 * the authority's protocol (receipt) number.
 */
async function read(files: readonly string[], options?: DocumentListOptions) {
  const inputs = files.map((file, at) => ({
    label: `file${at}`,
    chunks: Readable.from([Buffer.from(file)]),
    isPipe: false,
  }))
  const list = new DocumentList(inputs, options)
  const rows: string[] = []
  for await (const some of list.read())
    for (const row of some) rows.push([row.number, row.taxState, row.taxProtocol].filter(Boolean).join(' '))
  return { rows, list, notes: list.notes.join('\n') }
}

const rowsOf = async (files: readonly string[], options?: DocumentListOptions) =>
  (await read(files, options)).rows.join(', ')

/**
 * Reads the given invoice files, and returns each number with its state, such as `2 rejected`. An authorized invoice
 * number 1 is added to the input, and is left out of the result.
 */
const beside = async (files: readonly string[], nowMs?: number) =>
  (await read([invoice(1), ...files], { cnpj: OWN, ...(nowMs && { nowMs }) })).rows.slice(1).join(', ')

await t.test('the status code of an answer gives the state', async (t) => {
  const codes = {
    document: [100, 120, 150, 101, 151, 155, 135, 204, 205, 218, 539],
    voided: [206],
    rejected: [110, 301, 302, 303, 225, 256, 563, 781, 1115],
    unanswered: [0, 102, 103, 104, 105, 106, 108, 109, 124, 128, 136],
  }
  for (const [state, statuses] of Object.entries(codes))
    for (const status of statuses) t.equal(await beside([invoice(2, { status })]), `2 ${state}`, `${status}`)
  for (const status of [110, 301, 302, 303])
    t.equal(await beside([invoice(2, { status, protocol })]), '2 document', `${status} with a protocol`)
  t.equal(await beside([invoice(2, { status: 302, protocol: '000000000000000' })]), '2 rejected')
  t.equal(await rowsOf([invoice(2, { model: 57, status: 306, protocol })], { cnpj: OWN }), '2 document')
  t.equal(await beside([cancellation(2, { status: 134 })]), '2 document')
  t.equal(await beside([cancellation(2, { status: 136 })]), '2 unanswered')
})

await t.test('only an accepted voiding of production gives its range', async (t) => {
  const range = `2 voided ${protocol}, 3 voided ${protocol}`
  t.equal(await beside([voiding(2, 3, { protocol })]), range)
  t.equal(await beside([voiding(2, 3, { protocol, status: 563 })]), range)
  t.equal(await beside([voiding(2, 3, { protocol }).replace(/<inutNFe>.*<\/inutNFe>/, '')]), range)
  t.equal(await beside([voiding(2, 2, { status: 256 })]), '2 voided')
  for (const sample of [unsent, { status: 241 }, { status: 256 }, { environment: 2 }])
    t.equal(await beside([voiding(2, 3, sample)]), '', JSON.stringify(sample))
  t.equal(await rowsOf([voiding(2, 3, { protocol, model: 57 })]), range, 'a series of voidings')
  await t.rejects(read([voiding(3, 2)]), /nNFFin is '2'/)
  await t.rejects(read([voiding(1, 999_999_999)]), /more than 500000 voided numbers/)
  t.equal(await beside([voiding(1, 999_999_999, { environment: 2 })]), '')
})

await t.test('the best state of a number wins, in any order of the files', async (t) => {
  const cases: [string[], string][] = [
    [[invoice(2, { status: 302 }), invoice(2, { code: 2 })], '2 document'],
    [[invoice(2, unsent), invoice(2, { status: 225 })], '2 rejected'],
    [[invoice(2, { status: 225 }), invoice(2, { ...unsent, code: 2 })], '2 unanswered'],
    [[invoice(2, { status: 225 }), voiding(2, 2, { protocol })], `2 voided ${protocol}`],
    [[invoice(2, { status: 206 }), voiding(2, 2, { protocol })], `2 voided ${protocol}`],
    [[voiding(2, 2, { status: 256 }), voiding(2, 2, { protocol })], `2 voided ${protocol}`],
  ]
  for (const [files, row] of cases)
    t.strictSame([await beside(files), await beside(files.toReversed())], [row, row])
})

await t.test('the notes and counts tell what was read', async (t) => {
  const { rows, list, notes } = await read([invoice(1), invoice(2), voiding(2, 3), voiding(4, 5, unsent)])
  t.strictSame(rows, ['1 document', '2 document', '3 voided'])
  t.match(notes, /3 numbers, from 1 to 3.*: 1 voided\..*also have a document: 2\..*1, such as file3/s)
  t.match(list.groups[0]!.label, 'nº 3')
  t.equal(list.rows, 2, 'the count of rows is that of the invoices')
})

await t.test('an invoice of contingency is offline until it is due', async (t) => {
  const friday = '2026-11-06T23:30:00-04:00'
  const epec = { issuing: 4, issuedAt: friday, event: 110140 }
  const cases: [string, string][] = [
    [invoice(2, { ...unsent, issuing: 9, issuedAt: friday }), '2026-11-11T00:00:00-04:00'],
    [invoice(2, { ...unsent, issuing: 9, issuedAt: '2026-11-09T08:00:00' }), '2026-11-12T00:00:00-03:00'],
    [invoice(2, { ...unsent, issuing: 5, issuedAt: friday }), '2026-11-13T23:30:00-04:00'],
    [cancellation(2, { ...epec, status: 136 }), '2026-11-13T23:30:00-04:00'],
    [cancellation(2, { ...epec, status: 135 }), '2026-11-13T23:30:00-04:00'],
  ]
  for (const [file, due] of cases) {
    t.equal(await beside([file], Date.parse(due) - 1), '2 offline', due)
    t.equal(await beside([file], Date.parse(due)), '2 contingency', due)
  }
  const nowMs = Date.parse(friday)
  t.equal(await beside([invoice(2, { ...unsent, issuing: 6, issuedAt: friday })], nowMs), '2 unanswered')
  t.equal(await beside([invoice(2, { status: 225, issuing: 9, issuedAt: friday })], nowMs), '2 contingency')
})

await t.test('a number from contingency is used, whatever the authority has answered', async (t) => {
  const epec = (status: number) => cancellation(2, { issuing: 4, event: 110140, status })
  const rejected = (issuing: number, status = 225) => invoice(2, { issuing, status })
  const cases: [string[], string][] = [
    [[rejected(9)], '2 contingency'],
    [[rejected(9, 206)], '2 contingency'],
    [[rejected(9), voiding(2, 2, { protocol })], '2 contingency'],
    [[rejected(5)], '2 contingency'],
    [[rejected(4)], '2 contingency'],
    [[epec(136), rejected(4, 467)], '2 contingency'],
    [[epec(136), epec(225), rejected(4)], '2 contingency'],
    [[epec(573), rejected(4)], '2 contingency'],
    [[rejected(1, 691)], '2 contingency'],
    [[rejected(1, 692)], '2 contingency'],
    [[rejected(9), invoice(2, { issuing: 9 })], '2 document'],
    [[epec(225), rejected(4, 468)], '2 rejected'],
    [[rejected(4, 468), voiding(2, 2, { protocol })], `2 voided ${protocol}`],
    [[rejected(6)], '2 rejected'],
  ]
  for (const [at, [files, row]] of cases.entries())
    t.strictSame([await beside(files), await beside(files.toReversed())], [row, row], `case ${at}`)
  t.equal(
    await rowsOf([invoice(2, { model: 57, status: 691 })], { cnpj: OWN }),
    '2 rejected',
    'a code of CT-e',
  )
})

await t.test('a registered cancellation leaves one of two documents with a number', async (t) => {
  const both = [invoice(2), invoice(2, { issuing: 9 })]
  const twice = '2 document, 2 document'
  const cases: [string[], string][] = [
    [[], twice],
    [[cancellation(2, { event: 110112 })], '2 document'],
    [[cancellation(2, { status: 155 })], '2 document'],
    [[invoice(2, { status: 101 })], '2 document'],
    [[cancellation(2), cancellation(2, { issuing: 9 })], '2 document'],
    [[cancellation(2, { event: 110112, status: 501 })], twice],
    [[cancellation(2, { event: 110110 })], twice],
    [[invoice(2, { code: 2 }), cancellation(2, { code: 2 })], twice],
  ]
  for (const [at, [files, rows]] of cases.entries())
    t.equal(await beside([...both, ...files]), rows, `case ${at}`)
})

await t.test('a series without any answer is signed', async (t) => {
  const signed = [1, 2, 3].map((number) => invoice(number, unsent))
  const bought = invoice(900, { issuer: SUPPLIER, to: OWN })
  const { rows, notes } = await read([...signed, cancellation(2), voiding(3, 3), invoice(4, unsent), bought])
  t.strictSame(rows, ['1 signed', '2 document', '3 voided', '4 signed'])
  t.match(notes, 'accepts 2 signed invoices, and cannot see')
  t.equal(await rowsOf([...signed, invoice(1)]), '1 document, 2 unanswered, 3 unanswered')
  const single = invoice(9, { ...unsent, series: 2 })
  t.equal(await rowsOf([invoice(1), single], { series: '2' }), '9 unanswered')
  t.equal(await rowsOf([...signed, single], { series: '2' }), '9 signed')
  const overdue = [1, 2].map((number) => invoice(number, { ...unsent, issuing: 9 }))
  t.equal(await rowsOf(overdue, { nowMs: Date.parse('2026-12-01') }), '1 contingency, 2 contingency')
})

await t.test('files that can only be those of one issuer need no question', async (t) => {
  const own = [1, 2].map((number) => invoice(number, { carrier: CARRIER }))
  const freight = (number: number) => invoice(number, { model: 57, issuer: CARRIER, to: OWN })
  const cases = [
    own,
    [...own, cancellation(900, { issuer: SUPPLIER, event: 210210 })],
    [...own, voiding(7, 8, { series: 2 }), invoice(9, { series: 3, status: 225 })],
    [invoice(1), invoice(2), freight(500), freight(730)],
  ]
  for (const files of cases) t.equal(await rowsOf(files), '1 document, 2 document')
  t.equal(await rowsOf(cases[2]!, { series: '2' }), '7 voided, 8 voided')
  t.equal(await rowsOf(cases[2]!, { series: '3' }), '9 rejected')
  for (const model of [55, 65, 57]) {
    const many = [1, 2, 3, 4, 5].map((number) => invoice(number, { model }))
    t.equal((await read([...many, ...[500, 500, 501].map(freight)])).rows.length, 5, `model ${model}`)
  }
})

await t.test("a customer's invoices are not read as those of its carrier", async (t) => {
  const files = [1, 2].flatMap((number) => [
    invoice(number),
    invoice(number + 70, { model: 57, issuer: CARRIER, to: OWN }),
  ])
  await t.rejects(read(files), new RegExp(`Which CNPJ.*${OWN}.*${CARRIER}`))
  const counters = async () => [{ label: 'cte', sequence: 'cte', company: '', branch: '' }]
  const assignment = { namespace: 'shop', counters, answers: { [`invoices:${CARRIER}/57/1`]: 'cte' } }
  t.equal(await rowsOf(files, { assignment }), '71 document, 72 document')
})
