import { randomBytes } from 'node:crypto'
import { dirname, relative, resolve } from 'node:path'
import {
  type Driver,
  type FoundDevice,
  HardlockError,
  isAnswer,
  MACHINE_TPM,
  softDriver,
  tpmDriver,
  yubikeyDriver,
} from '@tranca/hardlock'
import { type HardlockConsent, isTpmSerial, parseKeyFile } from '@tranca/license-key'
import { readText } from '@tranca/tool/saved-file'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint, Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { rewriteFile } from '../given-files.ts'
import { warnGiven } from '../given-options.ts'
import { refused } from '../hardlock-refusal.ts'
import { tpmEntry } from '../machine/machine-hardlocks.ts'
import { isSame, type WrittenDevice, withDevice } from '../machine/written-devices.ts'
import { mayLead, mayLeadText } from '../may-lead.ts'
import { statusOfMembers, withoutEmergency } from '../member-statuses.ts'
import { say } from '../texts/complaints.ts'
import { requestAllTpms, requestOwnTpm } from './hardlock-request.ts'

interface Places {
  readonly serial?: string
  readonly tpm?: string
  readonly cloneFile?: string
  readonly ownerPasswordFile?: string
  readonly soft?: string
}

const tpmPlace = [
  ['--tpm <path>', 'option.tpm', MACHINE_TPM],
  ['--owner-password-file <file>', 'option.ownerPasswordFile'],
] as const

const places = [
  ...tpmPlace,
  ['--clone-file <file>', 'option.cloneFile'],
  ['--soft <folder>', 'option.softFolder'],
] as const

