import { randomUUID } from 'node:crypto'
import { describeOutcome } from '../driver.ts'
import { type AnyStage, latch, type Scenario, soon, Unexpected, until } from '../stage.ts'
import { allKinds, type Held, hold, holdEach, kindsOf } from './held.ts'

// Whatever is held says whether it still is, and tells its loss.

const shortMs = 300
/** Longer than the kit's patience: a client that only waits for its deadline fails. */
const reentrant = { reentrant: true }
const longTtlMs = 60_000

export const losses: readonly Scenario<AnyStage>[] = [
  {
    name: 'taken',
    expects: 'what an administrator takes away tells its holder, and its release gives back nothing newer',
    async run(stage) {
      await stage.open()
      const others = await holdEach(stage, ['lock', 'code'], { name: 'b' })
      const all = await holdEach(stage, ['lock', 'semaphore', 'code'])
      for (const held of all) {
        await held.expectHeld()
        await held.takeAway()
        await held.expectLost('forced')
        if (!stage.isParallel) continue
        const newer = await hold(stage, held.kind)
        const outcome = await held.release()
        if (outcome.kind !== 'refused')
          throw new Unexpected(`the release of a lost ${held.kind} ended with ${describeOutcome(outcome)}`)
        await newer.expectHeld()
        // It is refused if the release of the lost one has given it back.
        await stage.done('release', { held: newer.id })
        if (await newer.isHeld())
          throw new Unexpected(`a ${held.kind} that was released says that it is held`)
        newer.expectSilent()
      }
      for (const other of others) await other.expectHeld()
      return `forced: ${kindsOf(all)}`
    },
  },
  {
    name: 'license-lost',
    expects: 'a license tells its holder when force, its idle time or a new rule ends it',
    async run(stage) {
      await stage.open()
      const [forced, excluded, kept] = [await license(stage), await license(stage), await license(stage)]
      await forced.held.expectHeld()
      await forced.held.takeAway()
      await forced.held.expectLost('forced')
      await (await license(stage, { idleMs: shortMs })).held.expectLost('idle')
      const { rules, version } = (await stage.read('license.rulesGet')) as {
        rules: object[]
        version: number
      }
      const rule = { kind: 'exclude', product: 0, subject: { type: 'user', value: excluded.user } }
      await stage.command('license.rules', { rules: [...rules, rule], version: version + 1 })
      await stage.command('license.rules', { rules, version: version + 2 })
      await excluded.held.expectLost('excluded')
      await kept.held.expectHeld()
      await stage.done('release', { held: kept.held.id })
      return 'forced, idle and excluded; the license of another user stayed'
    },
  },
  {
    name: 'number-expired',
    expects: 'a reserved number tells its holder when its time is over',
    async run(stage) {
      await stage.open()
      const kept = await hold(stage, 'reservation')
      await (await hold(stage, 'reservation', { ttlMs: shortMs })).expectLost('expired')
      await kept.expectHeld()
      return 'expired; one without a time stayed'
    },
  },
  {
    name: 'holder-ends',
    expects: 'everything tells its holder when its owner is released, or its session ends',
    async run(stage) {
      await stage.open()
      const other = await hold(stage, 'lock', { name: 'b', owner: 'u2' })
      const first = await holdEach(stage, allKinds)
      await stage.done('owner.release', { owner: 'u1' })
      for (const held of first) await held.expectLost('ownerReleased')
      await other.expectHeld()
      const second = await holdEach(stage, allKinds)
      await stage.endSession()
      for (const held of [other, ...second]) await held.expectLost('sessionLost')
      return `ownerReleased and sessionLost: ${kindsOf(first)}`
    },
  },
  {
    name: 'taken-unheard',
    expects: 'a loss whose event never came is told after the connection is back',
    async run(stage) {
      await stage.open({ ttlMs: longTtlMs })
      const all = await holdEach(stage, ['lock', 'semaphore', 'code', 'license'], { owner: randomUUID() })
      const others = await holdEach(stage, ['lock', 'semaphore', 'code', 'reservation'], { name: 'b' })
      others.push(...(await holdEach(stage, ['license'], { owner: randomUUID() })))
      await stage.unheard(async () => {
        for (const held of all) await held.takeAway()
      })
      for (const held of all) await held.expectLost('unknown', 'forced')
      for (const other of others) await other.expectHeld()
      await stage.done('close')
      return `told: ${kindsOf(all)}; the others stayed`
    },
  },
  {
    name: 'taken-before-answer',
    expects: 'a grant that is taken away before its answer arrives tells its holder',
    isParallel: true,
    async run(stage) {
      await stage.open({ ttlMs: longTtlMs })
      const takeAway = (name: string) =>
        stage.command('holding.forceRelease', { kind: 'lock', name, reason: 'at once' })
      const ways = { a: () => takeAway('a'), b: () => stage.unheard(() => takeAway('b')) }
      for (const [name, take] of Object.entries(ways)) {
        const [granted, taken] = [latch(), latch()]
        stage.holdAll(() => {
          stage.holdAll(undefined)
          granted.open()
          return taken.opened
        }, 'locks')
        const held = hold(stage, 'lock', { name })
        await Promise.race([granted.opened, held])
        await take()
        taken.open()
        await (await held).expectLost('unknown', 'forced')
      }
      return 'told, with the event before the answer, and with a repeated answer'
    },
  },
  {
    name: 'first-grant-last',
    expects: 'two grants of one re-entrant lock stay held if the answer of the first one arrives last',
    isParallel: true,
    async run(stage) {
      await stage.open({ ttlMs: longTtlMs })
      const [granted, passed] = [latch(), latch()]
      stage.holdAll(() => {
        stage.holdAll(undefined)
        granted.open()
        return passed.opened
      }, 'locks')
      const first = hold(stage, 'lock', reentrant)
      await Promise.race([granted.opened, first])
      const second = await hold(stage, 'lock', reentrant)
      passed.open()
      for (const held of [await first, second]) await held.expectHeld()
      return 'both are held'
    },
  },
  {
    name: 'slept',
    expects: 'after the machine has slept, nothing is guaranteed until the cluster has answered again',
    isTimed: true,
    async run(stage) {
      const sleep = async () => {
        const { held } = await stage.done('sleep', { ms: 2 * longTtlMs })
        if ((held as unknown[]).length > 0)
          throw new Unexpected('the lock says that it is held, right after the sleep')
      }
      await stage.open({ ttlMs: longTtlMs })
      const lock = await hold(stage, 'lock')
      const woke = latch()
      stage.holdAll(() => woke.opened)
      await sleep()
      woke.open()
      await until('the cluster answers, and the lock stays in doubt', () => lock.isHeld())
      lock.expectSilent()
      stage.holdAll(() => latch().opened)
      await sleep()
      await lock.expectLost('sessionLost')
      return 'held again beside a cluster that answers, and lost beside a silent one'
    },
  },
  {
    name: 'not-reentrant',
    expects:
      'a lock excludes other calls of its own owner unless both are re-entrant, and each gets a new token',
    isParallel: true,
    async run(stage) {
      const { open, ask, done } = stage
      const alone = { kind: 'lock', owner: 'u1', name: 'a' }
      await open()
      const [first, again] = [await hold(stage, 'lock', reentrant), await hold(stage, 'lock', reentrant)]
      if (first.value.token !== again.value.token)
        throw new Unexpected('a re-entrant lock has got a second token')
      for (const [waitMs, cause] of [
        [0, 'held'],
        [50, 'timeout'],
      ] as const) {
        const outcome = await ask('hold', { ...alone, waitMs })
        if (outcome.kind === 'refused' && outcome.cause === cause) continue
        throw new Unexpected(
          `a second task of the owner, with a wait of ${waitMs} ms, got ${describeOutcome(outcome)}`,
        )
      }
      const inside = new Set<Held>([first, again])
      const tokens = [Number(first.value.token)]
      const tasks = Array.from({ length: 3 }, async () => {
        const held = await hold(stage, 'lock', { ...alone, waitMs: longTtlMs })
        if (inside.size > 0) throw new Unexpected('two tasks of one owner were inside the lock')
        inside.add(held)
        tokens.push(Number(held.value.token))
        await held.expectHeld()
        await leave(held)
      })
      const leave = async (held: Held) => {
        inside.delete(held)
        await done('release', { held: held.id })
      }
      const release = async () => {
        await leave(again)
        await first.expectHeld()
        await leave(first)
      }
      await soon('a task of the owner never got the lock', Promise.all([...tasks, release()]))
      await soon('a re-entrant call never got the lock', reentrantCallsWait(stage))
      if (tokens.every((token, at) => at === 0 || token > tokens[at - 1]!))
        return `tokens ${tokens.join(', ')}`
      throw new Unexpected(`the tokens were ${tokens.join(', ')}`)
    },
  },
]

