import { hardlockRows } from '../installations/hardlock.ts'
import { showInstallations } from '../installations/show.ts'
import type { ListRoutes } from '../routes.ts'
import { casesOf, peaksOf } from './cases.ts'
import { deskContracts } from './contract-reads.ts'
import { customerRows } from './customers.ts'
import { latestFirst } from './latest-first.ts'
import { canPassOn } from './unsent-links.ts'

const kinds = [
  'refreshFailed',
  'duplicate',
  'stillRunning',
  'heldUnits',
  'restored',
  'refusedActivation',
  'notInstalled',
  'contractEnding',
  'expiring',
  'noContact',
  'emergency',
  'peak',
  'mailFailed',
  'request',
]

export const deskLists: Omit<ListRoutes, 'usage' | 'demand'> = {
  cases: {
    for: 'desk.reader',
    listing: {
      key: ({ id }) => id,
      sort: 'kind',
      counted: ['kind'],
      columns: {
        // The value begins with the rank of the kind, so that the worst kind sorts first.
        kind: { of: ({ kind }) => `${kinds.indexOf(kind)} ${kind}`, also: ({ kind }) => kind },
        customer: { of: ({ customerName }) => customerName },
        installation: { of: ({ alias = '' }) => alias, also: ({ installation = '' }) => installation },
        since: { of: ({ sinceMs }) => sinceMs, kind: 'time' },
        with: { of: (one) => one.with ?? '' },
      },
    },
    rows: ({ service }) => casesOf(service),
  },
  customers: {
    for: 'desk.reader',
    listing: {
      key: ({ id }) => id,
      sort: 'name',
      counted: ['worst'],
      columns: {
        name: { of: ({ name }) => name, also: ({ id }) => id },
        taxIds: { of: ({ taxIds }) => taxIds.join(' ') },
        salesman: { of: ({ salesman }) => salesman },
        contracts: { of: ({ contracts }) => contracts },
        installations: { of: ({ installations }) => installations },
        worst: { of: ({ worst = '' }) => worst, match: 'whole' },
        eula: { of: ({ eula }) => eula, match: 'whole' },
      },
    },
    rows: ({ service }) => customerRows(service),
  },
  contracts: {
    for: 'desk.reader',
    listing: {
      key: ({ contract }) => contract,
      sort: 'contract',
      columns: {
        contract: { of: ({ contract }) => contract },
        customer: { of: ({ customerName }) => customerName, also: ({ company }) => company },
        modality: { of: ({ modality }) => modality, match: 'whole' },
        validUntil: { of: ({ validUntil }) => validUntil },
        contracted: { of: ({ contracted }) => contracted },
        distributed: { of: ({ distributed }) => distributed },
        over: { of: ({ over }) => over.length },
      },
    },
    rows: ({ service }) => deskContracts(service),
  },
  deskInstallations: {
    for: 'desk.reader',
    listing: {
      key: ({ id }) => id,
      sort: 'customer',
      counted: ['state'],
      columns: {
        installation: { of: ({ alias }) => alias, also: ({ id }) => id },
        customer: { of: ({ customerName }) => customerName },
        type: { of: ({ type }) => type, match: 'whole' },
        state: { of: ({ state }) => state, match: 'whole' },
        cluster: { of: ({ cluster }) => cluster },
        version: { of: ({ version }) => version },
        lastRefresh: { of: ({ lastRefreshMs }) => lastRefreshMs, kind: 'time' },
        serial: { of: ({ serial }) => serial },
        validUntil: { of: ({ validUntil }) => validUntil },
        units: { of: ({ units }) => units },
        peak: { of: ({ peakPercent }) => peakPercent },
      },
    },
    rows: async ({ service }) => {
      const peaks = await peaksOf(service)
      const all = await showInstallations(service.store.db, service.now())
      return all.map((one) => {
        const peakPercent = peaks.get(one.id)?.percent
        return peakPercent === undefined ? one : { ...one, peakPercent }
      })
    },
  },
  deskEmergencies: {
    for: 'desk.reader',
    listing: {
      key: ({ installation, day }) => `${installation} ${day}`,
      sort: '-day',
      columns: {
        day: { of: ({ day }) => day },
        installation: { of: ({ installation }) => installation },
        customer: { of: ({ customerName }) => customerName },
        number: { of: ({ number }) => number },
        by: { of: ({ by }) => by },
        reason: { of: ({ reason }) => reason },
      },
    },
    rows: ({ service }) =>
      service.store.db
        .selectFrom('emergencies')
        .innerJoin('installations', 'installations.id', 'emergencies.installation')
        .innerJoin('customers', 'customers.id', 'installations.customer')
        .select([
          'installation',
          'day',
          'number',
          'issuedBy as by',
          'reason',
          'byPhone',
          'customers.name as customerName',
        ])
        .execute(),
  },
  hardlocks: {
    for: 'desk.reader',
    listing: {
      key: ({ installation, serial }) => `${installation} ${serial}`,
      sort: 'customer',
      columns: {
        serial: { of: ({ serial }) => serial },
        customer: { of: ({ customerName }) => customerName },
        installation: { of: ({ installation }) => installation },
        kind: { of: ({ kind }) => kind, match: 'whole' },
        role: { of: ({ role }) => role, match: 'whole' },
        term: { of: ({ term }) => term },
        state: { of: ({ state }) => state, match: 'whole' },
      },
    },
    rows: async ({ service }) => {
      const rows = await service.store.db
        .selectFrom('installations')
        .innerJoin('customers', 'customers.id', 'installations.customer')
        .select(['installations.id', 'hardlock', 'customers.name as customerName'])
        .where('hardlock', 'is not', null)
        // Released installations are left out, because their hardlock has moved to the new id.
        .where('state', '!=', 'released')
        .execute()
      return rows.flatMap(({ customerName, ...row }) => hardlockRows(row, customerName))
    },
  },
  mails: {
    for: 'desk.reader',
    listing: {
      key: ({ id }) => id,
      sort: '-at',
      counted: ['state'],
      columns: {
        at: { of: ({ atMs }) => atMs, kind: 'time' },
        to: { of: ({ to }) => to },
        template: { of: ({ template }) => template, match: 'whole' },
        state: { of: ({ state }) => state, match: 'whole' },
        tries: { of: ({ tries }) => tries },
        error: { of: ({ error }) => error },
      },
    },
    rows: ({ service: { store, settings } }) =>
      latestFirst(
        store.db,
        'mails',
        async (before, size) => {
          const rows = await store.db
            .selectFrom('mails')
            .select(['id', 'recipient as to', 'template', 'state', 'tries', 'error', 'atMs'])
            .$if(before !== undefined, (query) => query.where('id', '<', before!))
            .orderBy('id', 'desc')
            .limit(size)
            .execute()
          return rows.map(({ error, ...row }) => ({
            ...row,
            ...(error !== '' && { error }),
            ...(canPassOn(settings, row) && { canPassOn: true }),
          }))
        },
        ({ id }) => id,
      ),
  },
  audit: {
    for: 'desk.reader',
    listing: {
      key: ({ seq }) => seq,
      sort: '-seq',
      columns: {
        seq: { of: ({ seq }) => seq },
        at: { of: ({ atMs }) => atMs, kind: 'time' },
        by: { of: ({ by }) => by },
        action: { of: ({ action }) => action, match: 'whole' },
        customer: { of: ({ customer }) => customer },
        target: { of: ({ target }) => target },
        detail: { of: ({ detail }) => detail },
      },
    },
    rows: ({ service: { store } }) =>
      latestFirst(
        store.db,
        'audit',
        (before, size) =>
          store.db
            .selectFrom('audit')
            .select(['seq', 'atMs', 'doneBy as by', 'action', 'customer', 'target', 'detail'])
            .$if(before !== undefined, (query) => query.where('seq', '<', before!))
            .orderBy('seq', 'desc')
            .limit(size)
            .execute(),
        ({ seq }) => seq,
      ),
  },
}
