import { configSchema, NodeError, openNode } from '@tranca/node'
import { diskStores, forgetLocks, type MemoryDisk, openNodeStorage } from '@tranca/storage'
import type { Panel } from '../check/panel.ts'
import type { Host } from '../world/host.ts'
import type { World } from '../world/world.ts'
import { loggerOf } from './logger.ts'
import type { Address, Member } from './member.ts'

/** What a copy may end with: its original runs, it was put out of its place, or the member was removed. */
const expected: ReadonlySet<string> = new Set(['ANOTHER_RUN', 'DISPLACED', 'OUTDATED'])

/** Checkers see a copy as a process apart from its original. */
const ID_OFFSET = 1_000

/** A copy of a member's directory that somebody starts on another machine. */
export class Ghost {
  readonly original: Member
  readonly name: string
  /** Where clients reach it. */
  readonly client: string
  readonly #world: World
  readonly #host: Host
  readonly #disk: MemoryDisk
  #isOver = false
  /** It takes part as the member: what it acknowledges goes with it. */
  tookPlace = false

  constructor(options: {
    world: World
    panel: Panel
    original: Member
    /** As its configuration has them: its own is another than in the ledger. */
    members: readonly Address[]
    /** False: it must not take part. */
    mayTakePlace: () => boolean
    number: number
  }) {
    const { world, panel, original, members } = options
    this.original = original
    this.#world = world
    this.name = `${original.name}-copy${options.number}`
    this.#host = world.addHost(this.name)
    this.#disk = original.disk.disk.clone()
    const self = members.find(({ id }) => id === original.id)!
    this.client = self.client
    const stores = diskStores(this.#disk)
    openNode(
      configSchema.parse({
        ...original.config(),
        members,
        listen: { peer: self.peer, client: self.client },
        // Of two that lead two histories, each may have the address.
        virtualAddress: undefined,
      }),
      {
        logger: loggerOf(world.trace, this.name),
        environment: {
          ...world.nodeEnvironment(this.#host),
          featureLevel: original.level,
          openStorage: (opened) =>
            openNodeStorage({
              ...opened,
              ...original.storageOptions(opened.limits),
              disk: this.#disk,
              stores,
            }),
        },
        probe: panel.probe(
          { id: original.id + ID_OFFSET, name: this.name, nowMs: () => this.#host.nowMs() },
          {
            started: () => {
              if (this.#isOver) return
              if (!options.mayTakePlace()) return void this.end()
              this.tookPlace = true
              original.isTainted = true
              world.trace.say(this.name, `takes the place of ${original.name}`)
            },
            lostVote: () => {},
            votesAgain: () => {},
          },
        ),
      },
    ).then(
      (node) => {
        node.whenStopped.then((error) => this.#stopped(error), this.#broken)
        if (this.#isOver) this.#world.network.processDied(this.#host, this.#host.life)
      },
      (error: unknown) => this.#stopped(error as Error),
    )
  }

  /** The copy is switched off. */
  end(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#world.trace.say(this.name, 'is switched off')
    this.#gone()
  }

  #gone(): void {
    const { life } = this.#host
    this.#host.kill()
    this.#host.isPowered = false
    this.#world.network.processDied(this.#host, life)
    forgetLocks(this.#disk)
    if (!this.tookPlace) return
    // Whoever has counted on the copy must be heard by the original, which has less.
    this.original.restartMs = this.#world.schedule.nowMs
    this.original.crash({ machine: true })
  }

  #stopped(error: Error | undefined): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#world.trace.say(this.name, `has stopped${error === undefined ? '' : `: ${error.message}`}`)
    const isExpected = error === undefined || (error instanceof NodeError && expected.has(error.code))
    if (!isExpected) this.#world.complain('copy', `${this.name} stopped: ${error.message}`)
    this.#gone()
  }

  readonly #broken = (error: unknown): void => {
    this.#world.complain('copy', `${this.name}: ${(error as Error).stack}`)
  }
}
