import { createPublicKey, randomBytes } from 'node:crypto'
import { isIPv4 } from 'node:net'
import { dirname, join, resolve } from 'node:path'
import { RefusedError } from '@tranca/client'
import { isLoopback } from '@tranca/protocol'
import { checkWritable } from '@tranca/tool'
import { readPem, readText } from '@tranca/tool/saved-file'
import { z } from 'zod'
import { checkName, checkNewClusterName, hostList } from '../../certified-members.ts'
import type { Context } from '../../context.ts'
import { tryToRecord } from '../../credentials.ts'
import { complaint, Exit, usage } from '../../errors.ts'
import { exitCodes } from '../../exit-codes.ts'
import { explain } from '../../explain.ts'
import { mustBeNew } from '../../given-files.ts'
import { flagOf, warnGiven } from '../../given-options.ts'
import { INSTALLED } from '../../installed.ts'
import { readKey } from '../../key-file.ts'
import { newHash } from '../../new-password.ts'
import { wholeNumber } from '../../numbers.ts'
import { newKeptAuthority, permitOf } from '../authority-folder.ts'
import { checkMachine } from '../checks.ts'
import { credentialOf, writeClient } from '../client-folders.ts'
import { secretsSchema, type Template } from '../cluster-settings.ts'
import { addressOf, type MemberLocation, memberAt, newConfiguration, PORTS } from '../configuration.ts'
import { mustHaveNoBackup } from '../founded.ts'
import { tellDevices } from '../hardlocks.ts'
import { invite, showInvitations } from '../join/invite.ts'
import { HTTP_PORT, listOf, type StartOptions } from '../options.ts'
import { clusterHosts, planMachine } from '../plan.ts'
import { Progress, removeDraftsOf } from '../progress.ts'
import { recordRecoveryFile, writeRecoveryFile } from '../recovery-file.ts'
import { mustBeAsGiven } from '../repeat.ts'
import { connectedTo, startMember } from '../service.ts'
import { writeClusterFiles } from '../writer.ts'
import { alarmFilesOf, tryAlarms } from './alarms.ts'
import { ownPlace, placesOf, virtualAddressOf } from './places.ts'

const PASSWORD_BYTES = 15
const PORT_MIN = 1_024
const PORT_MAX = 65_535

/** Pairs of options, of which the first needs the second. */
const needs = [
  ['license', 'vendorKey'],
  ['passwordFile', 'user'],
  ['smtp', 'mail'],
  ['smtpUser', 'smtp'],
  ['smtpNoTls', 'smtp'],
  ['smtpPasswordFile', 'smtpUser'],
  ['webhookFormat', 'webhook'],
] as const

const notesSchema = z.object({
  authority: secretsSchema.shape.authority,
  /**
   * The paths of the recovery file and the clients' folders. This run has created them, so a repeat may replace them.
   */
  outputs: z.array(z.string()),
  /** The options of the run, including the answers that the user has typed. */
  options: z.custom<StartOptions>((value) => typeof value === 'object' && value !== null),
})

/** Returns the options of an interrupted `tranca init` on this machine. Throws if the machine is a member already. */
export function interruptedOptions(context: Context, { dir }: StartOptions): StartOptions | undefined {
  const progress = new Progress(context, resolve(dir ?? INSTALLED.config), 'start', notesSchema)
  progress.mustBeOpen()
  return progress.notes?.options
}

/**
 * Runs `tranca init --start`: checks all options, makes this machine the first member, and invites the others.
 * Running it again with the same options finishes an interrupted run.
 */
export async function startCluster(context: Context, options: StartOptions): Promise<void> {
  const { out } = context
  const { cluster, folder, places } = checkedOptions(context, options)
  if (new Progress(context, folder, 'start', notesSchema).isFinished) {
    const { name } = await mustBeAsGiven(context, folder, options)
    return out.data({ changed: false, cluster, folder, clients: [], invitations: [] }, () => {
      out.say('setup.unchanged', { name, cluster })
      if (places.length > 1) out.say('setup.tokenHint')
    })
  }
  const { connected, isLicenseRefused, progress, result, self } = await createCluster(context, options, {
    invites: places.length > 1,
  })
  // Invite only members that have never started, because one may have joined with a token of an interrupted run.
  const { members } = await connected.ask({ op: 'member.list' })
  const others = members
    .filter(({ id, starts }) => id !== self.id && starts === 0)
    .map(({ name }) => ({ name }))
  const invitations = others.length === 0 ? [] : await invite(context, folder, others)
  out.data({ changed: true, ...result, invitations }, () => showInvitations(context, invitations))
  if (places.length === 1) out.say('say.initAlone')
  progress.end()
  if (isLicenseRefused) throw new Exit(exitCodes.refused)
}

