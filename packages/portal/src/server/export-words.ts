import { Format, type Listing } from '@tranca/web/server'
import type { Language, Lists } from '../api/index.ts'
import { forecastText } from '../pages/demand-text.ts'
import { actionText, authorText, detailText } from '../pages/history-text.ts'
import { textsOf } from '../texts/index.ts'

type Words = Readonly<Record<string, string>>

/** A column's title; or its title, and its words by code; or its title, and the text of a row. */
type ColumnWords<Row> = string | readonly [title: string, words: Words | ((row: Row) => string)]
type ListWords = { readonly [Name in keyof Lists]: Readonly<Record<string, ColumnWords<Lists[Name]>>> }

/** A cell that the page shows in two lines. */
const twoLines = (first: string, second = ''): string => (second === '' ? first : `${first} (${second})`)

/** Returns the column titles and cell texts of each list's CSV export, in the page's order. A column without an entry is not exported. */
export function exportWords(
  language: Language,
  zone: string | undefined,
  productName: (id: number) => string,
): ListWords {
  const texts = textsOf(language)
  const wording = { texts, format: new Format(language, zone), productName }
  const { today, customers, contracts, installations, hardlocks, history, mails, usage, audit } = texts
  const { customer, installation } = today
  const state = [installations.state, texts.states] as const
  return {
    cases: {
      kind: [today.kind, ({ kind, facts }) => today.badges[kind](facts)],
      customer,
      installation,
      since: today.since,
      with: today.with,
    },
    customers: {
      name: [customers.name, ({ name, id }) => twoLines(name, id)],
      worst: [customers.worst, texts.states],
      taxIds: customers.taxIds,
      salesman: customers.salesman,
      contracts: customers.contracts,
      installations: customers.installations,
      eula: [customers.eula, customers.eulas],
    },
    contracts: {
      contract: [
        contracts.contract,
        ({ contract, modality }) => twoLines(contract, modality === 'legacy' ? contracts.legacy : ''),
      ],
      customer: [
        contracts.customer,
        ({ customerName, company }) => twoLines(customerName, company === customerName ? '' : company),
      ],
      validUntil: contracts.validUntil,
      contracted: [
        contracts.contracted,
        ({ products }) =>
          products
            .map(({ id, quantity }) => `${productName(id)}${quantity ? `: ${quantity}` : ''}`)
            .join('; '),
      ],
      over: [contracts.over, ({ over }) => (over.length === 0 ? '' : contracts.overCount(over.length))],
    },
    deskInstallations: {
      installation: [installations.name, ({ alias, id }) => twoLines(alias, id)],
      state,
      customer,
      type: [installations.type, texts.types],
      cluster: [installations.cluster, ({ cluster = '', version }) => twoLines(cluster, version)],
      lastRefresh: installations.lastRefresh,
      validUntil: installations.validUntil,
      serial: installations.serial,
      peak: [
        texts.deskInstallations.peak,
        ({ peakPercent }) => (peakPercent === undefined ? '' : wording.format.percent(peakPercent, 100)),
      ],
    },
    deskEmergencies: {
      day: texts.emergency.day,
      installation,
      customer,
      number: texts.emergencies.number,
      by: history.by,
      reason: texts.emergencies.fields.reason,
    },
    hardlocks: {
      serial: hardlocks.serial,
      state: [installations.state, hardlocks.states],
      customer,
      installation,
      kind: [hardlocks.kind, hardlocks.kinds],
      role: [hardlocks.role, hardlocks.roles],
      term: hardlocks.term,
    },
    mails: {
      at: history.at,
      to: mails.to,
      template: [mails.template, mails.templates],
      state: [installations.state, mails.states],
      tries: mails.tries,
      error: mails.error,
    },
    audit: {
      seq: audit.line,
      at: history.at,
      action: [history.action, ({ action }) => actionText(action, texts)],
      by: [history.by, ({ by }) => authorText(by, texts)],
      customer,
      target: audit.target,
      detail: [
        history.detail,
        ({ action, detail }) => detailText({ action, detail: JSON.parse(detail) }, wording),
      ],
    },
    demand: {
      product: [usage.product, ({ name, product }) => twoLines(name, String(product))],
      contracted: usage.contracted,
      peak: usage.peak,
      part: [
        usage.ofContract,
        ({ peak, contracted }) => wording.format.percent(peak, contracted) || usage.outside,
      ],
      denied: usage.denied,
      needed: usage.needed,
      forecast: [usage.forecast, (demand) => forecastText(demand, wording)],
    },
    usage: {
      day: texts.emergency.day,
      product: usage.product,
      name: customers.name,
      installation,
      type: [installations.type, { ...texts.types, homologation: usage.notCounted }],
      contracted: usage.contracted,
      average: usage.average,
      peak: usage.peak,
      checkouts: texts.byFeature.checkouts,
      denied: usage.denied,
      lacking: usage.lackingUnits,
      causes: [
        usage.causes,
        ({ causes }) =>
          Object.entries(causes)
            .map(([cause, count]) => `${usage.causeWords[cause] ?? cause}: ${count}`)
            .join('; '),
      ],
    },
  }
}

/** The list as people read it: its columns have the titles and the values of the pages. */
export function inWords<Row>(
  listing: Listing<Row>,
  words: Readonly<Record<string, ColumnWords<Row>>>,
): Listing<Row> {
  const columns = Object.entries(words).map(([name, worded]) => {
    const column = listing.columns[name]!
    if (typeof worded === 'string') return [worded, column]
    const [title, values] = worded
    const of =
      typeof values === 'function' ? values : (row: Row) => values[column.of(row) ?? ''] ?? column.of(row)
    return [title, { of }]
  })
  return { ...listing, columns: Object.fromEntries(columns) }
}
