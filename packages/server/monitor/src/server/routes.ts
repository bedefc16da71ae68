import { setTimeout as pause } from 'node:timers/promises'
import type { ExtraRoute, GatewayOptions } from '@tranca/gateway'
import { incidentsOf, timelineOf } from '@tranca/health/internal'
import { expect, historyText } from '@tranca/messages'
import { ticketEn } from '../texts/ticket-en.ts'
import { ticketPtBr } from '../texts/ticket-pt-br.ts'
import { actionRoutes } from './actions.ts'
import type { Translate } from './attention.ts'
import { beforeStopRoute } from './before-stop.ts'
import { Caches } from './caches.ts'
import { HistoryReader, hoursMax } from './history.ts'
import { latestConnections } from './latest-connections.ts'
import { listRoutes, wrongField } from './list-route.ts'
import { connections, connectionsOf } from './lists/connections.ts'
import { database } from './lists/database.ts'
import {
  historyLines,
  incidentRows,
  isNews,
  type TellHistory,
  timeline,
  timelineRows,
} from './lists/history.ts'
import { holdings, withQueues } from './lists/holdings.ts'
import { hours, hoursOf } from './lists/hours.ts'
import { metrics, named } from './lists/named.ts'
import { products, productUses } from './lists/products.ts'
import { refusals, refusalsOf } from './lists/refusals.ts'
import { counters, doubts, gaps } from './lists/sequences.ts'
import { sessions } from './lists/sessions.ts'
import { sites } from './lists/sites.ts'
import { companies, companyUses, usage, usageRows } from './lists/usage.ts'
import { usageDays, usageDaysOf } from './lists/usage-days.ts'
import { type PageUpdate, Watch } from './now.ts'
import { numbersRoutes } from './numbers/routes.ts'
import { settlementRoutes } from './numbers/settlement-routes.ts'
import { ownSiteRoute } from './own-site.ts'
import { pagesId } from './pages-id.ts'
import { Reading } from './reading.ts'
import { Readings, type UsageBy } from './readings.ts'
import { Recent } from './recent.ts'
import { remediesRoute } from './remedies.ts'
import { RuleHistory } from './rule-origins.ts'
import { sharersRoute } from './sharers.ts'
import * as sheets from './sheets.ts'
import { Tickets } from './tickets.ts'
import { withWaiters } from './waiters.ts'
import { wordings } from './wordings.ts'

const beatMs = 1_000
/** How far back the monitor's first page lists incidents: 24 hours. */
const recentMs = 86_400_000
const streamMs = 60_000
/** The size limit of a request from somebody who has not signed in. */
const askSizeMax = 1_024
/** Days of use that a page can show. */
const periods = ['1', '7', '30', '90'] as const
const parts = ['counted', 'homologation']

export interface MonitorOptions {
  /** The vendor's service, as the configuration names it. Default: the one of the activation. */
  readonly vendorUrl?: string | undefined
  /** Describes a line of the history. By default, the line's fields are shown as they are. */
  readonly tellHistory?: TellHistory
  /** Translates the sentences of members. By default, they stay in English. */
  readonly translate?: Translate
  /** Whether the cluster reports its use to the vendor, as the configuration says. Default: as the terms say. */
  readonly sendsUsage?: boolean | undefined
}

/** What the pages need of a gateway beyond the API for programs. */
export function monitorOptions(
  options: MonitorOptions = {},
): Required<Pick<GatewayOptions, 'routes' | 'onPageChange'>> {
  const inFlight = { rows: 0 }
  const caches = new Caches((rights) =>
    cacheOf(new Readings(rights, rights.isLimited ? inFlight : undefined), options),
  )
  return { routes: monitorRoutes(caches), onPageChange: () => caches.changed() }
}

