import { gapReasonText } from '@tranca/messages/internal'
import type { Column, Format } from '@tranca/web/server'
import type { CounterRow, OpenRow } from '../api/numbers.ts'
import type { exportTitles } from '../texts/export-titles.ts'
import type { Texts } from '../texts/index.ts'
import type { Connection } from './lists/connections.ts'
import type { DatabaseGrant } from './lists/database.ts'
import type { TimelineRow } from './lists/history.ts'
import type { HourOfUse } from './lists/hours.ts'
import type { Metric, NamedUser } from './lists/named.ts'
import type { ProductUse } from './lists/products.ts'
import type { Refusal } from './lists/refusals.ts'
import type { SessionRow } from './lists/sessions.ts'
import type { SiteShare } from './lists/sites.ts'
import type { CompanyUse, UsageRow } from './lists/usage.ts'
import type { UsageDay } from './lists/usage-days.ts'
import type { Holding } from './names.ts'
import type { Now } from './now.ts'
import { counterStateOf } from './numbers/counter-state.ts'

// This file has the columns of each export. They are those of the list's table, with the same titles, words and order.
// A second value of a cell may follow in a column of its own. The browser test compares each table with its export.

/** The columns of an export, by title. */
export type Sheet<Row> = Readonly<Record<string, Column<Row>>>

export interface SheetWords {
  readonly texts: Texts
  readonly titles: (typeof exportTitles)['en']
  readonly format: Format
}

/** Returns an export column for a time. A time of 0 is left empty, as on the pages. */
const time = <Row>(of: (row: Row) => number | undefined): Column<Row> => ({
  of: (row) => of(row) || undefined,
  kind: 'time',
})

/** Formats a percentage without a space before the sign, which spreadsheets could not read. */
const percent = (part: number, total: number): string =>
  total > 0 ? `${Math.floor((part / total) * 100)}%` : ''

export function productSheet({ texts, format }: SheetWords): Sheet<ProductUse> {
  const words = texts.licenses
  const units = (of: (row: ProductUse) => number): Column<ProductUse> => ({
    of: (row) => (row.nature === 'enabling' ? undefined : of(row)),
  })
  return {
    [words.number]: { of: ({ product }) => product },
    [words.name]: { of: ({ name }) => name },
    [words.nature]: { of: ({ nature }) => texts.natures[nature] ?? nature },
    [words.used]: {
      of: ({ nature, isDropped, used }) => (nature === 'enabling' && !isDropped ? words.enabled : used),
    },
    [words.total]: units(({ total }) => total),
    [words.available]: units(({ available }) => available),
    [words.percent]: {
      of: ({ fill, isDropped, nature, used, total }) => {
        if (isDropped) return words.dropped
        return nature === 'enabling' ? '' : percent(used, total) || (fill === 'over' ? words.over : '')
      },
    },
    [words.waived]: units(({ waived }) => waived),
    [words.query]: units(({ query }) => query),
    [words.reserved]: units(({ reserved }) => reserved),
    [words.queued]: units(({ queued }) => queued),
    [words.peak]: units(({ peakToday }) => peakToday),
    [words.peakAt]: time(({ peakToday, peakHourMs }) => peakToday && peakHourMs),
    [words.peakConnections]: { of: ({ peakConnections }) => peakConnections },
    [words.validUntil]: {
      of: ({ validUntil, isDropped }) => (isDropped ? '' : format.columnDay(validUntil)),
    },
  }
}

export function connectionSheet({ texts: { connections: words }, titles }: SheetWords): Sheet<Connection> {
  return {
    [words.user]: { of: ({ userName, user, owner }) => userName ?? (user || owner) },
    [words.status]: { of: ({ status }) => words.statuses[status] ?? status },
    [words.active]: time(({ renewedMs }) => renewedMs),
    [words.company]: { of: ({ company }) => company },
    [titles.group]: { of: ({ group }) => group },
    [words.module]: { of: ({ featureName }) => featureName },
    [words.product]: { of: ({ name }) => name },
    [titles.productId]: { of: ({ product }) => product },
    [words.host]: { of: ({ host }) => host },
    [words.client]: { of: ({ client }) => client },
    [words.since]: time(({ sinceMs }) => sinceMs),
    [words.seatEnd]: time(({ endsMs }) => endsMs),
  }
}

export function refusalSheet({ texts: { refusals: words, causes }, titles }: SheetWords): Sheet<Refusal> {
  return {
    [words.at]: time(({ atMs }) => atMs),
    [words.user]: { of: ({ user, owner }) => user || owner },
    [words.product]: { of: ({ what }) => what },
    [words.cause]: { of: ({ cause }) => causes[cause] ?? cause },
    [titles.circumstances]: { of: ({ circumstances }) => circumstances },
    [words.company]: { of: ({ company }) => company },
    [titles.group]: { of: ({ group }) => group },
    [words.host]: { of: ({ host }) => host },
    [words.client]: { of: ({ client }) => client },
    [words.ticket]: { of: ({ ticket }) => ticket },
  }
}

