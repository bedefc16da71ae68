import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Context } from '../../context.ts'
import { parseDuration } from '../../durations.ts'
import { CliError, complaint, Exit, usage } from '../../errors.ts'
import { exitCodes } from '../../exit-codes.ts'
import { explain } from '../../explain.ts'
import { flagOf } from '../../given-options.ts'
import { INSTALLED } from '../../installed.ts'
import { checkMachine, hasData } from '../checks.ts'
import { type MemberLocation, memberAt } from '../configuration.ts'
import { protectMember } from '../founded.ts'
import { onlyOwn } from '../host-names.ts'
import { alarmFilesOf } from '../init/alarms.ts'
import { checkedOptions, outputsOf, planOwnMember, userOf } from '../init/new-cluster.ts'
import { ownPlace } from '../init/places.ts'
import { endpointHost } from '../join/invite.ts'
import type { SetupOptions } from '../options.ts'
import { mustBeAsGiven } from '../repeat.ts'
import { connectedTo } from '../service.ts'
import { votes } from '../vote.ts'
import { openFolder } from '../writer.ts'
import { changeAlarms, planAlarms } from './alarm-change.ts'
import { changeBackupCommand, planBackupCommand } from './backup-change.ts'
import { addClients, warnOfClients } from './clients.ts'
import { askReport } from './exchange.ts'
import { permissionEnd } from './permission.ts'
import { keyOfSecret } from './secret.ts'
import { installFirstLicense, needsPerson, takeStep } from './step.ts'
import { SetupStore } from './store.ts'
import { ensureTask, STEP_MS } from './tasks.ts'

const ENDPOINT_MS = 60_000
const POLL_MS = 100
const LOOK_MS = 2_000

/** The options of `init --config` that only the command line has, and not the file. */
interface Call {
  readonly dir?: string
  readonly id?: string
  readonly wait?: string
}

/**
 * Runs `tranca init --config`, which may run on each machine at any time.
 * A background service finishes the steps that are not possible yet.
 */
export async function applySetup(
  caller: Context,
  { createUntil, secretFile, ...declared }: SetupOptions,
  call: Call,
): Promise<void> {
  const context = caller.withoutTerminal()
  const { out, texts } = context
  const untilMs = call.wait === undefined ? undefined : performance.now() + parseDuration(call.wait)
  const folder = resolve(call.dir ?? INSTALLED.config)
  const { cluster, places } = checkedOptions(context, declared)
  if (secretFile === undefined) throw complaint('onlyWith', { flag: '--config', other: '--secret-file' })
  if (declared.user !== undefined && declared.passwordFile === undefined)
    throw complaint('onlyWith', { flag: '--user', other: '--password-file' })
  const key = keyOfSecret(context, secretFile, cluster)
  const options = { recoveryFile: join(folder, 'export', `${cluster}.recovery`), ...declared, dir: folder }
  const { clients, recoveryFile } = outputsOf(context, options)
  const store = new SetupStore(folder)
  if (!store.isConfigured) await openFolder(folder)

  const { self, ...run } = await store.locked(async () => {
    const found =
      store.state === 'member'
        ? await updateMember(context, store, options)
        : await prepareMachine(context, store, { ...options, ...(call.id && { id: call.id }) }, createUntil)
    const machine = store.read('identity')?.machine ?? randomUUID()
    const isNewKey = store.write('identity', { name: found.self.name, machine, key })
    if (isNewKey && store.state === 'member') out.say('setup.secretStored')
    await ensureTask(context, folder, 'join')
    // Start the set-up service before the first step, so that it also finishes this command if that is interrupted.
    if (store.has('pending')) await ensureTask(context, folder, 'setup')
    await untilAnswering(key, found.self)
    return {
      ...found,
      isChanged: found.isChanged || isNewKey,
      wasPending: store.has('pending'),
      obstacle: await takeStep(context, store),
    }
  })
  if (untilMs !== undefined) await untilComplete(context, store, places, untilMs)
  const obstacle = untilMs === undefined ? run.obstacle : undefined
  if (obstacle !== undefined && needsPerson(obstacle)) throw obstacle
  const isLicensed =
    run.lacksLicense || untilMs !== undefined ? await installFirstLicense(context, options) : undefined

  const { name } = self
  const { applied } = run
  const changed = run.isChanged || isLicensed === true || (run.wasPending && obstacle === undefined)
  const reason = obstacle && explain(obstacle, texts).text
  const files = {
    recoveryFile: existsSync(recoveryFile) ? recoveryFile : undefined,
    clients: clients.filter((client) => existsSync(client.folder)),
  }
  out.data(
    { changed, state: obstacle ? 'waiting' : 'member', cluster, name, folder, reason, applied, ...files },
    () => {
      if (reason !== undefined) out.say('setup.waiting', { name, reason })
      else out.say(changed ? 'setup.member' : 'setup.unchanged', { name, cluster })
      if (applied !== undefined) out.say('setup.applied', { options: applied.join(', ') })
      if (!changed && files.recoveryFile !== undefined) out.say('say.keepRecovery', { file: recoveryFile })
    },
  )
  // After `--wait`, a refused license key is a failure: all members have joined, so no further hardlock will come.
  if (isLicensed === false && untilMs !== undefined) throw new Exit(exitCodes.refused)
}

