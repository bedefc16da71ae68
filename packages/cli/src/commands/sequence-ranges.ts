import type { RequestOf, Session } from '@tranca/client'
import { findSequence } from '@tranca/settlement'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint, usage } from '../errors.ts'
import { warnGiven } from '../given-options.ts'
import { rangesOf } from '../site/numbers.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import {
  type DefinitionOptions,
  definitionOf,
  definitionOptions,
  newCounterOption,
  offsetOf,
  type ScopeOptions,
  scopeOf,
  scopeOptions,
} from './sequence-options.ts'
import { needReason } from './sequence-set.ts'

type AuthorizeOptions = ScopeOptions &
  DefinitionOptions & {
    readonly reason?: string
    readonly validFrom?: string
    readonly validUntil?: string
    readonly attachment?: string
    readonly clear?: boolean
    readonly site?: string
  }

/** The validity of an authorized range that never expires. Such a range needs no offset from UTC. */
const ALWAYS = { validFrom: '0000-01-01', validUntil: '9999-12-31' } as const

type Range = RequestOf<'sequence.authorize'>['ranges'][number]

/** Adds `sequence authorize` and `sequence ranges`, for countries whose tax authority hands out ranges of numbers. */
export function addRanges(kit: Kit, sequence: Command): void {
  const place = scopeOptions.slice(0, 2)
  leaf(
    kit,
    sequence,
    {
      name: 'authorize',
      help: 'help.sequence.authorize',
      args: [
        ['<name>', 'argument.sequence'],
        ['[from]', 'argument.from'],
        ['[to]', 'argument.to'],
      ],
      options: [
        ['--valid-from <day>', 'option.rangeFrom'],
        ['--valid-until <day>', 'option.rangeUntil'],
        ['--attachment <text>', 'option.attachment'],
        ['--site <name>', 'option.rangeSite'],
        ['--clear', 'option.clearRanges'],
        ['--reason <text>', 'option.reason'],
        ...place,
        newCounterOption,
        ...definitionOptions,
      ],
      shared: 'namespace',
      examples: [
        "tranca sequence authorize folio 000001 005000 --valid-from 2026-01-19 --valid-until 2028-01-19 --utc-offset -05:00 --reason 'resolution 18764'",
        "tranca sequence authorize folio 005001 009000 --number-prefix SETP --valid-from 2027-06-01 --valid-until 2029-06-01 --attachment CAF-77 --reason 'new CAF'",
        "tranca sequence authorize nf 500000001 600000000 --site curitiba --company 01 --branch 0101 --reason 'new branch'",
        "tranca sequence authorize folio --clear --reason 'not needed any more'",
        "tranca sequence authorize nf --clear --site curitiba --reason 'no branch after all'",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    authorize,
  )
  leaf(
    kit,
    sequence,
    {
      name: 'ranges',
      help: 'help.sequence.ranges',
      args: [['<name>', 'argument.sequence']],
      options: place,
      shared: 'namespace',
      examples: [
        'tranca sequence ranges folio',
        'tranca sequence ranges folio --company 01',
        'tranca sequence ranges folio -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: ScopeOptions, name: string) => {
      const { out, namespace } = context
      const scope = await counterMeant(context, options, name, 'known')
      const { ranges } = await context.ask({
        op: 'sequence.ranges',
        namespace,
        name,
        scope: scopeOf(options),
      })
      out.data(ranges, () => {
        out.table(
          [
            'prefix',
            'from',
            'to',
            'site',
            'left',
            'state',
            'validFrom',
            'validUntil',
            'runsOutOn',
            'attachment',
          ],
          ranges.map((one) => [
            one.prefix,
            one.from,
            one.to,
            one.site,
            one.left,
            out.word(`range.${one.state}`),
            one.validFrom,
            one.validUntil,
            one.runsOutOn,
            one.attachment,
          ]),
        )
        out.say('counter.named', { counter: counterText(context, name, scope) })
      })
    },
  )
}

/**
 * Adds an authorized range to a counter.
 * Giving the same numbers again corrects that range, which keeps its prefix and attachment unless new ones are given.
 */
async function authorize(
  context: Context,
  options: AuthorizeOptions,
  name: string,
  from: string | undefined,
  to: string | undefined,
): Promise<void> {
  const { out, owner, timeoutMs: deadlineMs } = context
  const reason = needReason(options.reason)
  const added = options.clear === true ? [] : [rangeFrom(options, from, to)]
  const [{ validUntil } = { validUntil: undefined }] = added
  // Allow a range that ended yesterday in UTC, because it may still be that day in the sequence's time zone.
  const yesterday = new Date(context.io.now() - 86_400_000).toISOString().slice(0, 10)
  if (validUntil !== undefined && /^\d{4}-\d\d-\d\d$/.test(validUntil) && validUntil < yesterday) {
    throw complaint('validityOver', { validUntil })
  }
  if (options.clear === true && from !== undefined) throw complaint('notWithClear', { from })
  // Here `--number-prefix` belongs to the authorized range, so it is left out of the sequence's definition.
  const { numberPrefix: _prefix, ...definition } = options
  const { namespace } = context
  const scope = await counterMeant(context, options, name, options.clear === true ? 'known' : 'creates')
  const known = await context.withAdmin((admin) =>
    rangesOf(admin, { namespace, name, scope: scopeOf(options) }),
  )
  if (options.clear === true)
    warnGiven(context, options, ['attachment', 'validFrom', 'validUntil'], 'unusedWith', '--clear')
  // A new sequence takes its width from the first number of the range.
  const width = known === undefined && from !== undefined ? { width: String(from.length) } : {}
  const { spec } = definitionOf(context, { ...width, ...definition }, 'gapless')
  const others = (known ?? []).filter((one) => {
    if (options.clear === true) return !isAt(one, options.site)
    return !added.some(({ from, to }) => one.from === from && one.to === to)
  })
  const corrected = added.map((range) => {
    const before = known?.find((one) => one.from === range.from && one.to === range.to)
    const prefix = options.numberPrefix ?? before?.prefix ?? ''
    return { ...range, prefix, attachment: options.attachment ?? before?.attachment ?? '' }
  })
  const ranges = [...others, ...corrected].sort((a, b) => (a.from < b.from ? -1 : 1))
  const request = { op: 'sequence.authorize', owner, name, scope: scopeOf(options), ranges, reason } as const
  const { count } = await context.withSession(async (session) => {
    if (options.utcOffset !== undefined) await stateOffset(context, session, name, options.utcOffset)
    return session.request({ ...request, ...(spec && { spec }) }, { deadlineMs })
  })
  const { site } = options
  const sites =
    site === undefined || options.clear === true ? [] : (await context.ask({ op: 'site.list' })).sites
  if (sites.length > 0 && !sites.some((one) => isAt(one, site))) {
    const names = sites.map((one) => one.site).join(', ')
    out.warn('say.noSuchSite', { ...scopeOf(options), namespace, name, site: site!, sites: names })
  }
  const counter = counterText(context, name, scope)
  out.data({ name, scope, ranges, count }, () => {
    if (ranges.length === 0) return out.say('say.rangesCleared', { counter })
    if (options.clear === true) return out.say('say.rangesStay', { counter, count: ranges.length })
    if (site === undefined) return out.say('say.authorized', { counter, ranges: ranges.length, count })
    const given = { name, from, to, site }
    out.say('say.rangeCovers', { company: `'${scope.company}'`, branch: `'${scope.branch}'` })
    if (sites.some((one) => isAt(one, site))) {
      return out.say('say.numbersForSite', given)
    }
    out.say('say.numbersAtSite', { ...given, ...ALWAYS })
  })
}

/** Gives an existing sequence the offset of `--utc-offset`, if nobody has stated one yet. */
async function stateOffset(context: Context, session: Session, name: string, text: string): Promise<void> {
  const { namespace, texts, timeoutMs: deadlineMs } = context
  const before = (await findSequence(session, namespace, name))?.spec
  if (before === undefined) return
  const spec = { ...before, ...offsetOf(context, text) }
  if (before.lacksOffset) await session.request({ op: 'sequence.define', name, spec }, { deadlineMs })
  else if (spec.utcOffsetMinutes !== before.utcOffsetMinutes)
    throw usage(texts.get('sequence.otherOffset', { name, text }))
}

/** Returns true if a range belongs to the site `name`, ignoring letter case. Undefined means this cluster. */
function isAt({ site }: { readonly site?: string | undefined }, name: string | undefined): boolean {
  return site?.toLowerCase() === name?.toLowerCase()
}

function rangeFrom(options: AuthorizeOptions, from: string | undefined, to: string | undefined): Range {
  const { attachment = '', numberPrefix: prefix = '', site } = options
  if (from === undefined || to === undefined) throw complaint('missing', { flag: '<from> and <to>' })
  // A range for a site needs no dates here, because the site sets its validity.
  const { validFrom, validUntil } = {
    ...(site && ALWAYS),
    ...options,
  }
  if (validFrom === undefined) throw complaint('noFirstDay')
  if (validUntil === undefined) throw complaint('noLastDay')
  return { prefix, from, to, validFrom, validUntil, attachment, ...(site !== undefined && { site }) }
}