export function hourSheet({ texts: { history: words } }: SheetWords, hasUsers: boolean): Sheet<HourOfUse> {
  return {
    [words.hour]: time(({ atMs }) => atMs),
    [words.units]: { of: ({ units }) => units },
    [words.connections]: { of: ({ connections }) => connections },
    ...(hasUsers && { [words.users]: { of: ({ users }: HourOfUse) => users } }),
    [words.refused]: { of: ({ refused }) => refused },
  }
}

function amounts<Name extends 'inUse' | 'peak'>(
  words: Texts['usage'],
  first: Name,
): Sheet<Readonly<Record<Name | 'unitHours' | 'checkouts' | 'denied', number>>> {
  const names = [first, 'unitHours', 'checkouts', 'denied'] as const
  return Object.fromEntries(names.map((name) => [words[name], { of: (row) => row[name] }]))
}

export function usageSheet(
  { texts: { usage: words } }: SheetWords,
  by: keyof Texts['usage']['by'],
): Sheet<UsageRow> {
  const nameOf = ({ key, name }: UsageRow) =>
    by === 'product' && key === '0' ? words.notInContract : name || key || words.nobody
  return {
    [words.by[by]]: by === 'hour' ? time(({ key }) => Date.parse(key)) : { of: nameOf },
    ...amounts(words, by === 'company' || by === 'user' ? 'inUse' : 'peak'),
  }
}

export function companySheet({ texts: { usage: words } }: SheetWords): Sheet<CompanyUse> {
  return {
    [words.by.company]: { of: ({ company }) => company || words.nobody },
    [words.by.product]: {
      of: ({ product, name }) => (product === 0 ? words.notInContract : name || product),
    },
    ...amounts(words, 'inUse'),
  }
}

export function usageDaySheet({ texts: { usage: words } }: SheetWords): Sheet<UsageDay> {
  return {
    [words.by.day]: { of: ({ day }) => day },
    [words.state]: { of: ({ state }) => words.states[state] },
    ...amounts(words, 'peak'),
  }
}

/** The cluster writes who did something as the person, then the program and its address. */
const personOf = (by: string | undefined, texts: Texts): string | undefined =>
  by === '' ? texts.audit.itself : by

export function namedSheet({ texts, titles, format }: SheetWords): Sheet<NamedUser> {
  const words = texts.named
  return {
    [words.user]: { of: ({ user }) => user },
    [words.product]: { of: ({ name }) => name },
    [titles.productId]: { of: ({ product }) => product },
    [words.since]: time(({ sinceMs }) => sinceMs),
    [words.by]: { of: ({ by }) => personOf(by, texts) },
    [words.grants]: {
      of: ({ grants, assigned, freeInMs }) =>
        assigned
          ? grants
          : freeInMs === undefined
            ? words.unassignedInUse
            : words.freeIn(format.duration(freeInMs)),
    },
  }
}

export function sessionSheet({ texts: { sessions: words } }: SheetWords): Sheet<SessionRow> {
  return {
    [words.client]: { of: ({ client }) => client },
    [words.session]: { of: ({ session }) => session },
    [words.address]: {
      of: ({ address, holdsSeats, holdsLeases }) =>
        address ?? (holdsSeats ? words.holdsSeats : holdsLeases ? words.holdsLeases : words.notConnected),
    },
    [words.software]: { of: ({ software }) => software },
    [words.namespace]: { of: ({ namespace }) => namespace },
    [words.grants]: { of: ({ grants }) => grants },
    [words.locks]: { of: ({ locks }) => locks },
    [words.codes]: { of: ({ codes }) => codes },
    [words.reservations]: { of: ({ reservations }) => reservations },
    [words.opened]: time(({ openedMs }) => openedMs),
  }
}

export function siteSheet({ texts: { sites: words }, titles }: SheetWords): Sheet<SiteShare> {
  return {
    [words.site]: { of: ({ site }) => site },
    [words.product]: { of: ({ name }) => name },
    [titles.productId]: { of: ({ product }) => product },
    [words.max]: { of: ({ min = 0, max }) => (max === undefined ? undefined : words.range(min, max)) },
    [words.lent]: { of: ({ lent }) => lent },
    [words.used]: { of: ({ used }) => used },
    [words.until]: time(({ untilMs }) => untilMs),
    [words.contact]: time(({ contactMs }) => contactMs),
  }
}

export function metricSheet({ texts, titles }: SheetWords): Sheet<Metric> {
  const words = texts.demand
  return {
    [words.product]: { of: ({ name }) => name },
    [titles.productId]: { of: ({ product }) => product },
    [words.company]: { of: ({ company }) => company || words.together },
    [words.value]: { of: ({ value }) => value },
    [words.percent]: { of: ({ sum, limit }) => percent(sum, limit) || texts.licenses.dropped },
    [titles.sum]: { of: ({ sum }) => sum },
    [titles.limit]: { of: ({ limit }) => limit },
    [words.at]: { of: ({ atMs }) => atMs ?? words.never, kind: 'time' },
    [words.by]: { of: ({ by }) => personOf(by, texts) },
  }
}

