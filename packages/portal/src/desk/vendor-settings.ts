import { HttpError } from '@tranca/http'
import { dayOf } from '@tranca/license-key'
import {
  id as anyId,
  boolean,
  integer,
  list,
  oneOf,
  optional,
  record as shape,
} from '@tranca/license-key/shape'
import type { Catalog } from '@tranca/vendor'
import type { CatalogState, Question, StoppedContract } from '../api/index.ts'
import { checkAudit, record } from '../audit.ts'
import { file, nothing, sentence } from '../checks.ts'
import { catalogOf, readCatalog } from '../contracts/catalog.ts'
import { currentEula } from '../contracts/eula.ts'
import { stoppedContracts } from '../contracts/key-fault.ts'
import { factorIdOf } from '../people/members.ts'
import { invalid, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import { json } from '../store/store.ts'
import { lockWriters, mustBeAsSeen } from '../versions.ts'
import { customerRows } from './customers.ts'
import { signingKeysOf } from './keys.ts'

const CATALOG_SIZE_MAX = 900_000
const EULA_SIZE_MAX = 200_000
const catalogsShown = 50
const STOPPED_SHOWN = 100

/** The vendor's own things: catalog, terms of use, keys, people, audit. */
export const vendorSettingReads: Pick<ReadRoutes, 'catalog' | 'eulas' | 'keys' | 'desk' | 'auditCheck'> = {
  catalog: {
    for: 'desk.reader',
    check: nothing,
    answer: async ({ service }) => {
      const rows = await service.store.db
        .selectFrom('catalogs')
        .selectAll()
        .orderBy('version', 'desc')
        .limit(catalogsShown)
        .execute()
      const [current, ...earlier] = rows.map(
        ({ text, version, publishedMs, publishedBy: by }): CatalogState => {
          const { name, products, features } = readCatalog(text)
          return { name, version, publishedMs, by, products: products.length, features: features.length }
        },
      )
      const text = rows[0]?.text ?? `${JSON.stringify(await catalogOf(service.store.db), null, 2)}\n`
      return { ...(current && { current }), earlier, text }
    },
  },
  eulas: {
    for: 'desk.reader',
    check: nothing,
    answer: async ({ service }) => {
      const { db } = service.store
      const customers = await customerRows(service)
      const [rows, accepted] = await Promise.all([
        db.selectFrom('eulas').selectAll().orderBy('fromMs', 'desc').execute(),
        db
          .selectFrom('acceptances')
          .select((e) => ['eula', e.fn.countAll<string>().as('count')])
          .where('accepted', '=', true)
          .groupBy('eula')
          .execute(),
      ])
      const counts = new Map(accepted.map(({ eula, count }) => [eula, Number(count)]))
      const eulas = rows.map(({ id, version, fromMs, texts }) => ({
        id,
        version,
        language: texts.map(({ language }) => language).join(', '),
        fromMs,
        accepted: counts.get(id) ?? 0,
        customers: customers.length,
      }))
      const isAsked = (await currentEula(db, service.now())) !== undefined
      return {
        eulas,
        customers: customers.length,
        pending: isAsked ? customers.filter(({ eula }) => eula === 'pending') : [],
      }
    },
  },
  keys: { for: 'desk.reader', check: nothing, answer: ({ service }) => signingKeysOf(service) },
  desk: {
    for: 'desk.reader',
    check: nothing,
    answer: async ({ service }) => {
      const rows = await service.store.db
        .selectFrom('people')
        .select(['email', 'name', 'desk', 'password', 'totp'])
        .where('desk', 'is not', null)
        .orderBy('name')
        .execute()
      return {
        people: rows.map(({ desk, password, totp, ...person }) => ({
          ...person,
          ...(totp !== '' && { factor: factorIdOf(totp) }),
          role: desk!,
          ...(password === '' && { isInvited: true }),
        })),
      }
    },
  },
  auditCheck: { for: 'desk.reader', check: nothing, answer: ({ service }) => checkAudit(service.store.db) },
}

type EulaTexts = Question<'publishEula'>['texts']

export const vendorSettingActions: Pick<ActionRoutes, 'publishCatalog' | 'publishEula' | 'retryMail'> = {
  publishCatalog: {
    for: 'desk.supervisor',
    check: shape<Question<'publishCatalog'>>({
      text: file(CATALOG_SIZE_MAX),
      preview: optional(boolean),
      version: optional(integer({ min: 0, max: Number.MAX_SAFE_INTEGER })),
    }),
    answer: async ({ service, email }, { text, preview = false, version: seen }) => {
      const next = readCatalog(text)
      return service.store.change(async (tx) => {
        // The lock also holds back imports of contracts, because they are checked against the catalog.
        await lockWriters(tx, 'contracts')
        const last = await tx
          .selectFrom('catalogs')
          .select('version')
          .orderBy('version', 'desc')
          .limit(1)
          .executeTakeFirst()
        mustBeAsSeen('the catalog', 'version', seen, last?.version ?? 0)
        const contracts = await tx.selectFrom('contracts').selectAll().orderBy('id').execute()
        const before = await catalogOf(tx)
        const stopped = stoppedContracts(
          contracts,
          { before, after: next },
          ({ validUntil, utcOffsetMinutes }) => validUntil >= dayOf(service.now(), utcOffsetMinutes),
        )
        if (stopped.length > 0) throw stopsContracts(stopped)
        const { changes, products } = changesOf(before, next)
        const isAll = changes.some((change) => !change.startsWith('product '))
        const touched = contracts.filter((one) => isAll || one.products.some(({ id }) => products.has(id)))
        if (!preview && changes.length > 0) {
          const version = (last?.version ?? 0) + 1
          const row = { version, text, publishedMs: service.now(), publishedBy: email }
          await tx.insertInto('catalogs').values(row).execute()
          const detail = { version, changes: changes.slice(0, 100) }
          await record(tx, { by: email, action: 'publishCatalog', target: 'catalog', detail }, service.now())
        }
        return { changes, contracts: touched.map(({ id }) => id) }
      })
    },
  },
  publishEula: {
    for: 'desk.supervisor',
    check: shape<Question<'publishEula'>>({
      needsUsage: optional(boolean),
      version: anyId,
      fromMs: integer({ min: 0, max: Number.MAX_SAFE_INTEGER }),
      texts: list(
        shape<EulaTexts[number]>({
          language: oneOf(['pt-BR', 'en']),
          text: file(EULA_SIZE_MAX),
          mandatory: list(sentence, { max: 32 }),
          optional: list(shape<EulaTexts[number]['optional'][number]>({ id: anyId, text: sentence }), {
            max: 32,
            unique: ({ id }) => id,
            of: 'id',
          }),
        }),
        { min: 1, max: 2, unique: ({ language }) => language, of: 'language' },
      ),
    }),
    answer: async ({ service, email }, { version, fromMs, texts, needsUsage = false }) => {
      const id = `eula-${version}`
      await service.store.change(async (tx) => {
        const known = await tx.selectFrom('eulas').select('id').where('id', '=', id).executeTakeFirst()
        if (known !== undefined)
          throw invalid('version', version, 'a new version: people have accepted that one')
        // The latest start decides which version is in force, so a correction of the same day begins just after the other.
        const starts = (await tx.selectFrom('eulas').select('fromMs').execute()).map((one) => one.fromMs)
        let startMs = fromMs
        while (starts.includes(startMs)) startMs += 1
        await tx
          .insertInto('eulas')
          .values({ id, version, fromMs: startMs, texts: json(texts), needsUsage })
          .execute()
        await record(tx, { by: email, action: 'publishEula', target: id, detail: { fromMs } }, service.now())
      })
      return { eula: id }
    },
  },
  retryMail: {
    for: 'desk.clerk',
    check: shape({ id: integer({ min: 1, max: Number.MAX_SAFE_INTEGER }) }),
    answer: async ({ service }, { id }) => {
      const { numUpdatedRows } = await service.store.db
        .updateTable('mails')
        .set({ state: 'waiting', tries: 0, nextMs: service.now() })
        .where('id', '=', id)
        .where('state', '=', 'failed')
        .executeTakeFirst()
      if (numUpdatedRows === 0n) throw unknown('mail', String(id))
      return undefined
    },
  },
}

function stopsContracts(stopped: readonly StoppedContract[]): HttpError {
  const [{ contract, cause, product }] = stopped as [StoppedContract]
  const [value, expected] = {
    removed: [`no product ${product}`, `product ${product}, which contract ${contract} has`],
    nature: [
      `another nature of product ${product}`,
      `a nature that fits what contract ${contract} has of it`,
    ],
    size: [
      'too large',
      `fewer or shorter products, features and modules, for the key of contract ${contract}`,
    ],
  }[cause]
  const contracts = stopped.slice(0, STOPPED_SHOWN)
  const names = contracts.map((one) => one.contract).join(', ')
  const message = `products is ${value}, expected ${expected}; contracts without refreshes: ${stopped.length} (${names})`
  const detail = { field: 'products', value, expected, contracts, count: stopped.length }
  return new HttpError(400, 'invalid', message, detail)
}

/** What a new catalog changes, and the products that it changes. */
function changesOf(
  before: Catalog,
  after: Catalog,
): { readonly changes: readonly string[]; readonly products: ReadonlySet<number> } {
  const products = compared(before.products, after.products)
  const features = compared(before.features, after.features)
  const modules = compared(before.modules ?? [], after.modules ?? [])
  return {
    changes: [
      ...products.map(({ id, how }) => `product ${id} ${how}`),
      ...features.map(({ id, how }) => `feature ${id} ${how}`),
      ...modules.map(({ id, how }) => `module ${id} ${how}`),
    ],
    products: new Set(products.map(({ id }) => Number(id))),
  }
}

function compared(
  before: readonly { readonly id: string | number }[],
  after: readonly { readonly id: string | number }[],
): readonly { readonly id: string | number; readonly how: 'added' | 'changed' | 'removed' }[] {
  const old = new Map(before.map((one) => [one.id, JSON.stringify(one)]))
  const now = new Map(after.map((one) => [one.id, JSON.stringify(one)]))
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((id) => {
    if (old.get(id) === now.get(id)) return []
    return [
      {
        id,
        how: !old.has(id) ? ('added' as const) : now.has(id) ? ('changed' as const) : ('removed' as const),
      },
    ]
  })
}
