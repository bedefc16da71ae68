import { dataOf, type Sentence } from '@tranca/tool/sentences'
import { listenAddresses } from '../config/load.ts'
import type { Cancel } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { ListenWithRetry, Part } from '../parts/part.ts'
import { say } from '../texts/reports.ts'
import type { PeerHub } from './peer-hub.ts'
import { troubleWords } from './trouble-words.ts'

/** The component that listens for the other members and maintains the connections to them. */
export class Peers implements Part {
  readonly #context: NodeContext
  readonly #hub: PeerHub
  /** The addresses on which this member could not listen yet, each with the reason. */
  readonly #missing = new Map<string, string>()
  #ticks = 0
  #cancelListenRetry: Cancel | undefined

  constructor(context: NodeContext, hub: PeerHub) {
    this.#context = context
    this.#hub = hub
    context.metrics.gaugeBy(
      'tranca_path_up',
      '1 while a path to another member works; only where there are several',
      ['member', 'address'],
      () =>
        this.#paths().map(({ name, address, works }) => [{ member: name, address }, Number(works)] as const),
    )
  }

  /**
   * Listens on the addresses for the other members. One working address is enough to start, and the rest are retried,
   * because an unplugged cable may have removed its address from the machine.
   */
  async listen(patiently: ListenWithRetry): Promise<void> {
    const { peer } = listenAddresses(this.#context.config)
    for (const address of peer) this.#missing.set(address, '')
    await patiently(peer.join(', '), async () => {
      const error = await this.#tryMissing()
      if (this.#missing.size === peer.length) throw error
    })
    this.#tryLater()
  }

  /**
   * Sends the keep-alive frames at the same moment as Raft heartbeats and clock reports, so that they share packets.
   * Does nothing if the keep-alive interval is too short to be aligned with the heartbeats.
   */
  tick(): void {
    const heartbeats = this.#hub.beatMs / this.#context.config.timing.heartbeatMs
    if (heartbeats * limits.beatSlack >= 1 && this.#ticks++ % Math.ceil(heartbeats) === 0) this.#hub.beatNow()
  }

  membersChanged(): void {
    this.#hub.setPeers(new Map(this.#context.members.all().map(({ id, peer }) => [id, peer])))
  }

  complaints(): Sentence[] {
    const { members, replica } = this.#context
    return (replica()?.confState.voters ?? []).flatMap((voter) => {
      const stranger = this.#hub.strangerAt(voter)
      if (stranger === undefined) return []
      const name = members.find(voter)?.name ?? `member ${voter}`
      return [say('misplaced', { name, stranger })]
    })
  }

  /**
   * Returns a warning for each address on which this member cannot listen yet, and for each broken network path to a
   * member that is still connected on another path. The next cable failure could disconnect a member.
   */
  warnings(): Sentence[] {
    const deaf = [...this.#missing].map(([address, reason]) =>
      say('pathDeaf', { trouble: troubleWords(address, reason) }),
    )
    const broken = this.#paths()
      .filter(({ id, works }) => !works && this.#hub.isConnected(id))
      .map(({ name, address, reason }) => say('pathBroken', { name, trouble: troubleWords(address, reason) }))
    return [...deaf, ...broken]
  }

  examine(): object {
    const { config, members } = this.#context
    const others = members.all().filter(({ id }) => id !== config.id)
    const peers = others.map(({ id }) => {
      const troubles = this.#hub.troublesOf(id)
      const machine = this.#hub.machineOf(id)
      return {
        id,
        isReached: this.#hub.isConnected(id),
        ...(machine && { roundTripUs: Math.round(machine.roundTripMs * 1_000) }),
        troubles: troubles.map(String),
        ...(troubles.length > 0 && { problem: dataOf(say('troubles', { troubles })) }),
      }
    })
    return { peers }
  }

  stop(): Promise<void> {
    this.#cancelListenRetry?.()
    return this.#hub.close()
  }

  /** Returns the states of the network paths to those members that have more than one path. */
  #paths() {
    const { config, members } = this.#context
    return members.all().flatMap(({ id, name }) => {
      const paths = id === config.id ? [] : this.#hub.pathsOf(id)
      return paths.length > 1 ? paths.map((path) => ({ id, name, ...path })) : []
    })
  }

  async #tryMissing(): Promise<Error | undefined> {
    let failure: Error | undefined
    for (const address of this.#missing.keys()) {
      try {
        await this.#hub.listen(address)
        this.#missing.delete(address)
      } catch (error) {
        failure = error as NodeJS.ErrnoException
        this.#missing.set(address, (failure as NodeJS.ErrnoException).code ?? failure.message)
      }
    }
    return failure
  }

  #tryLater(): void {
    if (this.#missing.size === 0) return
    const { environment, fail, logger } = this.#context
    const before = [...this.#missing.keys()]
    logger.warn({ missing: Object.fromEntries(this.#missing) }, 'does not listen at all its addresses yet')
    const again = () => {
      this.#cancelListenRetry = environment.clock.after(limits.listenRetryMs, () => {
        this.#tryMissing()
          .then(() => {
            if (this.#missing.size > 0) return again()
            logger.info({ addresses: before }, 'listens at all its addresses now')
          })
          .catch((error: unknown) => fail(error as Error))
      })
    }
    again()
  }
}
