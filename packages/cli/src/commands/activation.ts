import { writeFileSync } from 'node:fs'
import type { Admin, ResultOf } from '@tranca/client'
import { type KeyBody, parseKeyFile } from '@tranca/license-key'
import {
  activationCauses,
  checkInstallationId,
  checkOneTimeCode,
  refusalText,
  requestLinkOf,
} from '@tranca/license-key/activation'
import { FieldError } from '@tranca/license-key/shape'
import type { Command } from 'commander'
import { renderUnicodeCompact } from 'uqr'
import { type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { complaint, failed, usage } from '../errors.ts'
import { sayChanges } from './key-changes.ts'

/**
 * The timeout of an activation request. It is long because the leader may try two addresses of the vendor's service.
 */
const SERVICE_DEADLINE_MS = 45_000

type ServiceAnswer = ResultOf<'activation.refresh'>

/** Adds `tranca activate`, and `tranca request` for clusters that cannot reach the vendor. */
export function addActivation(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'activate',
      help: 'help.activate',
      args: [['<id>', 'argument.installationId']],
      options: [
        ['--code <code>', 'option.code'],
        ['--out <file>', 'option.activateOut'],
      ],
      shared: 'nodes',
      examples: [
        'tranca activate TR-7K2M-9QXA-C4WD-0T6E',
        'tranca activate TR-7K2M-9QXA-C4WD-0T6E --code 4H7K-M2QX',
        'tranca activate TR-7K2M-9QXA-C4WD-0T6E --code 4H7K-M2QX --out request.json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    activate,
  )
  leaf(
    kit,
    program,
    {
      name: 'request',
      help: 'help.request',
      options: [
        ['--out <file>', 'option.requestOut'],
        ['--code', 'option.requestCode'],
      ],
      shared: 'nodes',
      examples: ['tranca request --out request.json', 'tranca request --code', 'tranca request -o json'],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    request,
  )
}

/** Adds `tranca key refresh`, `emergency` and `release`. */
export function addKeyService(kit: Kit, key: Command): void {
  leaf(
    kit,
    key,
    {
      name: 'refresh',
      help: 'help.key.refresh',
      options: [['--dry-run', 'option.dryRun']],
      shared: 'nodes',
      examples: ['tranca key refresh', 'tranca key refresh --dry-run', 'tranca key refresh -o json'],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    refresh,
  )
  leaf(
    kit,
    key,
    {
      name: 'emergency',
      help: 'help.key.emergency',
      options: [
        ['--reason <text>', 'option.emergencyReason'],
        ['--out <file>', 'option.emergencyOut'],
      ],
      shared: 'nodes',
      examples: [
        'tranca key emergency --reason "the contract ended on Friday"',
        'tranca key emergency --reason "both servers burnt" --out /etc/tranca/emergency.json',
        'tranca key emergency --reason "the contract ended on Friday" -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    emergency,
  )
  leaf(
    kit,
    key,
    {
      name: 'release',
      help: 'help.key.release',
      options: [['-y, --yes', 'option.yes']],
      shared: 'nodes',
      examples: ['tranca key release', 'tranca key release --yes', 'tranca key release --yes -o json'],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    release,
  )
}

async function activate(
  context: Context,
  options: { code?: string; out?: string },
  given: string,
): Promise<void> {
  const { io, out, texts } = context
  const installationId = checked('<id>', () => checkInstallationId(given, '<id>'))
  const typed = options.code ?? (await io.ask?.(texts.get('say.code')))
  const code = checked('--code', () => checkOneTimeCode(typed, '--code'))
  const { out: path } = options
  if (path !== undefined) {
    const made = await context.withAdmin((admin) =>
      admin.request({ op: 'activation.request', installationId, code }),
    )
    writeFile('--out', path, made.file)
    return out.data(made, () => out.say('say.requestWritten', { file: path }))
  }
  await context.withAdmin(async (admin) => {
    const before = await installedKey(admin)
    const answer = await admin.request({ op: 'activation.activate', installationId, code }, deadline(context))
    out.data(answer, () => {
      sayNews(context, answer, before)
      const { serial, validity } = answer
      out.say('say.activated', { id: installationId, serial, state: out.word(validity) })
    })
  })
}

/** Checks a typed installation id or one-time code by its check character, and turns a mistake into a usage error. */
function checked<T>(name: string, check: () => T): T {
  try {
    return check()
  } catch (error) {
    if (!(error instanceof FieldError)) throw error
    throw complaint('expected', { subject: `${name}: ${error.value}`, expected: error.expected })
  }
}

async function refresh(context: Context, { dryRun = false }: { dryRun?: boolean }): Promise<void> {
  const { out } = context
  await context.withAdmin(async (admin) => {
    const before = await installedKey(admin)
    const answer = await admin.request({ op: 'activation.refresh', dryRun }, deadline(context))
    out.data(answer, () => {
      sayNews(context, answer, before)
      if (dryRun) out.say('say.dryRun')
      else sayRefreshed(context, answer)
    })
  })
}

function sayRefreshed({ out }: Context, { serial, validity, nextMs }: ServiceAnswer): void {
  const next = nextMs === undefined ? undefined : formatMoment(nextMs)
  out.say('say.refreshed', { serial, state: out.word(validity), next })
  // The vendor has just answered, so a key that is still in contingency must have reached its end.
  if (validity === 'contingency') out.warn('say.contractEnds')
}

async function emergency(context: Context, options: { reason?: string; out?: string }): Promise<void> {
  const { out, texts } = context
  const { reason, out: path } = options
  if (reason === undefined) throw usage(`--reason: ${texts.get('option.emergencyReason')}`)
  const answer = await context.withAdmin((admin) =>
    admin.request({ op: 'activation.emergency', reason }, deadline(context)),
  )
  if (path !== undefined) writeFile('--out', path, answer.file ?? '')
  out.data(answer, () => {
    const { installed, serial, validity, emergencyLeft: left } = answer
    // The vendor gives the same emergency key for the same day, so the cluster may have it already.
    if (installed) out.say('say.keyInstalled', { serial, state: out.word(validity) })
    else out.say('say.emergencyKnown')
    if (path !== undefined) out.say('say.emergencyFile', { file: path })
    if (left !== undefined) out.say('say.emergencyLeft', { left })
  })
}

async function release(context: Context, options: { yes?: boolean }): Promise<void> {
  const { out, texts } = context
  await context.withAdmin(async (admin) => {
    const { installationId: id } = await admin.request({ op: 'activation.get' })
    if (id !== '') await confirm(context, texts.get('say.idReleaseAsk', { id }), options.yes)
    const answer = await admin.request({ op: 'activation.release', seen: id }, deadline(context))
    out.data(answer, () => out.say('say.idReleased', { id }))
  })
}

async function request(context: Context, options: { out?: string; code?: boolean }): Promise<void> {
  const { out, texts } = context
  const [made, { installationId }] = await context.withAdmin(async (admin) => [
    await admin.request({ op: 'activation.request', sendUsage: options.code !== true }),
    await admin.request({ op: 'activation.get' }),
  ])
  const { code, file, page } = made
  if (options.out !== undefined) writeFile('--out', options.out, file)
  out.data(made, () => {
    if (options.out !== undefined) out.say('say.requestWritten', { file: options.out })
    else if (options.code !== true) out.raw(file)
    if (options.code !== true) return
    out.line(texts.get('say.requestCode', { page: page === '' ? '-' : page }))
    out.raw(`\n  ${installationId}\n  ${code}\n\n`)
    // Print a QR code, with which a phone opens the portal's page with the request code filled in.
    if (page !== '')
      out.raw(`${renderUnicodeCompact(requestLinkOf(page, installationId, code), { border: 2 })}\n`)
    out.line(texts.get('say.requestThen'))
  })
}

function writeFile(flag: string, path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx', mode: 0o640 })
  } catch (error) {
    throw failed(`${flag}: ${path}`, error)
  }
}

/** Prints what the vendor's new license key changes, and any notice from the vendor. */
function sayNews(context: Context, answer: ServiceAnswer, before: KeyBody | undefined): void {
  const read = answer.file === undefined ? undefined : parseKeyFile(answer.file)
  if (read?.ok) sayChanges(context, { preview: answer, before, body: read.key.body })
  const notice = activationCauses.find((cause) => cause === answer.notice)
  if (notice !== undefined) context.out.line(refusalText({ cause: notice }, context.texts.language))
}

async function installedKey(admin: Admin): Promise<KeyBody | undefined> {
  const { body } = await admin.request({ op: 'key.show' })
  return body === '' ? undefined : (JSON.parse(body) as KeyBody)
}

export function deadline({ timeoutMs }: Context): { deadlineMs: number } {
  return { deadlineMs: Math.max(timeoutMs, SERVICE_DEADLINE_MS) }
}
