import type { ExtraRoute } from '@tranca/gateway'
import { readAsked, select } from '@tranca/web/server'
import type { CounterRow } from '../../api/numbers.ts'
import { listRoutes } from '../list-route.ts'
import { counters } from '../lists/sequences.ts'
import type { Watch } from '../now.ts'
import type { Readings } from '../readings.ts'
import { counterSheet, gapSheet } from '../sheets.ts'
import { exportDeclarations } from './declarations.ts'
import { textIn } from './fields.ts'
import { lookUp } from './lookup.ts'
import { openListing } from './open-rows.ts'
import { numbersRoute } from './problems.ts'

/** The routes of the page Numbers. */
export function numbersRoutes(readings: Readings, watch: Watch): readonly ExtraRoute[] {
  const { numbers } = readings
  const listRoute = listRoutes(() => numbers.changed())
  return [
    listRoute({
      name: 'numbers/open',
      scope: 'namespace',
      listing: openListing,
      sheet: gapSheet,
      fileName: 'gaps',
      read: (admin, { namespace }) =>
        numbers.get(admin, namespace).then(({ value, atMs }) => ({ value: value.open, atMs })),
    }),
    listRoute<CounterRow>({
      name: 'numbers/counters',
      scope: 'namespace',
      listing: counters,
      sheet: async (words, _wish, admin) => counterSheet(words, await watch.look(admin)),
      fileName: 'sequences',
      read: (admin, { namespace }) =>
        numbers.get(admin, namespace).then(({ value, atMs }) => ({ value: value.counters, atMs })),
    }),
    numbersRoute(
      'GET',
      'namespaces',
      'namespace',
      async ({ query }, { admin }) =>
        (await numbers.get(admin, textIn('namespace', query.get('namespace') ?? ''))).value.namespaces,
    ),
    numbersRoute('GET', 'lookup', 'namespace', async ({ query }, { admin }) => {
      const text = (field: string) => textIn(field, query.get(field) ?? '').trim()
      const filters = new URLSearchParams({
        namespace: text('namespace'),
        name: text('name'),
        company: text('company'),
        branch: text('branch'),
      })
      const { value } = await numbers.get(admin, text('namespace'))
      const chosen = select<CounterRow>(value.counters, counters, readAsked(filters, counters))
      return lookUp(admin, chosen, value.gaps, text('number'))
    }),
    numbersRoute('POST', 'declarations', 'namespace', async (visit, caller) => {
      const body = await visit.json()
      const owner = (await caller.principal()).name || 'monitor'
      return caller.withSession(
        (session) => exportDeclarations(session, owner, body),
        textIn('namespace', body.namespace),
        visit,
      )
    }),
  ]
}
