import { connect, openAdmin } from '@tranca/client'
import { kitKey } from '@tranca/client-kit'
import { generateKeyPair } from '@tranca/license-key'
import { Random } from '@tranca/tool'
import { limits } from '../limits.ts'
import { plain, Rig } from '../rig.ts'
import { type DrillContext, withCleanup } from '../runner.ts'
import { Holder, namespace, sequence } from './holder.ts'
import { Operator } from './operator.ts'
import { playRound, type RoundResult } from './round.ts'

export const disturbances = ['none', 'broken connections', 'hand-over', 'killed leader'] as const
type Disturbance = (typeof disturbances)[number]

export interface LossesOptions {
  readonly directory: string
  /** The command of a driver of the client kit. */
  readonly driver: string
  readonly http: boolean
  readonly seed: number
  readonly rounds: number
  readonly patienceMs: number
  readonly signal: AbortSignal
  readonly onRound: (
    result: RoundResult & { readonly number: number; readonly disturbance: Disturbance },
  ) => void
}

interface World {
  readonly rig: Rig
  readonly operator: Operator
  readonly addresses: readonly string[]
  handOver(): Promise<unknown>
}

/** Plays the rounds until one has faults, and gives these. */
export function runLosses(options: LossesOptions): Promise<readonly string[]> {
  const { signal, patienceMs } = options
  const random = new Random(options.seed)
  return withCleanup(async (defer) => {
    const world = await openWorld(options, defer)
    const openHolder = async (name: string): Promise<Holder> => {
      const holder = new Holder(options.driver, name)
      defer(() => holder.end())
      await holder.open(world.addresses)
      return holder
    }
    const steady = await openHolder('a')
    let other: Holder | undefined
    let due: Disturbance[] = []
    for (let number = 1; number <= options.rounds; number++) {
      signal.throwIfAborted()
      if (due.length === 0) due = random.sample(disturbances, disturbances.length)
      const disturbance = due.shift()!
      other ??= await openHolder(`b${number}`)
      const ended: Holder | undefined = due.length === 0 ? other : undefined
      const result = await playRound({
        ...{ number, ended, random, patienceMs, signal },
        holders: [steady, other],
        operator: world.operator,
        disturb: (taking) => disturb(world, disturbance, taking),
      })
      options.onRound({ ...result, number, disturbance })
      if (result.faults.length > 0) return result.faults
      await ended?.end()
      if (ended !== undefined) other = undefined
    }
    return []
  })
}

async function disturb(
  { rig, handOver }: World,
  disturbance: Disturbance,
  taking: () => Promise<void>,
): Promise<void> {
  if (disturbance === 'none') return taking()
  if (disturbance === 'hand-over') {
    await Promise.all([taking(), handOver()])
    return
  }
  const killed = disturbance === 'killed leader' ? await rig.members.leader() : undefined
  rig.proxies.mute()
  await taking()
  // The only member that has tried to send the events is gone.
  if (killed !== undefined) await rig.members.kill(killed.name)
  rig.proxies.reset()
  if (killed === undefined) return
  await rig.members.restart(killed.name)
  await rig.whenReady()
}

async function openWorld(
  { directory, http, signal }: LossesOptions,
  defer: DrillContext['defer'],
): Promise<World> {
  const { publicKeyPem, privateKeyPem } = generateKeyPair()
  const key = { publicKeyPem, keyFile: kitKey(privateKeyPem) }
  const rig = await Rig.open(directory, signal, { ...plain, proxies: true, key })
  defer(() => rig.close())
  const direct = { transport: rig.proxies.direct, deadlineMs: limits.patienceMs }
  const admin = openAdmin(rig.addresses, direct)
  defer(() => admin.close())
  const session = await connect({
    ...direct,
    addresses: rig.addresses,
    namespace,
    client: 'operator',
    signal,
  })
  defer(() => session.close())
  await session
    .owner('operator')
    .sequence(sequence)
    .define({ kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' })
  return {
    rig,
    operator: new Operator(session),
    addresses: http ? (await rig.openGateways(2)).urls : rig.addresses,
    handOver: () => admin.request({ op: 'leader.transfer' }),
  }
}
