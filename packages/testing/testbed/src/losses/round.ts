import { setTimeout as delay } from 'node:timers/promises'
import type { Random } from '@tranca/tool'
import type { HeldKind, Holder, Thing } from './holder.ts'
import type { Operator } from './operator.ts'

const everyKind = ['lock', 'semaphore', 'code', 'license', 'reservation'] as const

/** What becomes of a thing, and the kinds to which it can happen. */
const fates = {
  kept: everyKind,
  forced: ['lock', 'semaphore', 'code', 'license'],
  idle: ['license'],
  excluded: ['license'],
  ownerReleased: everyKind,
  expired: ['reservation'],
} as const satisfies Record<string, readonly HeldKind[]>

type Fate = keyof typeof fates

interface Work {
  readonly holder: Holder
  readonly thing: Thing
  readonly fate: Fate
}

export interface Round {
  readonly number: number
  readonly holders: readonly Holder[]
  /** Its session is ended, too. */
  readonly ended: Holder | undefined
  readonly operator: Operator
  readonly random: Random
  /** How long a holder has to tell a loss after the disturbance is over. */
  readonly patienceMs: number
  readonly signal: AbortSignal
  /** Runs `taking` in the midst of a disturbance. */
  disturb(taking: () => Promise<void>): Promise<void>
}

export interface RoundResult {
  readonly lost: number
  readonly kept: number
  readonly faults: readonly string[]
}

const lookMs = 20
const raceLooksMax = 25

/** Workers take things, lose them by every means, and are compared with what the cluster says. */
export async function playRound(round: Round): Promise<RoundResult> {
  const { operator, ended, random } = round
  const works = await takeAll(round)
  const of = (...some: Fate[]) => works.filter(({ fate }) => some.includes(fate))
  const calls: Promise<unknown>[] = []
  const meanwhile = (call: Promise<unknown>): void => {
    call.catch(() => undefined)
    calls.push(call)
  }
  await round.disturb(async () => {
    for (const holder of round.holders.filter((one) => one !== ended)) {
      for (const { thing } of of('ownerReleased').filter((work) => work.holder === holder)) {
        meanwhile(holder.releaseOwner(thing.owner))
      }
      // A grant that is taken away as soon as it is there, perhaps before its answer.
      const late = {
        kind: random.pick(['lock', 'semaphore'] as const),
        owner: `${holder.name}-${round.number}-late`,
      }
      meanwhile(
        holder
          .take(late.kind, late.owner)
          .then((thing) => thing && works.push({ holder, thing, fate: 'forced' })),
      )
      for (
        let look = 0;
        look < raceLooksMax && !(await operator.force({ ...late, grant: undefined }));
        look++
      ) {
        await delay(lookMs)
      }
    }
    const forced = of('forced').filter(({ thing }) => !thing.owner.endsWith('-late'))
    for (const { thing } of random.sample(forced, forced.length)) await operator.force(thing)
    await operator.exclude(of('excluded').map(({ thing }) => thing.owner))
    for (const { thing } of of('idle', 'expired')) {
      while (await operator.isHeld(thing)) await delay(lookMs, undefined, { signal: round.signal })
    }
    if (ended !== undefined) await operator.endSession(ended.name)
  })
  await Promise.all(calls)
  return judge(round, works)
}

async function takeAll({ holders, number, random }: Round): Promise<Work[]> {
  const asked = holders.flatMap((holder) =>
    Object.entries(fates).flatMap(([fate, kinds]) =>
      kinds.map((kind) => ({ holder, kind, fate: fate as Fate })),
    ),
  )
  const works = random.sample(asked, asked.length).map(async ({ holder, kind, fate }) => {
    const lastsMs = random.integer(300, 900)
    const terms = { idle: { idleMs: lastsMs }, expired: { ttlMs: lastsMs } }[fate as string]
    const thing = await holder.take(kind, `${holder.name}-${number}-${kind}-${fate}`.toLowerCase(), terms)
    return thing === undefined ? [] : [{ holder, thing, fate }]
  })
  return (await Promise.all(works)).flat()
}

/** The cluster's own lists decide, not the plan: an end that the drill did not intend must be told, too. */
async function judge({ operator, patienceMs, signal }: Round, works: readonly Work[]): Promise<RoundResult> {
  const isHeld = await Promise.all(works.map(({ thing }) => operator.isHeld(thing)))
  const [kept, lost] = [works.filter((_, at) => isHeld[at]), works.filter((_, at) => !isHeld[at])]
  const endMs = performance.now() + patienceMs
  while (lost.some(({ thing }) => thing.reason === undefined) && performance.now() < endMs) {
    await delay(lookMs, undefined, { signal })
  }
  const faults: string[] = []
  for (const { holder, thing, fate } of lost) {
    const what = `the ${thing.kind} of ${thing.owner} is gone`
    if (thing.reason === undefined) faults.push(`${what}, and its holder works on without having been told`)
    else if (await holder.isHeld(thing)) faults.push(`${what}, and says that it is held`)
    else if (![fate, 'unknown', 'sessionLost'].includes(thing.reason))
      faults.push(`${what}, and told ${thing.reason}`)
  }
  for (const { holder, thing } of kept) {
    if (thing.reason === undefined && (await holder.isHeld(thing))) await holder.release(thing)
    else faults.push(`the ${thing.kind} of ${thing.owner} is held, and says that it is not (${thing.reason})`)
  }
  return { lost: lost.length, kept: kept.length, faults }
}
