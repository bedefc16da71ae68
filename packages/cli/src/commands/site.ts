import type { ResultOf } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { CliError, complaint } from '../errors.ts'
import { wholeNumber } from '../numbers.ts'
import { productOf } from './license-options.ts'
import { askPreview, previewField, sayPreview } from './license-preview.ts'
import { addSiteMember } from './site-member.ts'

interface DelegateOptions {
  readonly product?: string
  readonly min?: string
  readonly max?: string
  readonly dryRun?: boolean
}

type SiteView = ResultOf<'site.list'>['sites'][number]

/**
 * Adds `tranca site`, with which clusters at several places share one contract. This file has the center's commands.
 */
export function addSite(kit: Kit, program: Command): void {
  const site = group(kit, program, 'site', 'help.site')
  leaf(
    kit,
    site,
    {
      name: 'add',
      help: 'help.site.add',
      args: [['<site>', 'argument.site']],
      options: [['--replace', 'option.replaceSite']],
      shared: 'nodes',
      examples: [
        'tranca site add curitiba',
        'tranca site add curitiba --replace',
        'tranca site add recife -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    add,
  )
  leaf(
    kit,
    site,
    {
      name: 'delegate',
      help: 'help.site.delegate',
      args: [['<site>', 'argument.site']],
      options: [
        ['--product <number>', 'option.product'],
        ['--min <count>', 'option.siteMin'],
        ['--max <count>', 'option.siteMax'],
        ['-y, --yes', 'option.yesUnneeded'],
        ['--dry-run', 'option.dryRun'],
      ],
      shared: 'nodes',
      examples: [
        'tranca site delegate curitiba --product 4000 --min 5 --max 20',
        'tranca site delegate curitiba --product 4001 --max 50 --dry-run',
        'tranca site delegate curitiba --product 4000 --max 10 -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    delegate,
  )
  leaf(
    kit,
    site,
    {
      name: 'recall',
      help: 'help.site.recall',
      args: [['<site>', 'argument.site']],
      options: [
        ['--product <number>', 'option.recallProduct'],
        ['-y, --yes', 'option.yesUnneeded'],
        ['--dry-run', 'option.dryRun'],
      ],
      shared: 'nodes',
      examples: [
        'tranca site recall curitiba',
        'tranca site recall curitiba --product 4000',
        'tranca site recall curitiba -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    recall,
  )
  leaf(
    kit,
    site,
    {
      name: 'remove',
      help: 'help.site.remove',
      args: [['<site>', 'argument.site']],
      shared: 'nodes',
      examples: [
        'tranca site remove curitiba',
        'tranca site remove recife -o json',
        'tranca site remove recife --timeout 5s',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, _options: object, name: string) => {
      const left = await context.withSession((session) => session.request({ op: 'site.remove', site: name }))
      context.out.data(left, () => {
        context.out.say('say.siteRemoved', { site: name })
        tellLeft(context, name, [left])
      })
    },
  )
  leaf(
    kit,
    site,
    {
      name: 'list',
      help: 'help.site.list',
      shared: 'nodes',
      examples: ['tranca site list', 'tranca site list -o json', 'tranca site list --lang pt-BR'],
      exits: ['ok', 'usage', 'unreachable'],
    },
    async (context) => {
      const { sites } = await context.ask({ op: 'site.list' })
      context.out.data(sites, () => {
        if (sites.length === 0) context.out.say('say.noSites')
        else
          context.out.table(
            ['site', 'product', 'share', 'units', 'used', 'until', 'contact'],
            sites.flatMap(rowsOf),
          )
      })
    },
  )
  leaf(
    kit,
    site,
    {
      name: 'show',
      help: 'help.site.show',
      args: [['<site>', 'argument.site']],
      shared: 'nodes',
      examples: [
        'tranca site show curitiba',
        'tranca site show curitiba -o json',
        'tranca site show recife --lang pt-BR',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    show,
  )
  addSiteMember(kit, site)
}

async function add(
  context: Context,
  { replace = false }: { readonly replace?: boolean },
  name: string,
): Promise<void> {
  const { out } = context
  const result = await context.withSession((session) =>
    session.request({ op: 'site.add', site: name, replace }),
  )
  out.data(result, () => {
    if (replace) out.say('say.siteReplaced', { site: name })
    else out.say(result.added ? 'say.siteAdded' : 'say.siteKnown', { site: name })
  })
}

async function delegate(context: Context, options: DelegateOptions, name: string): Promise<void> {
  const { out } = context
  const product = productOf('--product', options.product ?? '')
  const { siteUnitsMax } = wireLimits
  const named = wholeNumber('--min', options.min, 0, siteUnitsMax)
  const max = wholeNumber('--max', options.max, 1, siteUnitsMax)
  if (max === undefined) throw complaint('missing', { flag: '--max' })
  // Without `--min`, the site keeps its present minimum, as far as the new maximum allows.
  const share = (await siteNamed(context, name)).products.find((one) => one.product === product)
  const min = named ?? Math.min(share?.min ?? 0, max)
  const preview = await askPreview(context, { share: { site: name, product, min, max } })
  sayPreview(context, preview, options.dryRun)
  if (options.dryRun) return out.data(previewField(preview), () => out.say('say.dryRun'))
  const result = await context.withSession((session) =>
    session.request({ op: 'site.delegate', site: name, product, min, max }),
  )
  out.data({ ...result, ...previewField(preview) }, () => {
    out.say('say.siteDelegated', { site: name, product, min, max })
    if (result.lent > max) tellLeft(context, name, [result])
  })
}

/**
 * Takes a site's units back.
 * Free units return within a minute, and the others when their users leave or their lease ends.
 */
async function recall(
  context: Context,
  options: Pick<DelegateOptions, 'product' | 'dryRun'>,
  name: string,
): Promise<void> {
  const only = options.product === undefined ? undefined : productOf('--product', options.product)
  const { products } = await siteNamed(context, name)
  const asked = products.filter(({ product }) => only === undefined || product === only)
  const previews: object[] = []
  for (const { product } of asked) {
    const preview = await askPreview(context, { share: { site: name, product, min: 0, max: 0 } })
    sayPreview(context, preview, options.dryRun)
    previews.push({ product, ...previewField(preview) })
  }
  if (options.dryRun) return context.out.data(previews, () => context.out.say('say.dryRun'))
  const left = await context.withSession((session) =>
    Promise.all(
      asked.map(({ product }) =>
        session.request({ op: 'site.delegate', site: name, product, min: 0, max: 0 }),
      ),
    ),
  )
  context.out.data(left, () => {
    context.out.say('say.siteRecalled', { site: name })
    tellLeft(context, name, left)
  })
}

interface StillLent {
  readonly lent: number
  readonly untilMs: number
}

function tellLeft({ out }: Context, site: string, all: readonly StillLent[]): void {
  const count = all.reduce((sum, { lent }) => sum + lent, 0)
  if (count === 0) return
  const until = minuteOf(Math.max(...all.map(({ untilMs }) => untilMs)))
  out.say('say.siteStillHas', { site, count, until })
}

async function siteNamed(context: Context, name: string): Promise<SiteView> {
  const { sites } = await context.ask({ op: 'site.list' })
  const found = sites.find(({ site }) => site.toLowerCase() === name.toLowerCase())
  if (found === undefined) throw new CliError('unknownSite', name, { site: name })
  return found
}

async function show(context: Context, _options: object, name: string): Promise<void> {
  const { out } = context
  const site = await siteNamed(context, name)
  out.data(site, () => {
    if (site.joined) out.say('say.siteSeen', { site: site.site, when: minuteOf(site.contactMs) })
    else out.say('say.siteNotSeen', { site: site.site })
    out.table(
      ['product', 'name', 'share', 'units', 'used', 'until'],
      site.products.map((one) => [
        one.product,
        one.name,
        `${one.min}..${one.max}`,
        one.lent,
        one.used,
        minuteOf(one.untilMs),
      ]),
    )
  })
}

function rowsOf({ site, contactMs, products }: SiteView): (string | number)[][] {
  const contact = minuteOf(contactMs)
  if (products.length === 0) return [[site, '', '', '', '', '', contact]]
  return products.map(({ product, min, max, lent, used, untilMs }) => {
    return [site, product, `${min}..${max}`, lent, used, minuteOf(untilMs), contact]
  })
}

/** Formats a time to the minute. The time 0 means "never", and gives an empty text. */
function minuteOf(wallMs: number): string {
  return wallMs === 0 ? '' : formatMoment(wallMs).slice(0, 'YYYY-MM-DD HH:MM'.length)
}
