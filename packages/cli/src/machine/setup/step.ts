import { mkdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { readText } from '@tranca/tool/saved-file'
import type { Context } from '../../context.ts'
import { CliError, usage } from '../../errors.ts'
import { explain } from '../../explain.ts'
import { flagOf } from '../../given-options.ts'
import { hasData } from '../checks.ts'
import { checkedOptions, createCluster, installLicense } from '../init/new-cluster.ts'
import { becomeMember } from '../join/join.ts'
import type { SetupOptions } from '../options.ts'
import { progressFile } from '../progress.ts'
import { connectedTo, hasSystemd, runProgram } from '../service.ts'
import { changeAlarms, planAlarms } from './alarm-change.ts'
import { type Decision, decide, otherOptions, type Report, type Silence } from './decision.ts'
import { askAdmission, askReport } from './exchange.ts'
import { tomorrow } from './permission.ts'
import type { SetupStore } from './store.ts'

const codes = {
  otherSecret: 'setupOtherSecret',
  otherOptions: 'setupOtherOptions',
  silent: 'setupSilent',
  notEmpty: 'setupNotEmpty',
  noCluster: 'setupNoCluster',
  creator: 'setupCreator',
} as const

/** Returns true if an obstacle of the set-up will not go away by waiting. */
export function needsPerson({ code }: CliError): boolean {
  return [
    codes.otherSecret,
    codes.otherOptions,
    codes.noCluster,
    'setupNotListed',
    'setupElsewhere',
  ].includes(code)
}

/**
 * Asks the other machines, and creates or joins the cluster if that is possible now. The caller holds the store's lock.
 * @returns the obstacle that the machine waits for, or undefined once it is a member
 */
export async function takeStep(context: Context, store: SetupStore): Promise<CliError | undefined> {
  const { io, texts } = context
  const pending = store.read('pending')
  if (pending === undefined) return undefined
  const { data, options } = pending
  const { folder, places } = checkedOptions(context, options)
  // Forget an interrupted run that has made no data, because the cluster that it was for may be gone.
  if (!store.isConfigured && !hasData(data))
    for (const command of ['start', 'join'] as const) rmSync(progressFile(folder, command), { force: true })
  const own = store.report(io.now())
  if (own.state === 'used') throw usage(texts.get('say.hasDataAlready', { data }))
  const { key } = store.read('identity')!
  const others = await Promise.all(
    places.filter(({ name }) => name !== own.name).map((place) => askReport(key, place)),
  )
  const decision = decide(own, others, places.find(({ witness }) => !witness)!.name)
  if (decision.action === 'wait') return obstacleOf(decision, own, others, io.now())
  if (decision.action === 'join') {
    if (own.state === 'creating') throw usage(texts.get('say.hasDataAlready', { data }))
    const hosts = places.filter(({ name }) => decision.names.includes(name)).map(({ host }) => host)
    const token = await tokenFrom(context, hosts, key, own)
    if (token instanceof CliError) return token
    await joinWith(context, options, token)
  } else if (decision.action === 'create' || store.isUnfinished('start')) {
    mkdirSync(dirname(options.recoveryFile!), { recursive: true, mode: 0o700 })
    const { progress } = await createCluster(context, options, { invites: false })
    progress.end()
  } else if (decision.action === 'finish') await joinWith(context, options)
  store.endPending()
  if (hasSystemd(folder)) await runProgram(['systemctl', 'disable', '--no-reload', 'tranca-setup.service'])
  // Apply this machine's alarm options. A machine that has just joined the cluster has a copy of another member's
  // alarm.yml, which may be older than those options.
  await changeAlarms(context, folder, await planAlarms(context, folder, options))
  return undefined
}

/**
 * Installs the license key if the cluster has never had one.
 * Each machine tries, because the first member may lack the key's hardlock.
 * @returns whether the cluster has accepted the key, or undefined if there was nothing to install
 */
export async function installFirstLicense(
  context: Context,
  { dir, license }: SetupOptions,
): Promise<boolean | undefined> {
  if (license === undefined) return undefined
  const { loadConfig } = await import('@tranca/node')
  const connected = connectedTo(context, dir!, loadConfig(join(dir!, 'node.yml')))
  const { serial } = await connected.ask({ op: 'key.show' })
  return serial === 0 ? installLicense(connected, readText(license)) : undefined
}

async function joinWith(context: Context, options: SetupOptions, token?: string): Promise<void> {
  const { data, dir, interface: device, tpm } = options
  await becomeMember(context, { dir: dir!, data, interface: device, tpm }, token)
  await installFirstLicense(context, options)
}

/** Asks the members in turn for a join token. Returns the last refusal if none gives one. */
async function tokenFrom(
  { texts }: Context,
  hosts: readonly string[],
  key: string,
  own: Report,
): Promise<string | CliError> {
  let refusal: CliError | undefined
  for (const host of hosts) {
    const answer = await askAdmission(key, host, own)
    if ('token' in answer) return answer.token
    refusal = new CliError(answer.refused, answer.message, answer.detail)
    if (!needsPerson(refusal))
      refusal = new CliError('setupNotAdmitted', answer.message, {
        host,
        lines: explain(refusal, texts).text,
      })
  }
  return refusal!
}

function obstacleOf(
  { cause, names }: Extract<Decision, { action: 'wait' }>,
  own: Report,
  others: readonly (Report | Silence)[],
  nowMs: number,
): CliError {
  const described = names.map((name) => {
    const other = others.find((each) => each.name === name)
    if (other?.state === 'silent') return `${name} (${other.why})`
    const flags = other?.state === 'empty' ? otherOptions(own, other).map(flagOf) : []
    return flags.length > 0 ? `${name} (${flags.join(', ')})` : name
  })
  return new CliError(codes[cause], cause, { names: described.join(', '), date: tomorrow(nowMs) })
}