/** All that the monitor keeps of the cluster's answers for callers with the same rights, and the routes that show it. */
function cacheOf(readings: Readings, options: MonitorOptions) {
  const ruleHistory = new RuleHistory()
  const origins = new Reading(async (admin) =>
    ruleHistory.read(admin, (await readings.denials.get(admin)).value),
  )
  const watch = new Watch(readings, options.translate)
  const history = new HistoryReader(readings)
  const recent = new Recent()
  const routes: readonly ExtraRoute[] = [
    {
      method: 'GET',
      path: '/v1/monitor/history',
      scope: 'cluster',
      answer: async (visit, { admin }) => {
        const { query } = visit
        const asked = query.get('hours') ?? '24'
        if (!/^\d{1,3}$/.test(asked) || Number(asked) < 1 || Number(asked) > hoursMax) {
          throw wrongField('hours', asked, expect('wholeRange', { min: 1, max: hoursMax }))
        }
        const products = (query.get('products') ?? '').split(',').filter((id) => /^\d{1,9}$/.test(id))
        visit.send(200, await history.read(admin, Number(asked), products.map(Number)))
      },
    },
    {
      method: 'GET',
      path: '/v1/monitor/recent',
      scope: 'public',
      answer: async (visit, { admin }) => visit.send(200, await recent.read(admin, readings)),
    },
    {
      method: 'GET',
      path: '/v1/monitor/rules/origins',
      scope: 'cluster',
      answer: async (visit, { admin }) => visit.send(200, (await origins.get(admin)).value),
    },
    remediesRoute(readings, options.vendorUrl),
    ownSiteRoute(readings),
    sharersRoute(readings),
    ...numbersRoutes(readings, watch),
    ...lists(readings, history, options),
  ]
  const changed = () => {
    readings.changed()
    origins.changed()
  }
  return { readings, watch, recent, routes, changed, rows: () => readings.rows }
}

/** Returns the routes of the monitor: totals, and lists that are sorted, filtered and cut into pages. */
function monitorRoutes(caches: Caches<ReturnType<typeof cacheOf>>): readonly ExtraRoute[] {
  const tickets = new Tickets(caches.shared.readings)
  const pages = pagesId()
  return [
    {
      method: 'GET',
      path: '/',
      scope: 'public',
      isOpen: true,
      answer: async ({ response }) => {
        response.writeHead(302, { location: '/monitor/' }).end()
      },
    },
    {
      method: 'GET',
      path: '/v1/monitor/now',
      scope: 'namespace',
      answer: async ({ response, signal }, caller) => {
        response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' })
        // The browser reopens an ended stream at once. It is authenticated again then, so a removed person sees nothing
        // more.
        response.write('retry: 100\n\n')
        const endMs = performance.now() + streamMs
        while (!signal.aborted && performance.now() < endMs) {
          const now = await caches.use(caller, async ({ watch, recent }) => {
            const seen = await watch.look(caller.admin)
            recent.note(seen)
            return seen
          })
          if (!signal.aborted)
            response.write(`event: now\ndata: ${JSON.stringify({ ...now, pages } satisfies PageUpdate)}\n\n`)
          await pause(beatMs, undefined, { signal }).catch(() => undefined)
        }
        response.end()
      },
    },
    {
      method: 'GET',
      path: '/v1/monitor/ticket',
      scope: 'public',
      isOpen: true,
      answer: async (visit, { admin }) => {
        const ticket = visit.query.get('ticket') ?? ''
        visit.send(200, await tickets.open(admin, ticket, visit.remote))
      },
    },
    {
      method: 'POST',
      path: '/v1/monitor/ticket/ask',
      scope: 'public',
      isOpen: true,
      answer: async (visit, caller) => {
        const { ticket, language } = await visit.json(askSizeMax)
        const { asks } = language === 'en' ? ticketEn : ticketPtBr
        const isAsked = await tickets.ask(caller, { ticket: String(ticket), text: asks, from: visit.remote })
        visit.send(200, { isAsked })
      },
    },
    beforeStopRoute,
    ...actionRoutes,
    ...settlementRoutes(),
    ...caches.shared.routes.map(
      (route, at): ExtraRoute => ({
        ...route,
        answer: (visit, caller) => caches.use(caller, ({ routes }) => routes[at]!.answer(visit, caller)),
      }),
    ),
  ]
}

