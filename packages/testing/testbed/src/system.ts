import type { Random } from '@tranca/tool'
import type { Load } from './load/load.ts'
import type { Judgment } from './verdict.ts'

/**
 * The functions of a system that drills need: processes that can be killed, frozen and started again, and clients that
 * report the times of their answers. Members are identified by their names.
 */
export interface SystemUnderDrill {
  readonly load: Pick<Load, 'answered' | 'take'> & Partial<Pick<Load, 'tasks'>>
  readonly members: readonly string[]
  /** The member that leads; waits for one. */
  leader(): Promise<string>
  /** SIGKILL; resolves when the process is gone. */
  kill(member: string): Promise<void>
  /** Starts a member whose process is gone. */
  start(member: string): Promise<void>
  /** SIGSTOP. */
  pause(member: string): Promise<void>
  /** SIGCONT. */
  resume(member: string): Promise<void>
  /** Clients with connections to exactly this member; absent if the system has no such clients. */
  readersOf?(member: string): Promise<Readers>
  /** Resolves when one member leads and all others follow it closely. */
  whenHealthy(): Promise<void>
  /** Resolves when the clients have their standby connections, as they do some seconds after a member has started. */
  whenStoodBy?(): Promise<void>
  /** Ends the clients, and checks their requests. */
  judge(): Promise<Judgment>
  close(): Promise<void>
}

/** Reads that a frozen member finds in its sockets when it continues. It must not answer them with old data. */
export interface Readers {
  /** Sends reads; resolves when they are on their way. */
  ask(): Promise<void>
  /** Waits for the answers, from any member. They become part of the history, so an old value is found as an error. */
  answered(): Promise<void>
}

/** A system with the functions of an administrator. */
export interface ManagedSystem extends SystemUnderDrill {
  /** The term of the member that leads; each election begins another one. */
  term(): Promise<number>
  /** Stops a member in order. */
  stop(member: string): Promise<void>
  /** Hands leadership to a member. */
  promote(member: string): Promise<void>
  /** Takes a member out of service. */
  drain(member: string): Promise<void>
  undrain(member: string): Promise<void>
  declareWitness(member: string): Promise<void>
  /** Starts one more member, and resolves with its name when it has a vote. */
  addMember(): Promise<string>
  /** Removes a member for good. Resolves when its process has ended by itself. */
  removeMember(member: string): Promise<void>
  readonly places: Places
  readonly recovery: Recovery
  /** The network between the members, if it can be cut. */
  readonly network: CuttableNetwork | undefined
  /** The clocks of the members, if each has its own. */
  readonly clocks: Clocks | undefined
  /** The disks of the members, if they can fail. */
  readonly disks: FaultyDisks | undefined
  /** The power of the members' disks, if it can be cut. */
  readonly power: PowerSupply | undefined
  /** The hardlocks of the members, if the license key requires them. */
  readonly hardlocks: Hardlocks | undefined
  /** The builds of the members, if they began with an earlier one. */
  readonly builds: Builds | undefined
  /** The gateways, if the clients speak HTTP. */
  readonly gateways: Gateways | undefined
  /** Resolves when another member than this one leads. */
  nextLeader(before: string): Promise<void>
}

/** Processes between clients that speak HTTP and the members. */
export interface Gateways {
  readonly names: readonly string[]
  /** SIGKILL; resolves when the process is gone. */
  kill(name: string): Promise<void>
  /** Resolves when it answers. */
  start(name: string): Promise<void>
}

/** Two builds of the product: an earlier one, with which the members began, and that of today. */
export interface Builds {
  /** The feature level that the cluster uses. */
  level(): Promise<number>
  /** Stops a member in order, and starts the build of today in its place. */
  upgrade(member: string): Promise<void>
  /** Resolves when the cluster uses the highest feature level that all members have. */
  levelRaised(): Promise<number>
  /** Starts the earlier build for a member that is stopped. Resolves when it has refused to run and ended. */
  downgradeRefused(member: string): Promise<void>
}

/** The devices of a cluster, as a person can move them. */
export interface Hardlocks {
  /** Removes the member's device from its machine. */
  pull(member: string): void
  /** Puts the member's own device back, wherever it is now. */
  plug(member: string): void
  /** Carries a member's device into the machine of another. */
  carry(member: string, to: string): void
}

/** The work of an administrator after a disaster. */
export interface Recovery {
  /** Writes a backup of the running cluster, and resolves with its file. */
  backup(): Promise<string>
  /** Kills members and removes their directories. */
  lose(members: readonly string[]): Promise<void>
  /**
   * Stops the applications and all members. Then it restores the cluster on one member, from the backup or from the
   * member's own directory. It sets the numbers that are in use, and starts new applications.
   */
  restore(member: string, backup?: string): Promise<void>
  /** Starts members with empty directories. */
  join(members: readonly string[]): Promise<void>
}

/** Changes directories and configurations of members, as an administrator would do it. */
export interface Places {
  /** Gives stopped members new addresses in all configurations. */
  move(members: readonly string[]): Promise<void>
  /** Copies the directory of a stopped member. */
  copy(member: string): Promise<void>
  /** Starts all copies at other addresses. Resolves when each has stopped by itself, because its original runs. */
  copiesRefused(): Promise<void>
}

export interface Clocks {
  /** Ahead of the true time by so many seconds, or behind it. Counts within a second. */
  set(member: string, seconds: number): void
  /** From now on, so many seconds pass for the member in each true one. */
  run(member: string, rate: number): void
  /** Resolves when the member's clock is wrong by several seconds. */
  strayed(member: string): Promise<void>
  /** Resolves when the member says so itself. */
  arrived(member: string, seconds: number): Promise<void>
}

export interface PowerSupply {
  /**
   * All disks lose their power and get it back; the members must have been killed. Some earlier moments are played, too:
   * what a cut would have left then must pass `tranca verify`.
   */
  cut(random: Random): Promise<void>
}

export interface FaultyDisks {
  /**
   * The member's sync number `count` from now on fails. Resolves when the member has stopped by itself. Any other
   * reaction is an error.
   */
  failSync(member: string, count: number): Promise<void>
  /** The member's disk hangs until {@link goOn}. */
  hang(member: string): Promise<void>
  /** Until {@link goOn}, each sync takes so many milliseconds more. */
  slow(member: string, ms: number): Promise<void>
  goOn(member: string): Promise<void>
  /** Fills the member's disk. Resolves when the member has stopped by itself. */
  fill(member: string): Promise<void>
  /** Makes the disk free again. */
  free(member: string): Promise<void>
}

/** Packets are lost without an error. Clients still reach all members that are plugged in. */
export interface CuttableNetwork {
  /** Pulls the member's cable, or plugs it in again. */
  plug(member: string, isPlugged: boolean): Promise<void>
  /** All packets from `from` to `to` are lost. */
  cut(from: string, to: string): Promise<void>
  /** So many percent of the packets from the others to this member are lost. */
  lose(member: string, percent: number): Promise<void>
  /** All packets from and to this member take so much longer. */
  delay(member: string, delayMs: number): Promise<void>
  /** All packets arrive again, and at once. */
  heal(): Promise<void>
}