export function databaseSheet({ texts: { database: words }, titles }: SheetWords): Sheet<DatabaseGrant> {
  return {
    [words.host]: { of: ({ host }) => host },
    [words.product]: { of: ({ name }) => name },
    [titles.productId]: { of: ({ product }) => product },
    [words.units]: { of: ({ units }) => units },
    [titles.kind]: { of: ({ kind }) => words.kinds[kind] },
    [words.taken]: { of: ({ taken }) => taken },
    [words.owner]: { of: ({ owner }) => owner },
    [words.since]: time(({ sinceMs }) => sinceMs),
  }
}

export function holdingSheet({ texts: { locks: words }, titles }: SheetWords): Sheet<Holding> {
  return {
    [words.name]: { of: ({ name }) => name },
    [words.kind]: { of: ({ kind }) => words.kinds[kind] },
    [words.mode]: {
      of: ({ kind, mode }) => (kind === 'semaphore' ? words.permits(mode) : (words.modes[mode] ?? mode)),
    },
    [words.owner]: { of: ({ holders }) => holders[0]?.owner },
    [titles.client]: { of: ({ holders, holderCount }) => (holderCount > 1 ? undefined : holders[0]?.client) },
    [words.namespace]: { of: ({ namespace }) => namespace },
    [words.since]: time(({ holders }) => holders[0]?.sinceMs),
    [words.token]: { of: ({ holders }) => holders[0]?.token || undefined },
    [words.queued]: { of: ({ queued }) => queued },
    [words.waiters]: { of: ({ waiters }) => waiters?.[0]?.owner },
  }
}

export function timelineSheet({ texts, titles }: SheetWords, hasActor: boolean): Sheet<TimelineRow> {
  const words = texts.audit
  return {
    [words.at]: time(({ atMs }) => atMs),
    [words.until]: {
      of: ({ atMs, untilMs = atMs, isLasting }) =>
        isLasting ? words.lasts : untilMs - atMs >= 1_000 ? untilMs : undefined,
      kind: 'time',
    },
    [words.what]: { of: ({ what }) => what },
    ...(hasActor && {
      [titles.namespace]: { of: ({ incident, namespace }: TimelineRow) => incident && namespace },
      [words.by]: { of: ({ by, incident }: TimelineRow) => (incident ? undefined : personOf(by, texts)) },
    }),
  }
}

function counterColumns({
  texts,
  titles,
}: SheetWords): Sheet<Pick<CounterRow, 'name' | 'namespace' | 'scope'>> {
  return {
    [texts.numbering.sequence]: { of: ({ name }) => name },
    [titles.namespace]: { of: ({ namespace }) => namespace },
    [titles.company]: { of: ({ scope }) => scope.company },
    [titles.branch]: { of: ({ scope }) => scope.branch },
    [titles.period]: { of: ({ scope }) => scope.period },
  }
}

export function counterSheet(sheetWords: SheetWords, now: Now): Sheet<CounterRow> {
  const { texts, titles, format } = sheetWords
  const { numbering } = texts
  const words = texts.numbers.counters
  return {
    ...counterColumns(sheetWords),
    [words.state]: { of: (counter) => words.states[counterStateOf(counter, now)] },
    [numbering.last]: { of: ({ prefix, last }) => last && prefix + last },
    [words.sum]: {
      of: ({ balance, isHeld, spec }) => {
        if (balance === undefined) return isHeld || spec.kind === 'gapless' ? undefined : words.fast
        const parts = [balance.documented, balance.declared, balance.skipped, balance.open]
        return `${format.number(balance.issued)} = ${parts.map((part) => format.number(part)).join(' + ')}`
      },
    },
    [numbering.reconciled]: {
      of: ({ reconciled }) =>
        reconciled &&
        (reconciled.differences === 0
          ? numbering.agrees
          : numbering.wrong(format.number(reconciled.differences))),
    },
    [titles.reconciledAt]: time(({ reconciled }) => reconciled?.wallMs),
  }
}

/** The page shows each gap as a card, so these columns follow the lines of a card. */
export function gapSheet(sheetWords: SheetWords): Sheet<OpenRow> {
  const words = sheetWords.texts.numbering
  const gapOf = (row: OpenRow) => ('gap' in row ? row.gap : undefined)
  return {
    [words.from]: { of: (row) => gapOf(row)?.from },
    [words.to]: { of: (row) => gapOf(row)?.to },
    ...counterColumns(sheetWords),
    [words.reason]: {
      of: (row) =>
        'gap' in row
          ? gapReasonText(row.gap.reason, sheetWords.format.language) || words.gapKinds[row.gap.kind]
          : undefined,
    },
    [words.by]: { of: (row) => gapOf(row)?.owner },
    [words.filing]: { of: (row) => words.filings[gapOf(row)?.filing?.state ?? ''] },
    [words.protocol]: { of: (row) => gapOf(row)?.filing?.protocol },
    [words.at]: time((row) => gapOf(row)?.wallMs),
  }
}
