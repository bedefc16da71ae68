import { featureLevel } from '@tranca/protocol'
import { FailedDisk } from '../check/failed-disk.ts'
import type { Panel } from '../check/panel.ts'
import { type DiskPace, SimulatedDisk } from '../world/disk.ts'
import type { Dongles } from '../world/dongles.ts'
import type { SharedAddress } from '../world/shared-address.ts'
import type { World } from '../world/world.ts'
import { Ghost } from './ghost.ts'
import { type Address, Member, type Settings } from './member.ts'

/** Time between two looks at who has to be started, at least. */
const lookMs = 20

/** The members, and the one who keeps them running. */
export class Cluster {
  readonly members: Member[] = []
  readonly ghosts: Ghost[] = []
  /** Where the license key asks for hardlocks. */
  readonly dongles: Dongles | undefined
  /** That clients know, and that moves with the leader. */
  readonly sharedAddress: SharedAddress | undefined
  readonly settings: Settings
  /** a member is being replaced: until that is over no disk may lie. */
  isChanging = false
  #places = 0
  readonly #world: World
  readonly #panel: Panel
  readonly #pace: DiskPace

  constructor(
    world: World,
    panel: Panel,
    settings: Settings,
    pace: DiskPace,
    more: { readonly dongles?: Dongles | undefined; readonly sharedAddress?: SharedAddress | undefined } = {},
  ) {
    this.dongles = more.dongles
    this.sharedAddress = more.sharedAddress
    this.#world = world
    this.#panel = panel
    this.settings = settings
    this.#pace = pace
    for (const address of settings.founders) this.#install(address, settings.founders)
  }

  /** A machine with an empty disk and today's version, whose configuration names those who are there now. */
  add(address: Address): Member {
    return this.#install(address, this.addresses, featureLevel)
  }

  #install(address: Address, founders: readonly Address[], level = this.settings.featureLevel): Member {
    const world = this.#world
    const host = world.addHost(address.name)
    let member: Member | undefined
    const disk = new SimulatedDisk({
      host,
      random: world.random.fork(),
      pace: { ...this.#pace },
      failures: new FailedDisk(address, (reason) => world.complain('failed disk', reason)),
      onCrash: () => member?.crash({ machine: true }),
    })
    member = new Member({
      world,
      panel: this.#panel,
      settings: { ...this.settings, founders, ...(level && { featureLevel: level }) },
      address,
      host,
      disk,
      dongles: this.dongles,
      sharedAddress: this.sharedAddress,
    })
    this.members.push(member)
    return member
  }

  /** Copies of these directories start elsewhere, each with a configuration that names all of them. */
  haunt(originals: readonly Member[]): Ghost[] {
    const numbers = originals.map(() => this.nextPlace())
    const members = this.addresses.map((address): Address => {
      const at = originals.findIndex(({ id }) => id === address.id)
      return at < 0
        ? address
        : { ...address, peer: `10.0.1.${numbers[at]}:5556`, client: `10.0.1.${numbers[at]}:5555` }
    })
    const ghosts = originals.map((original, at) => {
      original.wasCopied = true
      return new Ghost({
        world: this.#world,
        panel: this.#panel,
        original,
        members,
        mayTakePlace: () => (original.hadStandIn || this.taintsLeft > 0) && !original.isTainted,
        number: numbers[at]!,
      })
    })
    this.ghosts.push(...ghosts)
    return ghosts
  }

  /** Counts addresses that were never used before. */
  nextPlace(): number {
    return ++this.#places
  }

  /** Members that should run. */
  get present(): Member[] {
    return this.members.filter((member) => !member.isRemoved)
  }

  /** Where all are, as a configuration of today has it. */
  get addresses(): Address[] {
    return this.present.map((member) => member.address)
  }

  get clientAddresses(): string[] {
    return this.present.map((member) => member.address.client)
  }

  /** The leader of the latest term that serves. */
  get leader(): Member | undefined {
    return this.present
      .filter((member) => member.isServing)
      .sort((a, b) => b.replica!.leadership.term - a.replica!.leadership.term)[0]
  }

  /** How many starts of a member are on record. */
  startsOf(member: number): number {
    return this.leader?.replica?.ledger.members().find(({ id }) => id === member)?.starts ?? 0
  }

  /** Starts who is off and may run again, and goes on doing so. */
  keepUp(): void {
    const { schedule } = this.#world
    for (const member of this.present) {
      if (member.status !== 'off' || schedule.nowMs < member.restartMs) continue
      if (member.refusal === undefined) member.start()
      else this.#repair(member)
    }
    const pauseMs = Math.max(lookMs, this.settings.timing.heartbeatMs / 10)
    schedule.at(schedule.nowMs + pauseMs, () => this.keepUp())
  }

  #repair(member: Member): void {
    // Those of the first configuration may be gone.
    member.founders = this.addresses
    member.repair().catch((error: unknown) => {
      if (member.disk.mayRefuse) member.status = 'off'
      else this.#world.complain('repair', `${member.name}: ${(error as Error).stack}`)
    })
  }

  /** All are there and have a vote: one can be spared. */
  get isWhole(): boolean {
    return this.present.every((member) => member.isUp && !member.isTainted && this.hasVote(member))
  }

  /** By the word of the leader; with a log of its own. */
  hasVote(member: Member): boolean {
    const isVoter = this.leader?.replica?.confState.voters.includes(member.id) ?? false
    return isVoter && member.replica?.confState.voters.includes(member.id) === true
  }

  /** How many more members may have disks that lie. */
  get taintsLeft(): number {
    if (this.isChanging) return 0
    const voters = this.leader?.replica?.confState.voters.length ?? 0
    return (
      Math.floor((voters - 1) / 2) -
      this.present.filter((member) => member.isTainted || member.hadStandIn).length
    )
  }
}

/** Where a member listens. */
export function addressOf(id: number): Address {
  return { id, name: `n${id}`, peer: `10.0.0.${id}:5556`, client: `10.0.0.${id}:5555` }
}