/** A re-entrant call must not enter a lock that another call of its owner holds or asks for without that option. */
async function reentrantCallsWait(stage: AnyStage): Promise<void> {
  const ofOwner = { kind: 'lock', owner: 'u1', name: 'b', ...reentrant }
  const expectRefusal = async (waitMs: number, cause: string) => {
    const outcome = await stage.ask('hold', { ...ofOwner, waitMs })
    if (outcome.kind === 'refused' && outcome.cause === cause) return
    throw new Unexpected(
      `a re-entrant call beside a lock that is not re-entrant got ${describeOutcome(outcome)}`,
    )
  }
  const other = await hold(stage, 'lock', { ...ofOwner, owner: 'u2' })
  const inside = new Set<Held>()
  const work = async (isReentrant: boolean) => {
    const held = await hold(stage, 'lock', { ...ofOwner, reentrant: isReentrant, waitMs: longTtlMs })
    if (inside.size > 0) throw new Unexpected('a re-entrant call shared a lock that is not re-entrant')
    inside.add(held)
    if (isReentrant) await held.expectHeld()
    else {
      await expectRefusal(0, 'held')
      await expectRefusal(50, 'timeout')
    }
    inside.delete(held)
    await stage.done('release', { held: held.id })
  }
  const release = async () => {
    await expectRefusal(50, 'timeout')
    await stage.done('release', { held: other.id })
  }
  await Promise.all([work(false), work(true), release()])
}

/** For a user of its own: licenses belong to the whole cluster. */
async function license(stage: AnyStage, more: object = {}): Promise<{ held: Held; user: string }> {
  const user = randomUUID()
  return { held: await hold(stage, 'license', { owner: user, ...more }), user }
}
