import { periodPartsIn } from '@tranca/protocol/internal'
import { findSequence } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint } from '../errors.ts'
import { refuseUnnamedNamespace } from '../numbering/other-namespaces.ts'
import { wholeNumber } from '../numbers.ts'
import {
  type DefinitionOptions,
  definitionOptions,
  offsetOf,
  specOf,
  warnOfPlaceholder,
  warnOfStart,
} from './sequence-options.ts'

interface ConfigureOptions extends DefinitionOptions {
  readonly jumpMax?: string
  readonly declareGaps?: string
  readonly chained?: string
  readonly dismissWarnings?: boolean
}

/** Adds `sequence configure`, which changes only the settings that are given. */
export function addConfigure(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'configure',
      help: 'help.sequence.configure',
      args: [['<name>', 'argument.sequence']],
      options: [
        ['--jump-max <count>', 'option.jumpMax'],
        ['--declare-gaps <yes|no>', 'option.mustFile'],
        ['--chained <yes|no>', 'option.chained'],
        ['--dismiss-warnings', 'option.dismissWarnings'],
        // The help shows no defaults here, because a setting that is not given stays as it is.
        ...definitionOptions
          .filter(([flag]) => !flag.startsWith('--seed'))
          .map(([flag, text]) => [flag, text] as const),
      ],
      shared: 'namespace',
      examples: [
        'tranca sequence configure invoices --jump-max 50000',
        'tranca sequence configure nf --declare-gaps yes',
        'tranca sequence configure ft --chained yes --kind gapless --width 9',
        "tranca sequence configure ft --number-prefix 'FT A/' --utc-offset +01:00",
        'tranca sequence configure invoices --dismiss-warnings -n homologation',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    configure,
  )
}

async function configure(context: Context, options: ConfigureOptions, name: string): Promise<void> {
  const { out, namespace, timeoutMs: deadlineMs } = context
  const jumpMax = wholeNumber('--jump-max', options.jumpMax, 0, Number.MAX_SAFE_INTEGER)
  const mustFile = yesOrNo('--declare-gaps', options.declareGaps)
  const chained = yesOrNo('--chained', options.chained)
  const settings = {
    ...(jumpMax !== undefined && { jumpMax }),
    ...(mustFile !== undefined && { mustFile }),
    ...(chained !== undefined && { chained }),
    ...(options.dismissWarnings === true && { dismissWarnings: true }),
  }
  const { kind, digits, width, start, reset, numberPrefix: prefix, utcOffset } = options
  const zone = offsetOf(context, utcOffset)
  const hasSettings = Object.keys(settings).length > 0
  const hasForm = [kind, digits, width, start, reset].some((given) => given !== undefined)
  const defines = hasForm || prefix !== undefined || utcOffset !== undefined
  if (!hasSettings && !defines) throw complaint('noSetting')
  // Check the options before connecting, so that a wrong one is reported even if the cluster is down.
  specOf(options, 'gapless')
  warnOfPlaceholder(context, options)
  if (hasForm || (defines && hasSettings)) await refuseUnnamedNamespace(context)
  await context.withSession(async (session) => {
    const before = defines ? (await findSequence(session, namespace, name))?.spec : undefined
    // A prefix or an offset alone does not create an unknown sequence, because its name may be mistyped.
    const isUnknown = before === undefined && !hasForm && !hasSettings
    if (defines && !isUnknown) {
      const spec = { ...specOf(options, 'gapless', before), ...zone }
      const { sharedPrefix } = await session.request({ op: 'sequence.define', name, spec }, { deadlineMs })
      if (start !== undefined || reset !== undefined) warnOfStart(context, spec)
      const hasPlaceholders = periodPartsIn(spec.prefix ?? '').length > 0
      if (sharedPrefix !== undefined)
        out.warn(hasPlaceholders ? 'sequence.pastPrefixShared' : 'sequence.prefixShared', {
          prefix: printable(sharedPrefix),
        })
      if (
        hasPlaceholders &&
        prefix !== undefined &&
        !(await findSequence(session, namespace, name))?.spec.hasPeriodPrefix
      )
        out.warn(spec.reset === 'never' ? 'sequence.prefixWithoutReset' : 'sequence.prefixLiteral')
    }
    if (hasSettings || isUnknown)
      await session.request({ op: 'sequence.configure', name, ...settings }, { deadlineMs })
  })
  out.data({ name, ...settings, prefix, utcOffsetMinutes: zone.utcOffsetMinutes }, () =>
    out.say('say.configured', { name }),
  )
}

function yesOrNo(flag: string, text: string | undefined): boolean | undefined {
  if (text === undefined) return undefined
  const isYes = ['yes', 'sim'].includes(text)
  if (isYes || ['no', 'não', 'nao'].includes(text)) return isYes
  throw complaint('notEither', { flag, text, some: 'yes', last: 'no' })
}
