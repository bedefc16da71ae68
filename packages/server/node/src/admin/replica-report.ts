import { Histogram } from '@prometheus-io/client'
import type { Sentence } from '@tranca/tool/sentences'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership, ReplicaPorts } from '../replica/replica.ts'
import { stageNames } from '../replica/stages.ts'
import { say } from '../texts/reports.ts'

/**
 * Reports the activity of this member's Raft replica to administrators, through log lines, metrics, `status` and
 * `health`.
 */
export class ReplicaReport implements Part, Pick<ReplicaPorts, 'entriesApplied' | 'committed'> {
  /** The number of client commands that this member has applied since its start. */
  appliedCommands = 0
  readonly #context: NodeContext
  readonly #entries
  readonly #commands
  readonly #leaderChanges
  readonly #checkpoints
  readonly #snapshotsSent
  readonly #snapshotsReceived
  readonly #commitSeconds
  /** The exponential moving average of the commit latency of recent Raft entries. */
  #commitLatencyMs: number | undefined

  constructor(context: NodeContext) {
    this.#context = context
    const { metrics, ledger, replica, storage } = context
    this.#commands = metrics.counter('tranca_commands_total', 'Client commands applied')
    this.#entries = metrics.counter('tranca_entries_total', 'Log entries applied')
    this.#leaderChanges = metrics.counter(
      'tranca_leader_changes_total',
      'Changes of leader seen by this node',
    )
    this.#checkpoints = metrics.counter('tranca_checkpoints_total', 'Checkpoints written')
    this.#snapshotsSent = metrics.counter('tranca_snapshots_sent_total', 'Snapshots sent to members')
    this.#snapshotsReceived = metrics.counter(
      'tranca_snapshots_received_total',
      'Snapshots received and installed',
    )
    this.#commitSeconds = new Histogram({
      name: 'tranca_commit_seconds',
      help: 'Time from the proposal of an entry until the leader applies it',
      buckets: [0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5],
      registers: [metrics.registry],
    })
    metrics.gauge('tranca_term', 'Current term', () => replica()?.leadership.term ?? 0)
    metrics.gauge('tranca_is_leader', '1 while this node leads', () => Number(replica()?.isServing ?? false))
    metrics.gauge(
      'tranca_commit_index',
      'Index of the last committed entry',
      () => replica()?.raft.commit ?? 0,
    )
    metrics.gauge('tranca_applied_index', 'Index of the last applied entry', () => replica()?.applied ?? 0)
    metrics.gauge('tranca_last_index', 'Index of the last entry of the log', () => storage.log.lastIndex())
    metrics.gauge('tranca_log_size_bytes', 'Size of the log on disk', () => storage.log.sizes.diskBytes)
    metrics.gauge('tranca_ledger_revision', 'Events of the ledger so far', () => ledger().revision)
    metrics.gauge('tranca_disk_full', '1 while the disk has no room for the log', () =>
      Number(storage.status === 'full'),
    )
    metrics.gaugeBy(
      'tranca_member_lag_entries',
      'Log entries that a member does not have yet, as the leader sees it',
      ['member'],
      () => this.#lags(),
    )
    metrics.totalBy(
      'tranca_stage_seconds_total',
      'Time of client commands at this leader by stage; the stages log and replicate overlap',
      ['stage'],
      () => {
        const stages = replica()?.stages
        if (stages === undefined) return []
        return stageNames.map((stage) => [{ stage }, Math.max(0, stages.totalMs[stage]) / 1000])
      },
    )
    metrics.total(
      'tranca_stage_commands_total',
      'Commands that went through all stages at this leader',
      () => replica()?.stages.commands ?? 0,
    )
  }

  entriesApplied(entries: number, commands: number): void {
    this.#entries.inc(entries)
    this.#commands.inc(commands)
    this.appliedCommands += commands
  }

  committed(latencyMs: number): void {
    this.#commitSeconds.observe(latencyMs / 1000)
    this.#commitLatencyMs = (this.#commitLatencyMs ?? latencyMs) * 0.9 + latencyMs * 0.1
  }

  snapshotDone(isDelivered: boolean): void {
    if (isDelivered) this.#snapshotsSent.inc()
  }

  checkpointWritten(): void {
    this.#checkpoints.inc()
  }

  leadershipChanged({ term, role, leader }: Leadership, before: Leadership): void {
    if (leader !== before.leader || role !== before.role) {
      this.#context.logger.info({ term, role, leader }, 'leadership')
    }
    if (leader !== before.leader) this.#leaderChanges.inc()
  }

  serving(): void {
    const replica = this.#context.replica()
    this.#context.logger.info({ term: replica?.leadership.term, index: replica?.applied }, 'serves')
  }

  snapshotInstalled(index: number): void {
    this.#context.logger.info({ index }, 'snapshot installed')
    this.#snapshotsReceived.inc()
  }

  complaints(): Sentence[] {
    const { members, replica, storage } = this.#context
    const complaints: Sentence[] = []
    const running = replica()
    if (running && !members.leader(running)) complaints.push(say('noLeader'))
    if (running?.leadership.role === 'leader' && !running.isServing) {
      complaints.push(say('notServing'))
    }
    if (storage.status === 'full') complaints.push(say('diskFull'))
    return complaints
  }

  status(): object {
    const syncMs = this.#context.replica()?.syncMs
    return {
      ...(this.#commitLatencyMs !== undefined && { commitLatencyMs: this.#commitLatencyMs }),
      ...(syncMs !== undefined && { syncMs }),
    }
  }

  health(): object {
    return this.#commitLatencyMs === undefined ? {} : { commitLatencyMs: this.#commitLatencyMs }
  }

  /**
   * Yields the number of Raft log entries that each member lacks. Only the leader tracks this progress, so other
   * members yield nothing.
   */
  *#lags(): Generator<[{ member: string }, number]> {
    const { members, replica, storage } = this.#context
    const lastIndex = storage.log.lastIndex()
    for (const { id, match } of replica()?.raft.status().progress ?? []) {
      yield [{ member: members.find(id)?.name ?? `${id}` }, Math.max(0, lastIndex - match)]
    }
  }
}
