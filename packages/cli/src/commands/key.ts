import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { writePair } from '@tranca/certificates'
import { generateKeyPair, type KeyBody, type KeyFile, type LicenseKey, validityAt } from '@tranca/license-key'
import { isInstallationId } from '@tranca/license-key/activation'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { failed } from '../errors.ts'
import { readGiven } from '../given-files.ts'
import { readKey } from '../key-file.ts'
import { addKeyService } from './activation.ts'
import { sayChanges } from './key-changes.ts'
import { sayExtraUnits, sayReplaced } from './key-schedule.ts'
import { previewField, sayPreview } from './license-preview.ts'
import { sayValidated, sayValidity } from './validity-line.ts'

export function addKey(kit: Kit, program: Command): void {
  const key = group(kit, program, 'key', 'help.key')
  leaf(
    kit,
    key,
    {
      name: 'show',
      help: 'help.key.show',
      shared: 'nodes',
      examples: ['tranca key show', 'tranca key show -o json', 'tranca key show --lang pt-BR'],
      exits: ['ok', 'usage', 'unreachable'],
    },
    show,
  )
  leaf(
    kit,
    key,
    {
      name: 'verify',
      help: 'help.key.verify',
      args: [['<file>', 'argument.keyFile']],
      options: [['--vendor-key <file>', 'option.vendorKey']],
      shared: 'output',
      examples: [
        'tranca key verify license.key',
        'tranca key verify license.key --vendor-key vendor.pub.pem',
        'tranca key verify license.key -o json',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    verify,
  )
  leaf(
    kit,
    key,
    {
      name: 'install',
      help: 'help.key.install',
      args: [['<file>', 'argument.keyFile']],
      options: [
        ['--dry-run', 'option.dryRun'],
        ['-y, --yes', 'option.yes'],
        ['--force', 'option.forceHardlock'],
      ],
      shared: 'nodes',
      examples: [
        'tranca key install license.key --dry-run',
        'tranca key install license.key',
        'tranca key install license.key --yes -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    install,
  )
  leaf(
    kit,
    key,
    {
      name: 'history',
      help: 'help.key.history',
      shared: 'nodes',
      examples: ['tranca key history', 'tranca key history -o json', 'tranca key history --timeout 30s'],
      exits: ['ok', 'usage', 'unreachable'],
    },
    history,
  )
  leaf(
    kit,
    key,
    {
      name: 'borrow-keypair',
      help: 'help.key.borrowKeypair',
      options: [['--out <directory>', 'option.keypairOut', '.']],
      shared: 'output',
      examples: [
        'tranca key borrow-keypair',
        'tranca key borrow-keypair --out /etc/tranca',
        'tranca key borrow-keypair --out keys -o json',
      ],
      exits: ['ok', 'usage'],
    },
    borrowKeypair,
  )
  addKeyService(kit, key)
}

async function show(context: Context): Promise<void> {
  const { out } = context
  const found = await context.ask({ op: 'key.show' })
  const body = found.body === '' ? undefined : (JSON.parse(found.body) as LicenseKey)
  const hasId = isInstallationId(found.validity.installationId)
  const mark = hasId ? (await context.ask({ op: 'activation.get' })).mark : undefined
  out.data({ ...found, body: body ?? null, ...(mark && { mark }) }, () => {
    sayValidity(context, found.validity)
    if (found.validity.reason === 'notYet')
      out.line(context.texts.get('say.keyNotYet', { day: found.validity.validFrom }))
    out.line('')
    if (body === undefined) return
    describe(context, body)
    const { emergencies, onlineMs, failure } = found.validity
    sayValidated(context, { onlineMs, failure, toleranceDays: body.onlineValidation?.toleranceDays })
    if (mark !== undefined) out.line(context.texts.get('say.clusterMark', { mark }))
    if (emergencies.length > 0)
      out.line(context.texts.get('say.emergencies', { days: emergencies.join(', ') }))
  })
}

function describe(context: Context, body: KeyBody): void {
  const { out, texts } = context
  const { serial, installationId } = body
  if (body.kind === 'emergency') {
    out.line(texts.get('say.emergencyKey', { serial, installationId, day: body.day, number: body.number }))
    return
  }
  const { customer, validFrom, validUntil } = body
  const values = { serial, installationId, customer: customer.name, id: customer.id }
  out.line(texts.get('say.licenseKey', { ...values, from: validFrom, until: validUntil }))
  out.line('')
  out.table(
    ['product', 'name', 'nature', 'total', 'overdraft', 'installation'],
    body.products.map((each) => [
      each.id,
      each.name,
      out.word(each.nature),
      each.quantity,
      each.overdraft ?? 0,
      each.distribution === undefined
        ? undefined
        : `${out.word('production')} ${each.distribution.production}, ${out.word('development')} ${each.distribution.development}`,
    ]),
  )
  sayExtraUnits(context, body)
}

async function verify(context: Context, options: { vendorKey?: string }, file: string): Promise<void> {
  const { out, io, texts } = context
  const key = readKey(file, options.vendorKey)
  const { state, startMs, endMs } = validityAt(key.body, io.now())
  const isSigned = options.vendorKey !== undefined
  out.data(
    { keyId: key.keyId, signature: isSigned ? 'good' : 'unchecked', state, startMs, endMs, body: key.body },
    () => {
      describe(context, key.body)
      out.line(texts.get('say.keyState', { state: out.word(state), until: formatMoment(endMs) }))
      out.line(texts.get(isSigned ? 'say.keySigned' : 'say.keyUnchecked', { keyId: key.keyId }))
    },
  )
}

/**
 * Returns the license key inside the portal's answer to an offline request, or undefined for any other file.
 * The leader checks the signatures.
 */
function bodyOfAnswer(file: string): KeyFile | undefined {
  try {
    const { body } = JSON.parse(file) as { body?: { kind?: unknown; key?: KeyFile } }
    return body?.kind === 'answer' ? body.key : undefined
  } catch {
    return undefined
  }
}

async function install(
  context: Context,
  options: { dryRun?: boolean; yes?: boolean; force?: boolean },
  path: string,
): Promise<void> {
  const { out, texts } = context
  const file = readGiven('<file>', path)
  const { body, keyId } = bodyOfAnswer(file) ?? readKey(path, undefined)
  await context.withAdmin(async (admin) => {
    const before = await admin.request({ op: 'key.show' })
    const preview = await admin.request({ op: 'key.install', file, dryRun: true })
    const news = {
      preview,
      before: before.body === '' ? undefined : (JSON.parse(before.body) as KeyBody),
      body,
    }
    const sayNews = () => {
      sayChanges(context, news)
      sayReplaced(context, body, before)
      if (before.keyId !== '' && before.keyId !== keyId)
        out.say('say.vendorKeyChanges', { from: before.keyId, to: keyId })
      if (preview.provers?.length === 0) out.say('say.noProvers')
    }
    const effects = preview.preview!
    if (out.form === 'table') sayNews()
    sayPreview(context, effects, options.dryRun)
    if (options.dryRun) return out.data(preview, () => out.say('say.dryRun'))
    const { serial } = preview
    await confirm(context, texts.get('say.installAsk', { serial }), options.yes)
    const result = await admin.request({
      op: 'key.install',
      file,
      force: options.force ?? false,
      seen: options.yes ? undefined : before.serial,
    })
    out.data({ ...result, ...previewField(effects) }, () => {
      if (result.startsOn !== undefined) out.say('say.keyInstalledWaiting', { serial, day: result.startsOn })
      else out.say('say.keyInstalled', { serial: result.serial, state: out.word(result.validity) })
    })
  })
}

async function history(context: Context): Promise<void> {
  const { out } = context
  const { keys } = await context.ask({ op: 'key.history' })
  out.data(keys, () => {
    out.table(
      ['serial', 'kind', 'installed', 'validFrom', 'validUntil', 'added', 'removed'],
      keys.map((each) => [
        each.serial,
        out.word(each.kind),
        formatMoment(each.installedMs),
        each.validFrom,
        each.validUntil,
        each.added.join(' '),
        each.removed.join(' '),
      ]),
    )
  })
}

/** Creates the key pair that signs borrow tokens. It never replaces a file, which would invalidate existing tokens. */
async function borrowKeypair(context: Context, options: { out?: string }): Promise<void> {
  const { out } = context
  const directory = options.out ?? '.'
  const privateKeyFile = join(directory, 'borrow-private.pem')
  const publicKeyFile = join(directory, 'borrow-public.pem')
  const { keyId, privateKeyPem, publicKeyPem } = generateKeyPair()
  try {
    mkdirSync(directory, { recursive: true })
    const there = [publicKeyFile, privateKeyFile].find((file) => existsSync(file))
    if (there !== undefined) throw new Error(`${there} exists`)
    // `writePair` leaves both files or neither, even on a full disk.
    writePair({ key: privateKeyFile, cert: publicKeyFile }, { key: privateKeyPem, cert: publicKeyPem })
  } catch (error) {
    throw failed(`--out: ${directory}`, error)
  }
  out.data({ keyId, privateKeyFile, publicKeyFile }, () => {
    out.say('say.borrowKeypair', { keyId, privateKeyFile, publicKeyFile })
  })
}