function lists(
  readings: Readings,
  history: HistoryReader,
  { tellHistory = (line, language) => historyText(wordings[language], line), sendsUsage }: MonitorOptions,
): readonly ExtraRoute[] {
  const listRoute = listRoutes(() => readings.changed())
  const peakHours = new Reading(
    async (admin) => history.peakHours(admin, (await readings.today.get(admin)).value.fromMs),
    { freshMs: 30_000 },
  )
  return [
    listRoute({
      name: 'connections',
      scope: 'namespace',
      listing: connections,
      sheet: sheets.connectionSheet,
      quick: (admin, asked) => latestConnections(readings, admin, asked),
      read: async (admin) => {
        const [grants, key] = await Promise.all([readings.grants.get(admin), readings.key.get(admin)])
        return { value: connectionsOf(grants.value, key.value), atMs: grants.atMs }
      },
    }),
    listRoute({
      name: 'products',
      scope: 'namespace',
      listing: products,
      sheet: sheets.productSheet,
      read: async (admin) => {
        const [licenses, today, peaks, homologation] = await Promise.all([
          readings.licenses.get(admin),
          readings.today.get(admin),
          peakHours.get(admin),
          readings.usage.get(admin, '1 product homologation'),
        ])
        return {
          value: productUses(licenses.value.products, today.value.products, peaks.value, homologation.value),
          atMs: licenses.atMs,
        }
      },
    }),
    listRoute({
      name: 'hours',
      scope: 'cluster',
      listing: hours,
      sheet: (words, { product }) => sheets.hourSheet(words, product === ''),
      choices: { hours: [String(hoursMax), '24', '168', '720'] },
      read: async (admin, { choices, product }) => ({
        value: hoursOf(
          await history.read(admin, Number(choices.hours), product ? [Number(product)] : []),
          product,
        ),
        atMs: Date.now(),
      }),
    }),
    listRoute({
      name: 'refusals',
      scope: 'namespace',
      listing: refusals,
      sheet: sheets.refusalSheet,
      read: async (admin, { language }) => {
        const [denials, key, licenses] = await Promise.all([
          readings.denials.get(admin),
          readings.key.get(admin),
          readings.licenses.get(admin),
        ])
        return {
          value: refusalsOf(denials.value, licenses.value.products, key.value, language),
          atMs: denials.atMs,
        }
      },
    }),
    listRoute({
      name: 'usage',
      scope: 'namespace',
      listing: usage,
      sheet: (words, { choices }) => sheets.usageSheet(words, choices.by as UsageBy),
      choices: { days: periods, by: ['company', 'user', 'product', 'feature', 'hour'], part: parts },
      read: async (admin, { choices: { days, by, part } }) => {
        const [{ value, atMs }, grants] = await Promise.all([
          readings.usage.get(admin, `${days} ${by} ${part}`),
          readings.grants.get(admin),
        ])
        return { value: usageRows(value.rows, by as UsageBy, grants.value.filter(value.covers)), atMs }
      },
    }),
    listRoute({
      name: 'companies',
      scope: 'cluster',
      listing: companies,
      sheet: sheets.companySheet,
      choices: { days: periods, part: parts },
      read: async (admin, { choices: { days, part } }) => {
        const [{ value, atMs }, grants] = await Promise.all([
          readings.usage.get(admin, `${days} companyProduct ${part}`),
          readings.grants.get(admin),
        ])
        return { value: companyUses(value.rows, grants.value.filter(value.covers)), atMs }
      },
    }),
    listRoute({
      name: 'usage-days',
      scope: 'public',
      listing: usageDays,
      sheet: sheets.usageDaySheet,
      choices: { days: periods },
      read: async (admin, { choices: { days } }) => {
        const { value, atMs } = await readings.usageDays.get(admin, days)
        return { value: usageDaysOf(value.hours, { ...value.validity, sendsUsage }), atMs }
      },
    }),
    listRoute({
      name: 'named',
      scope: 'namespace',
      listing: named,
      sheet: sheets.namedSheet,
      read: (admin) => readings.named.get(admin),
    }),
    listRoute({
      name: 'sessions',
      scope: 'namespace',
      listing: sessions,
      sheet: sheets.sessionSheet,
      read: (admin) => readings.sessions.get(admin),
    }),
    listRoute({
      name: 'sites',
      scope: 'namespace',
      listing: sites,
      sheet: sheets.siteSheet,
      read: (admin) => readings.sites.get(admin),
    }),
    listRoute({
      name: 'metrics',
      scope: 'namespace',
      listing: metrics,
      sheet: sheets.metricSheet,
      read: (admin) => readings.metrics.get(admin),
    }),
    listRoute({
      name: 'database',
      scope: 'namespace',
      listing: database,
      sheet: sheets.databaseSheet,
      read: async (admin) => {
        const [grants, licenses] = await Promise.all([
          readings.grants.get(admin),
          readings.licenses.get(admin),
        ])
        const byCores = new Set(
          licenses.value.products.flatMap(({ nature, product }) =>
            nature === 'processing' ? [product] : [],
          ),
        )
        const value = grants.value.flatMap((grant) => {
          const kind = grant.taken !== undefined ? 'lease' : byCores.has(grant.product) ? 'cores' : undefined
          return kind === undefined ? [] : [{ ...grant, kind } as const]
        })
        return { value, atMs: grants.atMs }
      },
    }),
    listRoute({
      name: 'holdings',
      scope: 'namespace',
      listing: holdings,
      sheet: sheets.holdingSheet,
      detail: withWaiters,
      read: async (admin, { namespace }) => {
        const [all, queues] = await Promise.all([
          readings.holdings.get(admin, namespace),
          readings.queues.get(admin, namespace),
        ])
        if (queues.value === undefined || queues.atMs <= all.atMs) return all
        return { ...all, value: withQueues(all.value, queues.value) }
      },
    }),
    listRoute({
      name: 'sequences',
      scope: 'namespace',
      listing: counters,
      read: (admin, { namespace }) => readings.counters.get(admin, namespace),
    }),
    listRoute({
      name: 'gaps',
      scope: 'namespace',
      listing: gaps,
      read: (admin, { namespace }) => readings.gaps.get(admin, namespace),
    }),
    listRoute({
      name: 'doubts',
      scope: 'namespace',
      listing: doubts,
      read: (admin, { namespace }) => readings.doubts.get(admin, namespace),
    }),
    listRoute({
      name: 'audit',
      scope: 'namespace',
      listing: historyLines,
      read: async (admin, { language }) => {
        const { value, atMs } = await readings.history.get(admin)
        return { value: value.map((line) => ({ ...line, what: tellHistory(line, language) })), atMs }
      },
    }),
    listRoute({
      name: 'timeline',
      scope: 'namespace',
      listing: timeline,
      sheet: (words, { choices: { show } }) =>
        sheets.timelineSheet(words, show === 'all' || show === 'faults'),
      choices: { show: ['all', 'faults', 'incidents', 'recent'] },
      hasRange: true,
      read: async (admin, wish) => {
        const { value, atMs } = await readings.timeline.get(admin)
        const { show } = wish.choices
        if (show === 'incidents' || show === 'recent') {
          const incidents =
            show === 'recent'
              ? incidentsOf(value, { fromMs: atMs - recentMs }).filter(isNews)
              : incidentsOf(value, wish.range)
          return { value: incidentRows(incidents, wish, tellHistory), atMs }
        }
        const entries = timelineOf(value, { ...wish.range, onlyFaults: show === 'faults' })
        return { value: timelineRows(entries, wish, tellHistory), atMs }
      },
    }),
  ]
}
