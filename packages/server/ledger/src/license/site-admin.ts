import { ID_EXPECTED, isId } from '@tranca/license-key'
import { expect } from '@tranca/messages'
import { SITES_MAX } from '../limits.ts'
import type { Read, SessionCommand } from '../operation.ts'
import { type Found, invalid, READY, type Refusal, refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import type { Licenses } from './licenses.ts'
import { natures } from './natures.ts'
import type { Pool } from './pool.ts'
import { Site, type Sites } from './sites.ts'
import { sitesOf } from './tenants.ts'

// This file has the operations with which an administrator of the central cluster registers sites (other clusters of
// the customer), and sets how many license units each may lease. `site-report.ts` handles the requests of the sites
// themselves.

interface Known extends Found {
  readonly site: Site
}

export const siteAdd: SessionCommand<'site.add'> = {
  look({ licenses: { sites } }, _session, { site }) {
    if (!isId(site)) return invalid('site', site, ID_EXPECTED)
    if (sites.find(site) !== undefined || sites.size < SITES_MAX) return READY
    return invalid('site', site, expect('sitesMax', { max: SITES_MAX }))
  },

  take({ licenses: { sites }, core, history }, session, { site: name, replace }) {
    const known = sites.find(name)
    const site = known ?? new Site(name)
    sites.set(site)
    if (site.namespace !== undefined) {
      site.namespace = undefined
      core.rows.mark(site)
    }
    const isReplaced = replace && site.cluster !== ''
    if (isReplaced) {
      site.cluster = ''
      site.returns = 0
    }
    if (known !== undefined && !isReplaced) return { ok: true, value: { added: false } }
    core.rows.mark(site)
    history.write('site.added', { name, by: session.who, value: isReplaced ? 'replaced' : '' })
    return { ok: true, value: { added: known === undefined } }
  },
}

export const siteDelegate: SessionCommand<'site.delegate', Known> = {
  look({ licenses, core }, _session, request) {
    const { site: name, product, min, max } = request
    const known = knownSite(licenses.sites, name)
    if (!known.ok) return known
    const seen = seenIn(core, request)
    const now = known.site.shares.get(product) ?? { min: 0, max: 0 }
    if (seen !== undefined && (seen.min !== now.min || seen.max !== now.max))
      return changedMeanwhile('share', { site: name, product, min: now.min, max: now.max })
    if (max === 0) return known
    const pool = licenses.catalog.pool(product, 'production')
    if (pool === undefined || !pool.listed) return refuse('unknownProduct', { product })
    if (!pool.isCounted)
      return refuse('wrongNature', { product, nature: pool.spec.nature, expected: natures.withUnits })
    return checkShare(licenses.sites, known.site, pool, { min, max }) ?? known
  },

  take({ licenses: { sites }, core, history }, session, { product, min, max }, { site }) {
    if (max === 0) site.shares.delete(product)
    else site.shares.set(product, { min, max })
    core.rows.mark(site)
    history.write('site.delegated', {
      name: site.name,
      by: session.who,
      value: `${product}: ${min}..${max}`,
    })
    return { ok: true, value: stillLent(sites, site.name, product) }
  },
}

function checkShare(
  sites: Sites,
  site: Site,
  { product, total }: Pool,
  { min, max }: { readonly min: number; readonly max: number },
): Refusal | undefined {
  if (max > total) return invalid('max', max, expect('contractUnits', { total }))
  const others = sites.list().filter((other) => other !== site)
  const bound = others.reduce((sum, other) => sum + (other.shares.get(product)?.min ?? 0), 0)
  const free = Math.max(0, total - bound)
  if (min > max) return invalid('min', min, expect('range', { min: 0, max }))
  if (min > free) return invalid('min', min, expect('freeUnits', { free, bound, total }))
  return undefined
}

export const siteRemove: SessionCommand<'site.remove', Known> = {
  look: ({ licenses: { sites } }, _session, { site }) => knownSite(sites, site),

  take({ licenses: { sites }, history }, session, _request, { site }) {
    sites.remove(site)
    history.write('site.removed', { name: site.name, by: session.who })
    return { ok: true, value: stillLent(sites, site.name) }
  },
}

export function knownSite(sites: Sites, name: string): Known | Refusal {
  const site = sites.find(name)
  return site === undefined ? refuse('unknownSite', { site: name }) : { ok: true, site }
}

export const siteList: Read<'site.list'> = (state, _request, _namespace, _wallMs, mayUse) => {
  const { licenses } = state
  const list = sitesOf(state, mayUse).map((site) => ({
    site: site.name,
    joined: site.cluster !== '',
    contactMs: site.contactMs,
    products: productsOf(licenses, site),
  }))
  return { ok: true, value: { sites: list } }
}

function productsOf({ sites, catalog }: Licenses, site: Site) {
  const lent = sites.unitsOf(site.name).map(({ entry }) => entry.seat.pool.product)
  const products = [...new Set([...site.shares.keys(), ...lent])].sort((a, b) => a - b)
  return products.map((product) => {
    const held = stillLent(sites, site.name, product)
    return {
      product,
      name: catalog.pool(product, 'production')?.spec.name ?? '',
      ...(site.shares.get(product) ?? { min: 0, max: 0 }),
      ...held,
      // Cap the use that the site (a remote cluster) last reported at the units that it still leases, because a lease
      // may have ended since that report.
      used: Math.min(site.used.get(product) ?? 0, held.lent),
    }
  })
}

/**
 * Returns how many license units are lent to a site (another cluster of the customer), and when the last lease ends.
 * Without `product`, it counts all products.
 */
function stillLent(sites: Sites, name: string, product?: number): { lent: number; untilMs: number } {
  const units = sites
    .unitsOf(name)
    .map(({ entry }) => entry)
    .filter(({ seat }) => product === undefined || seat.pool.product === product)
  return {
    lent: new Set(units.map(({ seat }) => seat)).size,
    untilMs: Math.max(0, ...units.map(({ untilWallMs }) => untilWallMs)),
  }
}