/** Validates the options of `init` as far as that needs no file and no look at this machine. */
export function checkedOptions(context: Context, options: StartOptions) {
  if (options.cluster === undefined || options.members === undefined)
    throw usage(context.texts.get('say.initNeedsMembers'))
  mustBeComplete(context, options)
  return {
    cluster: checkNewClusterName(options.cluster),
    folder: resolve(options.dir ?? INSTALLED.config),
    places: placesOf(options.members, options),
  }
}

/** Plans this machine's member from the options of `init`. It writes nothing. */
export async function planOwnMember(context: Context, options: StartOptions, self: MemberLocation) {
  const { cluster, folder, places } = checkedOptions(context, options)
  const { template, monitor } = templateOf(context, options, { cluster, self })
  const place = { folder, data: options.data ?? INSTALLED.data, id: self.id }
  const machine = await planMachine(context, {
    ...options,
    ...place,
    template,
    members: places.map(memberAt),
  })
  return { machine, monitor, vendorKey: vendorKeyOf(context, options) }
}

/** Returns the paths of the recovery file and the clients' folders, which the administrator moves elsewhere. */
export function outputsOf({ texts }: Context, options: StartOptions) {
  const recoveryFile = resolve(options.recoveryFile ?? `${options.cluster}.recovery`)
  const clients = listOf(options.client).map((name) => ({
    name: checkName('--client', name),
    folder: join(dirname(recoveryFile), name),
  }))
  if (clients.some(({ name }) => name === 'ca')) throw usage(texts.get('say.certNamedCa'))
  return { clients, recoveryFile }
}

/**
 * Makes this machine the first member of a new cluster. The caller must end the returned `progress`.
 * @param invites true if machines will join, so that the join port must be free
 */
export async function createCluster(
  context: Context,
  options: StartOptions,
  { invites }: { invites: boolean },
) {
  const { io, out } = context
  const { cluster, folder, places } = checkedOptions(context, options)
  if (options.address === undefined) warnGiven(context, options, ['interface'], 'unusedWithout', '--address')
  const self = await ownPlace(context, options, places)
  if (places.some(({ id, witness }) => id === self.id && witness))
    throw complaint('witnessFirst', { name: self.name })
  const progress = new Progress(context, folder, 'start', notesSchema)
  progress.mustBeOpen()
  const { machine, monitor, vendorKey } = await planOwnMember(context, options, self)
  const scope = { hosts: clusterHosts(machine), permit: permitOf(options) }
  // Hardlocks are left out of what a repeated run must match, because a dongle may be missing after a restart.
  const identity = [{ ...machine.config, hardlock: undefined }, vendorKey, scope]
  progress.mustOwn(machine, identity)
  if (!progress.isWritten) {
    await checkMachine(context, machine, { invites, isFirst: true })
    await mustHaveNoBackup(context, machine.config)
  }
  const { clients, recoveryFile } = outputsOf(context, options)
  checkWritable('--recovery-file', recoveryFile)
  const before = progress.notes?.outputs ?? []
  const outputs = [recoveryFile, ...clients.map((client) => client.folder)].filter(
    (path) => !before.includes(path),
  )
  mustBeNew(outputs)
  const license = options.license === undefined ? undefined : readText(options.license)
  const alarms = await alarmFilesOf(context, options)
  const user = await userOf(context, options)
  const authority = progress.notes?.authority ?? (await newKeptAuthority(cluster, io.now(), scope))

  const { foundAlone } = await import('@tranca/node')
  const files = { ...(vendorKey && { 'vendor-public.pem': vendorKey }), ...alarms }
  if (progress.notes !== undefined) out.say('say.resuming')
  const notes = { authority, outputs: [...before, ...outputs], options: { ...options, recoveryFile } }
  await progress.begin(identity, notes, machine.config.data)
  // Write the shared files again in a repeated run, which may have corrected the mail server.
  if (progress.isWritten) writeClusterFiles(folder, files)
  await progress.install(machine, { authority, files }, () => foundAlone(machine.config))
  removeDraftsOf(recoveryFile)
  await writeRecoveryFile(context, recoveryFile, folder)
  for (const client of clients) await writeClient(context, folder, client)
  await startMember(context, folder).catch((error: unknown) => {
    out.warn('say.initUnfinished', { file: recoveryFile })
    throw error
  })
  const connected = connectedTo(context, folder, machine.config)
  if (user !== undefined) {
    const { hash: password, name } = user
    await connected.withSession((session) =>
      session.request({ op: 'user.set', name, role: 'admin', password }),
    )
  }
  // Record the clients' certificates in the cluster, which can revoke only those that it knows.
  for (const client of clients) {
    const { credential, file } = await credentialOf(client)
    await tryToRecord(connected, credential, file)
  }
  await recordRecoveryFile(context, folder)
  out.say('say.initStarted', { name: self.name, cluster })
  tellDevices(context, self.name, machine.config)
  const isLicenseRefused = license !== undefined && !(await installLicense(connected, license))
  if (user !== undefined) out.say('say.initMonitor', { url: monitor, name: user.name })
  if (user?.password !== undefined) out.say('say.initPassword', { password: user.password })
  for (const client of clients) out.say('say.initClient', client)
  if (alarms === undefined) out.say('say.initNoAlarms')
  else await tryAlarms(connected, folder, machine.config)
  out.warn('say.keepRecovery', { file: recoveryFile })
  const result = { cluster, folder, recoveryFile, monitor, password: user?.password, clients }
  return { connected, isLicenseRefused, progress, result, self }
}