export function addHardlock(kit: Kit, program: Command): void {
  const hardlock = group(kit, program, 'hardlock', 'help.hardlock')
  leaf(
    kit,
    hardlock,
    {
      name: 'list',
      help: 'help.hardlock.list',
      options: places,
      shared: 'output',
      examples: [
        'tranca hardlock list',
        'tranca hardlock list --soft .tranca/dev/hardlocks/n1',
        'tranca hardlock list -o json',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    list,
  )
  leaf(
    kit,
    hardlock,
    {
      name: 'probe',
      help: 'help.hardlock.probe',
      args: [['[serial]', 'argument.hardlock']],
      options: [...places, ['--license <file>', 'option.licenseFile']],
      shared: 'output',
      examples: [
        'tranca hardlock probe',
        'tranca hardlock probe 12345678 --license acme.key.json',
        'tranca hardlock probe --clone-file /etc/tranca/n1.clone',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    (context, options: Places & { license?: string }, serial?: string) =>
      probe(context, { ...options, ...(serial !== undefined && { serial }) }),
  )
  leaf(
    kit,
    hardlock,
    {
      name: 'enroll',
      help: 'help.hardlock.enroll',
      args: [['[serial]', 'argument.hardlock']],
      options: [['-c, --config <file>', 'option.config'], ...places],
      shared: 'output',
      examples: [
        'tranca hardlock enroll --config /etc/tranca/node.yml',
        'tranca hardlock enroll 12345678 --config /etc/tranca/node.yml',
        'tranca hardlock enroll tpm --config /etc/tranca/node.yml',
        'tranca hardlock enroll --clone-file /etc/tranca/n1.clone --config /etc/tranca/node.yml',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    (context, options: Places & { config?: string }, serial?: string) =>
      enroll(context, { ...options, ...(serial !== undefined && { serial }) }),
  )
  leaf(
    kit,
    hardlock,
    {
      name: 'strike',
      help: 'help.hardlock.strike',
      args: [['<serial>', 'argument.struckHardlock']],
      options: [
        ['--undo', 'option.undoStrike'],
        ['--force', 'option.forceHardlock'],
      ],
      shared: 'nodes',
      examples: [
        'tranca hardlock strike 12345678',
        'tranca hardlock strike 12345678 --force',
        'tranca hardlock strike 12345678 --undo',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    strike,
  )
  leaf(
    kit,
    hardlock,
    {
      name: 'status',
      help: 'help.hardlock.status',
      shared: 'nodes',
      examples: [
        'tranca hardlock status',
        'tranca hardlock status -o json',
        'tranca hardlock status --lang pt-BR',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    status,
  )
  const tpm = group(kit, hardlock, 'tpm', 'help.hardlock.tpm')
  leaf(
    kit,
    tpm,
    {
      name: 'request',
      help: 'help.hardlock.tpm.request',
      options: [['--all', 'option.allTpms'], ...tpmPlace, ['--out <file>', 'option.out']],
      shared: 'nodes',
      examples: [
        'tranca hardlock tpm request --all --out acme.request.json',
        'tranca hardlock tpm request --out n1.request.json',
        'tranca hardlock tpm request --tpm /dev/tpmrm0 > n1.request.json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    (context, options: Places & { all?: boolean; out?: string }) => {
      if (!options.all) return requestOwnTpm(context, options)
      warnGiven(context, options, ['tpm', 'ownerPasswordFile'], 'unusedWith', '--all')
      return requestAllTpms(context, options)
    },
  )
}

/** Returns the drivers that look for hardlocks on this machine. The soft driver needs the option `--soft`. */
function driversFor(
  { tpm = MACHINE_TPM, cloneFile, ownerPasswordFile, soft }: Places,
  consent?: HardlockConsent,
): readonly Driver[] {
  // Soft hardlocks are always allowed here, where they are only tested. A member checks what the license key allows.
  const softs =
    soft === undefined ? [] : [softDriver({ folder: soft, permission: () => ({ allowed: true }) })]
  // A clone file that the user names takes precedence over the clones in the license key.
  const licensed = cloneFile === undefined ? consent?.devices : undefined
  const licensedClone = (serial: string) => licensed?.find((each) => each.serial === serial)?.tpmClone
  return [...softs, yubikeyDriver(), tpmDriver({ path: tpm, cloneFile, ownerPasswordFile, licensedClone })]
}

async function list(context: Context, options: Places): Promise<void> {
  const { out } = context
  const troubles: { driver: string; code: string; message: string; advice: string }[] = []
  const devices: FoundDevice[] = []
  for (const driver of driversFor(options)) {
    try {
      devices.push(...(await driver.enumerate()))
    } catch (error) {
      if (!(error instanceof HardlockError)) throw error
      const { code, message, advice } = error
      troubles.push({ driver: driver.name, code, message, advice })
    }
  }
  out.data({ devices, troubles }, () => {
    if (devices.length === 0) out.say('say.noHardlockHere')
    else
      out.table(
        ['serial', 'kind', 'model', 'place'],
        devices.map(({ serial, driver, model, place }) => [serial, driver, model, place]),
      )
    for (const { driver, message, advice } of troubles)
      out.say('say.hardlockTrouble', {
        driver,
        message: context.texts.phrase(message),
        advice: context.texts.phrase(advice),
      })
  })
  if (devices.length === 0 && troubles.length > 0) throw new Exit(exitCodes.refused)
}

/** Returns the hardlock with the given serial or, without a serial, the only one that is present. */
async function choose(
  options: Places,
  consent?: HardlockConsent,
): Promise<{ driver: Driver; serial: string; present: string[] }> {
  const found: { driver: Driver; serial: string }[] = []
  let trouble: HardlockError | undefined
  const hasClone =
    options.cloneFile !== undefined || consent?.devices.some(({ tpmClone }) => tpmClone) === true
  for (const driver of driversFor(options, consent)) {
    // Most machines have a TPM, so it counts as a hardlock only if there is a clone for it.
    if (driver.name === 'tpm' && !hasClone) continue
    const devices = await driver.enumerate().catch((error: unknown) => {
      if (!(error instanceof HardlockError)) throw error
      trouble ??= error
      return []
    })
    found.push(...devices.map(({ serial }) => ({ driver, serial })))
  }
  const matching = found.filter(({ serial }) => options.serial === undefined || serial === options.serial)
  const [chosen] = matching
  if (chosen !== undefined && matching.length === 1) {
    const present = found.filter(({ driver }) => driver === chosen.driver).map(({ serial }) => serial)
    return { ...chosen, present }
  }
  if (matching.length > 1) {
    const serials = found.map(({ serial }) => serial).join(', ')
    throw complaint('severalDevices', { serials })
  }
  const absent = options.serial ? say('notThisHardlock', { serial: options.serial }) : say('noHardlock')
  return refused(
    trouble ?? new HardlockError('NOT_FOUND', hasClone ? absent : say('needsCloneFile', { absent })),
  )
}

async function answerOf(options: Places, consent?: HardlockConsent) {
  const { driver, serial, present } = await choose(options, consent)
  const hardlock = await driver.open(serial).catch(refused)
  try {
    const verifier = consent?.family[0]
    const challenge = verifier ? Buffer.from(verifier.challenge, 'base64') : randomBytes(32)
    const startedMs = performance.now()
    const answer = await hardlock.challenge(challenge, 'family').catch(refused)
    const tookMs = Math.round(performance.now() - startedMs)
    return {
      driver: driver.name,
      device: hardlock.device,
      present,
      tookMs,
      isOfFamily: verifier && isAnswer(verifier, answer),
    }
  } finally {
    await hardlock.close()
  }
}

async function probe(context: Context, options: Places & { license?: string }): Promise<void> {
  const { out } = context
  const consent = options.license === undefined ? undefined : consentIn(options.license)
  const { driver, device, tookMs, isOfFamily } = await answerOf(options, consent)
  const { serial, model } = device
  const listed = consent?.devices.find((each) => each.serial === serial)
  const isStruck = consent?.struck?.includes(serial)
  const use = isStruck ? 'struck' : (listed?.use ?? 'unlisted')
  const fits = consent === undefined || (isOfFamily === true && listed !== undefined)
  out.data({ serial, driver, model, tookMs, ...(consent && { isOfFamily, use }) }, () => {
    out.say('say.hardlockAnswers', { model, serial, tookMs })
    if (consent === undefined) return
    if (isOfFamily !== true) out.say('say.hardlockForeign')
    else out.say(fits ? 'say.hardlockListed' : 'say.hardlockUnlisted', { use: out.word(use) })
  })
  if (!fits) throw new Exit(exitCodes.refused)
}

/** Tests a hardlock, and writes it into the member's configuration. The cluster accepts it after its first proof. */
async function enroll(context: Context, options: Places & { config?: string }): Promise<void> {
  const { config } = options
  if (config === undefined) throw complaint('noMemberConfig')
  const { parseConfig } = await import('@tranca/node')
  const { parseDocument } = await import('../yaml-document.ts')
  const text = readText(config)
  parseConfig(text, config)
  const { entry, present } = await entryFor(options, config)
  const { serial = 'TPM' } = entry
  const document = parseDocument(text)
  const written = document.toJS() as { hardlock?: { devices?: WrittenDevice[] } }
  const before = written.hardlock?.devices ?? []
  const isThere = before.some((each) => isSame(each, entry))
  const { devices, gone } = isThere ? { devices: before, gone: [] } : withDevice(before, entry, present)
  if (!isThere) {
    document.setIn(['hardlock', 'devices'], document.createNode(devices))
    const after = document.toString()
    parseConfig(after, config)
    rewriteFile(config, after)
  }
  context.out.data({ config, device: entry, changed: !isThere, gone }, () => {
    context.out.say(isThere ? 'say.hardlockKnown' : 'say.hardlockEnrolled', { serial, config })
    for (const each of gone) context.out.say('say.hardlockGone', { serial: each })
  })
}

/** Returns a hardlock's entry for node.yml. A TPM without a clone file takes its clone from the license key. */
async function entryFor(
  options: Places,
  config: string,
): Promise<{ entry: WrittenDevice; present: string[] }> {
  const { serial: named = '', tpm = MACHINE_TPM, cloneFile, ownerPasswordFile, soft } = options
  const path = (file: string) => relative(dirname(resolve(config)), resolve(file)) || '.'
  const password = ownerPasswordFile !== undefined && { ownerPasswordFile: path(ownerPasswordFile) }
  if (cloneFile === undefined && (named === 'tpm' || isTpmSerial(named))) {
    return { entry: { ...(await tpmEntry(tpm, ownerPasswordFile)), ...password }, present: [] }
  }
  const { driver, device, present } = await answerOf(options)
  const entry = {
    driver,
    serial: device.serial,
    ...(driver === 'tpm' && { path: tpm, cloneFile: path(cloneFile!), ...password }),
    ...(driver === 'soft' && { folder: path(soft!) }),
  }
  return { entry, present }
}

async function strike(
  context: Context,
  { undo = false, force = false }: { undo?: boolean; force?: boolean },
  serial: string,
): Promise<void> {
  await context.withAdmin((admin) => admin.request({ op: 'hardlock.strike', serial, undo, force }))
  context.out.data({ serial, struck: !undo }, () =>
    context.out.say(undo ? 'say.hardlockAccepted' : 'say.hardlockStruck', { serial }),
  )
}

async function status(context: Context): Promise<void> {
  const { out } = context
  const statuses = await statusOfMembers(context)
  const isEmergency = statuses.best.hardlockAfterEmergency !== undefined
  const best = withoutEmergency(statuses.best)
  const answered = statuses.answered.map(withoutEmergency)
  const members = best.members.map(({ id, name }) => {
    const hardlock = mayLead(
      best,
      id,
      answered.find((one) => one.node === id),
    )
    return { id, name, ...hardlock }
  })
  const isAsked = best.hardlock !== undefined
  out.data({ isAsked: isAsked && !isEmergency, ...(isEmergency && { isEmergency }), members }, () => {
    if (!isAsked) return out.say('say.noHardlockAsked')
    if (isEmergency) out.line(context.texts.get('say.hardlockEmergency'))
    out.table(
      ['node', 'serial', 'model', 'mayLead'],
      members.map((member) => [
        member.name,
        member.serial,
        member.model,
        mayLeadText(context, { may: false, serial: '', model: '', ...member }),
      ]),
    )
  })
  if (isAsked && !isEmergency && !members.some((member) => member.may)) throw new Exit(exitCodes.refused)
}

function consentIn(file: string): HardlockConsent {
  const parsed = parseKeyFile(readText(file))
  const consent = parsed.ok && parsed.key.body.kind === 'license' ? parsed.key.body.hardlock : undefined
  if (consent === undefined) throw complaint('keyWithoutHardlock', { file })
  return consent
}
