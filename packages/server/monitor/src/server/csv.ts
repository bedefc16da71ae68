import type { Language } from '@tranca/web'
import { exportTitles } from '../texts/export-titles.ts'
import { textsOf } from '../texts/index.ts'

/** The words of the page for the export of a list. */
export function csvWordsOf(list: string, language: Language) {
  return { language, titles: titlesOf(list, language), codes: codesOf(list, language) }
}

type Words = Readonly<Record<string, string>>

/** The words of the page for values that the protocol has codes for, by column. */
function codesOf(list: string, language: Language): Readonly<Record<string, Words | undefined>> {
  const { causes, connections, database, installations, licenses, locks, natures, numbering, usage } =
    textsOf(language)
  const known: Readonly<Record<string, Readonly<Record<string, Words>>>> = {
    products: { fill: { free: '', ...licenses.fills } },
    connections: { status: connections.statuses },
    holdings: { kind: locks.kinds, mode: locks.modes },
    sequences: { kind: numbering.kinds },
    gaps: { kind: numbering.gapKinds, filing: numbering.filings },
    database: { kind: database.kinds },
    'usage-days': { state: usage.states },
  }
  return { nature: natures, installation: installations, cause: causes, ...known[list] }
}

/** The words of the page, where it has one for the column. */
function titlesOf(list: string, language: Language): Readonly<Record<string, string | undefined>> {
  const texts = textsOf(language)
  const { licenses: products, locks: holdings, history: hours, numbering } = texts
  const { connections, refusals, usage, audit } = texts
  const known: Readonly<Record<string, object>> = {
    products,
    connections,
    refusals,
    hours,
    usage,
    companies: { ...usage, ...usage.by },
    'usage-days': { ...usage, ...usage.by },
    holdings,
    audit,
    timeline: audit,
    named: texts.named,
    sites: texts.sites,
    sessions: texts.sessions,
    metrics: texts.demand,
    database: texts.database,
    sequences: { ...numbering, name: numbering.sequence, share: numbering.capacity },
    doubts: { ...numbering, value: numbering.number },
    gaps: numbering,
  }
  const titles = Object.entries(known[list] ?? {}).filter(([, title]) => typeof title === 'string')
  // Within a line of a page, these two are no titles.
  const { company, branch, namespace } = exportTitles[language]
  // Programs find this column by its released title, which the English pages no longer use.
  const released = language === 'en' && { namespace }
  return { ...exportTitles[language], ...Object.fromEntries(titles), company, branch, ...released }
}