function mustBeComplete({ texts }: Context, options: StartOptions): void {
  for (const [given, needed] of needs) {
    if (options[given] !== undefined && options[needed] === undefined)
      throw usage(texts.get('say.onlyWith', { flag: flagOf(given), other: flagOf(needed) }))
  }
}

/** Returns the node.yml template that all members share, and the monitor's URL. */
function templateOf(
  { texts }: Context,
  options: StartOptions,
  { cluster, self: { host } }: { cluster: string; self: MemberLocation },
): { template: Template; monitor: string } {
  const virtualAddress = virtualAddressOf(options)
  const port = wholeNumber('--http-port', options.httpPort, PORT_MIN, PORT_MAX) ?? HTTP_PORT
  if (Object.values(PORTS).some((own) => own === port)) throw usage(texts.get('say.initPortTaken', { port }))
  const document = newConfiguration(cluster, true)
  const virtual = virtualAddress?.address.split('/')[0]
  const listening = virtual === undefined ? host : isIPv4(virtual) ? '0.0.0.0' : '::'
  document.setIn(['listen', 'http'], addressOf(listening, port))
  // Members on loopback addresses share one machine, so each needs its own host for the admin port.
  if (isLoopback(addressOf(host, PORTS.admin)))
    document.setIn(['listen', 'admin'], addressOf(host, PORTS.admin))
  if (options.backupCommand !== undefined) document.setIn(['backup', 'command'], options.backupCommand)
  if (options.vendorKey !== undefined) document.setIn(['license', 'vendorPublicKey'], 'vendor-public.pem')
  return {
    template: { configuration: document.toString({ lineWidth: 0 }), host },
    monitor: `https://${addressOf(hostList('--balancer', options.balancer)[0] ?? virtual ?? host, port)}/`,
  }
}

/** Reads the vendor's public key, and checks that it has signed the given license key. */
function vendorKeyOf({ texts }: Context, { license, vendorKey: file }: StartOptions): string | undefined {
  if (file === undefined) return undefined
  const text = readPem(file)
  if (!isPublicKey(text)) throw usage(texts.get('say.noVendorKey', { file }))
  if (license !== undefined) readKey(license, file)
  return text
}

function isPublicKey(text: string): boolean {
  try {
    return !text.includes('PRIVATE KEY') && createPublicKey(text).asymmetricKeyType === 'ed25519'
  } catch {
    return false
  }
}

/**
 * Returns the first monitor user's name and password hash.
 * Without a password file or a terminal, it generates a password, which is returned to be shown once.
 */
export async function userOf(context: Context, { passwordFile, user }: StartOptions) {
  if (user === undefined) return undefined
  const name = checkName('--user', user)
  const isMade = passwordFile === undefined && context.io.askSecret === undefined
  if (!isMade) return { name, hash: await newHash(context, passwordFile), password: undefined }
  const { hashPassword } = await import('@tranca/monitor')
  const password = randomBytes(PASSWORD_BYTES).toString('base64url')
  return { name, hash: await hashPassword(password), password }
}

/**
 * Installs a license key.
 * A refusal only warns and returns false, because the key's hardlock may be on a machine that has not joined yet.
 */
export async function installLicense(context: Context, file: string): Promise<boolean> {
  const { out, texts } = context
  try {
    const { serial, validity } = await context.ask({ op: 'key.install', file, force: false })
    out.say('say.keyInstalled', { serial, state: out.word(validity) })
    return true
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error
    // A key that is installed already counts as success, because an interrupted run may have installed it.
    if (error.code === 'keyReplayed') {
      const { serial, validity } = await context.ask({ op: 'key.show' })
      out.say('say.keyInstalled', { serial, state: out.word(validity.state) })
      return true
    }
    out.warn('say.initLicenseRefused', { why: explain(error, texts).text })
    return false
  }
}