interface Found {
  readonly self: MemberLocation
  readonly isChanged: boolean
  readonly lacksLicense?: boolean
  /** The options that this run has applied to an existing member, by their keys in the `--config` file. */
  readonly applied?: readonly string[]
}

/**
 * Applies changed alarm settings, a changed backup command and new clients to an existing member. Fails if any other
 * option differs from the current configuration.
 */
async function updateMember(context: Context, { folder }: SetupStore, options: SetupOptions): Promise<Found> {
  const alarms = await planAlarms(context, folder, options)
  const withCommand = await planBackupCommand(folder, options)
  const { cluster, name } = await mustBeAsGiven(context, folder, options, 'declared', alarms)
  const self = checkedOptions(context, options).places.find((place) => place.name === name)
  if (self === undefined) throw usage(context.texts.get('setup.notDeclared', { name }))
  await changeAlarms(context, folder, alarms)
  const applied = alarms.applied.map((option) => flagOf(option).slice('--'.length))
  if (withCommand !== undefined) {
    await changeBackupCommand(context, folder, withCommand)
    applied.push('backup-command')
  }
  if (cluster !== undefined && options.client !== undefined) {
    const { loadConfig } = await import('@tranca/node')
    const connected = connectedTo(context, folder, loadConfig(join(folder, 'node.yml')))
    const { clients } = outputsOf(context, options)
    warnOfClients(context, folder, clients, cluster.clients)
    if (await addClients(connected, folder, clients, cluster.clients)) applied.push('client')
  }
  const protection = await protectMember(join(folder, 'node.yml'))
  return {
    self,
    isChanged: applied.length > 0 || protection?.changed === true,
    lacksLicense: cluster?.serial === 0,
    ...(applied.length > 0 && { applied }),
  }
}

/** Checks this machine and saves the pending set-up. The join may come hours later, when nobody would see an error. */
async function prepareMachine(
  context: Context,
  store: SetupStore,
  given: SetupOptions,
  createUntil: string | undefined,
): Promise<Found> {
  const { texts } = context
  const { places } = checkedOptions(context, given)
  const { id } =
    given.id === undefined ? await onlyOwn(context, places) : await ownPlace(context, given, places)
  const self = places[id - 1]!
  const options = { ...given, id: String(id) }
  const createUntilMs = permissionEnd(context, createUntil)
  const before = store.read('pending')
  if (before !== undefined && isDeepStrictEqual(before.options, options)) {
    store.write('pending', { ...before, createUntilMs })
    return { self, isChanged: false }
  }
  // A witness may be outside the network of the virtual address.
  const { address: _, ...withoutAddress } = options
  const { machine } = await planOwnMember(context, self.witness ? withoutAddress : options, self)
  const { data } = machine.config
  if (!store.isUnfinished('start') && !store.isUnfinished('join')) {
    if (hasData(data)) throw usage(texts.get('say.hasDataAlready', { data }))
    await checkMachine(context, machine, { invites: !store.has('identity') })
  }
  await alarmFilesOf(context, options)
  await userOf(context, options)
  const host = endpointHost(machine.config, self.host)
  store.write('pending', { options, createUntilMs, language: texts.language, host, data })
  return { self, isChanged: true }
}

/** Waits until this machine answers at its join port, because the next machine's set-up may ask at once. */
async function untilAnswering(key: string, self: MemberLocation): Promise<void> {
  for (const untilMs = performance.now() + ENDPOINT_MS; ; await delay(POLL_MS)) {
    const answer = await askReport(key, self)
    if (!('why' in answer)) return
    if (performance.now() >= untilMs) throw new CliError('setupNoEndpoint', answer.why, { why: answer.why })
  }
}

/** Returns when this machine is a member, and all declared members vote. */
async function untilComplete(
  context: Context,
  store: SetupStore,
  places: readonly MemberLocation[],
  untilMs: number,
): Promise<void> {
  for (; ; await delay(STEP_MS)) {
    const obstacle =
      (await store.locked(() => takeStep(context, store))) ?? (await missingVotes(context, store, places))
    if (obstacle === undefined) return
    // Fail at once only if no cluster may be created.
    // Other obstacles may end when another machine's files are corrected.
    if (obstacle.code === 'setupNoCluster') throw obstacle
    if (performance.now() < untilMs) continue
    if (needsPerson(obstacle)) throw obstacle
    throw new CliError('setupTimeout', 'the cluster is not complete', {
      lines: explain(obstacle, context.texts).text,
    })
  }
}

async function missingVotes(
  context: Context,
  { folder }: SetupStore,
  places: readonly MemberLocation[],
): Promise<CliError | undefined> {
  const { loadConfig } = await import('@tranca/node')
  const addresses = places.map((place) => memberAt(place).client)
  const connected = connectedTo(context, folder, loadConfig(join(folder, 'node.yml')), addresses)
  const reports = await connected.withAdmin((admin) => admin.statusOfAll({ deadlineMs: LOOK_MS }))
  const voters = reports.flatMap((report) => (report.ok && votes(report.status) ? report.status.name : []))
  const names = places
    .map(({ name }) => name)
    .filter((name) => !voters.includes(name))
    .join(', ')
  return names === '' ? undefined : new CliError('setupNoVote', 'members without a vote', { names })
}
