import type { RequestOf, ResultOf } from '@tranca/client'
import { ruleText } from '@tranca/messages'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { CliError, complaint } from '../errors.ts'
import { given } from '../given-files.ts'
import { wholeNumber } from '../numbers.ts'
import type { RulesFile } from '../rules-file.ts'
import { askPreview, previewField, sayPreview } from './license-preview.ts'

type Rules = RequestOf<'license.rules'>['rules']
type Rule = Rules[number]
type InForce = ResultOf<'license.rulesGet'>

const VERSION_MAX = 999_999_999
/** The most changed rules that are listed. The others are only counted. */
const CHANGES_SHOWN = 20

interface RulesOptions {
  readonly versions?: boolean
  readonly set?: string
  readonly restore?: string
  readonly dryRun?: boolean
  readonly yes?: boolean
}

export function addLicenseRules(kit: Kit, license: Command): void {
  leaf(
    kit,
    license,
    {
      name: 'rules',
      help: 'help.license.rules',
      args: [['[version]', 'argument.rulesVersion']],
      options: [
        ['--versions', 'option.rulesVersions'],
        ['--set <file>', 'option.rules'],
        ['--restore <version>', 'option.rulesRestore'],
        ['--dry-run', 'option.rulesDryRun'],
        ['-y, --yes', 'option.yes'],
      ],
      shared: 'nodes',
      examples: [
        'tranca license rules',
        'tranca license rules -o json > rules.json',
        'tranca license rules --set rules.json --dry-run',
        'tranca license rules --set rules.json',
        'tranca license rules --versions',
        'tranca license rules 2',
        'tranca license rules --restore 2',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    rules,
  )
}

async function rules(context: Context, options: RulesOptions, versionText?: string): Promise<void> {
  const { set, restore, versions, dryRun } = options
  if ([versionText, versions, set, restore].filter((each) => each !== undefined).length > 1) {
    throw complaint('oneOfThem', { flags: '[version], --versions, --set, --restore' })
  }
  if (set !== undefined) {
    const { readRules } = await import('../rules-file.ts')
    return replace(
      context,
      options,
      given('--set', () => readRules(set)),
    )
  }
  if (restore !== undefined) {
    const wanted = wholeNumber('--restore', restore, 1, VERSION_MAX)!
    return replace(context, options, { rules: (await versionOf(context, wanted)).rules })
  }
  if (dryRun) throw complaint('dryRunAlone')
  if (versions) return list(context)
  const version = wholeNumber('[version]', versionText, 1, VERSION_MAX)
  const found =
    version === undefined ? await context.ask({ op: 'license.rulesGet' }) : await versionOf(context, version)
  show(context, found)
}

function show({ out, texts }: Context, found: InForce): void {
  out.data(found, () => {
    out.line(texts.get('say.rulesVersion', { version: found.version }))
    out.line(texts.get('say.usageKept', { days: found.usageDays }))
    out.line('')
    out.table(
      ['rule', 'product'],
      found.rules.map((rule) => cellsOf(rule, texts)),
    )
  })
}

const cellsOf = (rule: Rule, texts: Context['texts']) => [
  ruleText({ ...rule, product: 0 }, texts),
  rule.product === 0 ? undefined : rule.product,
]

async function list(context: Context): Promise<void> {
  const { out } = context
  const { versions } = await context.ask({ op: 'license.rulesVersions' })
  out.data(versions, () => {
    out.table(
      ['version', 'when', 'rules', 'by'],
      versions.map((each) => [each.version, formatMoment(each.atMs), each.count, each.by]),
    )
  })
}

/** Returns an earlier version of the license rules. Throws if the cluster no longer keeps it. */
async function versionOf(context: Context, version: number): Promise<InForce> {
  const { versions } = await context.ask({ op: 'license.rulesVersions', version })
  const { rules, usageDays } = versions[0] ?? {}
  if (rules === undefined || usageDays === undefined) {
    throw new CliError('unknownRulesVersion', `version ${version} is not kept`, { version })
  }
  return { version, rules, usageDays }
}

/** Replaces the license rules. It first shows the changes and the grants that would end, and asks. */
async function replace(context: Context, options: RulesOptions, wanted: RulesFile): Promise<void> {
  const { out, texts } = context
  const { rules, usageDays } = wanted
  const found = await context.ask({ op: 'license.rulesGet' })
  const { version } = found
  if (wanted.version !== undefined && wanted.version !== version) {
    throw new CliError('versionDiffers', `version ${version} is in force`, { version })
  }
  const preview = await askPreview(context, { rules })
  const isWhole = typeof preview === 'object' && preview.complete
  const { ended, grants } = isWhole ? preview : await context.ask({ op: 'license.rulesTry', rules })
  const added = without(rules, found.rules)
  const removed = without(found.rules, rules)
  const sayChanges = () => {
    const changes = [
      ...added.map((rule) => [out.word('ruleAdded'), ...cellsOf(rule, texts)]),
      ...removed.map((rule) => [out.word('ruleRemoved'), ...cellsOf(rule, texts)]),
    ]
    if (changes.length === 0) out.line(texts.get('say.rulesSame'))
    else out.table(['change', 'rule', 'product'], changes.slice(0, CHANGES_SHOWN))
    const more = changes.length - CHANGES_SHOWN
    if (more > 0) out.line(texts.get('say.rulesMore', { count: more }))
    if (usageDays !== undefined && usageDays !== found.usageDays) {
      out.line(texts.get('say.usageKept', { days: usageDays }))
    }
    out.line('')
  }
  if (out.form === 'table') sayChanges()
  sayPreview(context, preview, options.dryRun)
  if (options.dryRun) {
    out.data({ version, added, removed, ended, grants, ...previewField(preview) }, () => {
      out.line(texts.get('say.rulesWouldEnd', { ended }))
      out.say('say.dryRun')
    })
    return
  }
  if (usageDays !== undefined && usageDays < found.usageDays) {
    out.warn('say.usageForgotten', { days: usageDays })
  }
  await confirm(context, texts.get('say.rulesAsk', { count: rules.length, ended }), options.yes)
  const deadlineMs = context.timeoutMs
  const result = await context.withSession((session) =>
    session.request({ op: 'license.rules', rules, version: version + 1, usageDays }, { deadlineMs }),
  )
  out.data({ ...result, ...previewField(preview) }, () =>
    out.say('say.rulesSet', { count: rules.length, ...result }),
  )
}

/** The rules of one list that the other one does not have. */
function without(rules: Rules, others: Rules): Rules {
  const known = new Set(others.map(keyOf))
  return rules.filter((rule) => !known.has(keyOf(rule)))
}

const keyOf = ({ kind, product, subject: { type, value }, amount, ms }: Rule) =>
  JSON.stringify([kind, product, type, value, amount, ms])
