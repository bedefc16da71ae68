import { EmergencyNumbers } from '../admin/emergency-numbers.ts'
import { FindingRounds } from '../admin/finding-rounds.ts'
import { GapsToDeclare } from '../admin/gaps-to-declare.ts'
import { LedgerMemory } from '../admin/ledger-memory.ts'
import { Machine } from '../admin/machine.ts'
import { NumbersInDoubt } from '../admin/numbers-in-doubt.ts'
import { RecentLoad } from '../admin/recent-load.ts'
import { ServiceProbe } from '../admin/service-probe.ts'
import { ServiceReport } from '../admin/service-report.ts'
import { StuckLocks } from '../admin/stuck-locks.ts'
import { LeaderProbes } from '../duties/leader-probes.ts'
import { Absences } from '../history/absences.ts'
import { FindingHistory } from '../history/finding-history.ts'
import { HistorySender } from '../history/history-sender.ts'
import { IncidentCloser } from '../history/incident-closer.ts'
import { TargetProbe } from '../history/target-probe.ts'
import { MetricConflicts } from '../licenses/metric-conflicts.ts'
import { Drain } from '../members/drain.ts'
import { FirstDeclarations } from '../members/first-declarations.ts'
import { PlannedHandOvers } from '../members/planned-hand-overs.ts'
import { Preference } from '../members/preference.ts'
import { HeapReports } from '../memory/heap-reports.ts'
import { MemoryGuard } from '../memory/memory-guard.ts'
import type { NodeContext } from '../parts/context.ts'
import { Parts } from '../parts/part.ts'
import { probePart } from '../parts/probe.ts'
import { FrameKind } from '../peers/frames.ts'
import { keepAliveTimingOf } from '../peers/keep-alive.ts'
import type { PeerHandlers } from '../peers/peer-hub.ts'
import { Peers } from '../peers/peers.ts'
import { receiveSnapshot } from '../peers/snapshot-transfer.ts'
import { commandOf } from '../replica/changes.ts'
import { openLedger } from '../replica/conversion.ts'
import type { ReplicaPorts } from '../replica/replica.ts'
import type { Security } from '../security/security.ts'
import type { NodeControl } from './node-control.ts'
import { buildPeers, type PeerParts } from './peers.ts'
import { buildReplication, type ReplicationParts } from './replication.ts'
import { buildServices, type ServiceOptions, type ServiceParts } from './services.ts'

type Built = PeerParts & ReplicationParts & ServiceParts

export interface Assembly extends Built {
  /** The member's parts (components), in the order in which their hooks are called and in which they are stopped. */
  readonly parts: Parts
  readonly replicaPorts: ReplicaPorts
}

/**
 * Builds the parts (components) of a member in three steps: peers, replication and services. Then routes the events of
 * the peers and of replication to all parts.
 */
export function assemble(context: NodeContext, node: NodeControl, options: ServiceOptions): Assembly {
  const peers: PeerParts = buildPeers(context, node, options.security, {
    handlers: () => handlers,
    storing: () => replication.storing,
    report: () => replication.replicaReport,
  })
  const replication: ReplicationParts = buildReplication(context, peers, (request) => {
    services.history.preVoted(request.from)
    services.outages.preVoted(request.from)
    services.failover.preVoted(request)
  })
  const services = buildServices(context, node, { ...peers, ...replication }, options)
  const built = { ...peers, ...replication, ...services }
  const handlers = peerHandlersOf(context, node, built)
  return {
    ...built,
    parts: partsOf(context, node, options.security, built),
    replicaPorts: replicaPortsOf(context, node, built),
  }
}

function partsOf(context: NodeContext, node: NodeControl, security: Security, built: Built): Parts {
  const { hub, membership, comparison, snapshots, waiting, replicaReport, storing, failover } = built
  const { history, sessions, clocks, licenses, backups, address, admin, activation, hardlocks } = built
  const { alarms, lostSessions, refusedClients, clients, adminPort } = built
  const heapReports = new HeapReports(context, (id, body) => hub.send(id, FrameKind.heap, [[body]]))
  const absences = new Absences(context, hub)
  const memoryGuard = new MemoryGuard(context, heapReports)
  return new Parts([
    probePart(context.probe),
    // `sessions` must come before all components that use the cluster time, because it detects that this process was
    // paused.
    sessions,
    // The virtual IP address comes early in the list, so that this machine releases it before the other components
    // stop.
    ...(address ? [address] : []),
    waiting,
    membership,
    membership.levels,
    membership.heaps,
    built.setBack,
    hardlocks,
    built.disks,
    new Drain(context, admin, () => built.disks.hungMs(context.config.id) !== undefined),
    new PlannedHandOvers(context, admin),
    new FirstDeclarations(context),
    new Preference(context, admin),
    storing,
    licenses,
    activation,
    clients,
    backups,
    new NumbersInDoubt(context),
    new EmergencyNumbers(context),
    new MetricConflicts(context),
    new GapsToDeclare(context),
    new ServiceReport(context),
    new RecentLoad(context, () => replicaReport.appliedCommands),
    new StuckLocks(context, () => clocks.dateMs(context.replica()!.confState.voters)),
    heapReports,
    memoryGuard,
    new LedgerMemory(context, membership.heaps, memoryGuard, heapReports.own, clients),
    alarms,
    new Peers(context, hub),
    replicaReport,
    snapshots,
    comparison,
    clocks,
    failover,
    {
      messages: new Map([
        [FrameKind.logTail, (from: number, bytes: Buffer) => built.traffic.receiveTail(from, bytes)],
      ]),
    },
    new LeaderProbes(context, hub, (leader) => failover.gone(leader, 'machine')),
    history,
    built.outages,
    built.handOverLines,
    absences,
    new FindingHistory(context, (name) => absences.isAway(name)),
    new IncidentCloser(context),
    built.notes,
    new HistorySender(context, security),
    new TargetProbe(context, security),
    new Machine(context, security),
    new ServiceProbe(context, security, adminPort),
    new FindingRounds(context, security, node.parts),
    lostSessions,
    refusedClients,
    built.credentialList,
    admin,
    adminPort,
  ])
}

/** Returns the handlers that route the messages and connection events of other members to this member's components. */
function peerHandlersOf(context: NodeContext, node: NodeControl, built: Built): PeerHandlers {
  const { config, environment, fail, logger, members, replica, storage } = context
  const { membership, snapshots, traffic, failover, address, clients } = built
  return {
    hello: () => membership.hello(),
    onHello: (hello) => membership.greeted(hello),
    onWelcome: (welcome) => membership.accepted(welcome),
    onRefused: (by, refusal) => membership.refused(by, refusal),
    removal: (id) => members.removal(id),
    replaced: (who) => membership.replaced(who),
    otherRelease: (who) => membership.otherRelease(who),
    stranger: (who) => membership.stranger(who),
    disagreement: (who) => address?.disagreement(who),
    onRaft: (from, bytes) => node.afterPassedTicks(() => traffic.receive(from, bytes)),
    afterRaftTurn: (callback) => {
      replica()?.schedule()
      environment.clock.endOfTurn(callback)
    },
    onMessage: (kind, from, bytes) => node.parts().take(kind, from, bytes),
    onSnapshotStream: (from, stream) =>
      receiveSnapshot({
        from,
        stream,
        storage,
        clock: environment.clock,
        logger,
        keepAliveTiming: keepAliveTimingOf(config.timing.electionMs),
        judge: (offer) => traffic.judgeSnapshot(offer),
        restore: (rows) => openLedger(rows, { sink: node.sink, levelMax: environment.featureLevel }),
        onReceived: (snapshot) => node.isOpen() && traffic.receiveSnapshot(snapshot),
        failed: fail,
      }),
    onRelayStream: (from, stream) => clients.relayed(from, stream),
    isLed: () => (replica()?.leadership.leader ?? 0) !== 0,
    onConnection: () => address?.knocked(),
    onGone: (id, sinceMs) => {
      snapshots.gone(id)
      address?.gone(id, sinceMs)
      failover.gone(id)
    },
  }
}

/** Returns the callbacks that route the events of the Raft replica to this member's components. */
function replicaPortsOf({ fail }: NodeContext, node: NodeControl, built: Built): ReplicaPorts {
  const { membership, replicaReport, storing, traffic, history, licenses, hardlocks, clients } = built
  return {
    send: (to, messages) => traffic.send(to, messages),
    store: (request) => storing.store(request),
    defect: (error, where) => clients.defect(error, where),
    failed: fail,
    entriesApplied: (entries, commands) => replicaReport.entriesApplied(entries, commands),
    committed: (latencyMs) => replicaReport.committed(latencyMs),
    leadershipChanged: (now, before) => {
      for (const part of node.parts().with('leadershipChanged')) part.leadershipChanged(now, before)
    },
    isRestart: () => membership.isRestart((id) => built.hub.isConnected(id)),
    firstDuties: () =>
      [membership, built.setBack, hardlocks, licenses, built.handOverLines, history].flatMap((part) =>
        part.firstDuties(),
      ),
    ledgerReplaced: (ledger, index) => {
      node.replaceLedger(ledger)
      for (const part of node.parts().with('installed')) part.installed(ledger, index)
      node.membersChanged()
    },
    serving: () => {
      for (const part of node.parts().with('serving')) part.serving()
    },
    turnEnded: () => {
      for (const part of node.parts().with('turnEnded')) part.turnEnded()
    },
    dutyApplied: (command, result) => {
      for (const part of node.parts().with('applied')) part.applied(command, result)
      if (command.op === 'member.set' || command.op === 'member.removed') node.membersChanged()
    },
    membersChanged: (change, confState) => {
      const command = commandOf(change)
      if (command?.op === 'member.removed')
        for (const part of node.parts().with('memberRemoved')) part.memberRemoved(command.id)
      membership.changed(change, confState)
      // Make the commit index durable before a removed member is notified that it may stop. Otherwise, after a restart,
      // this member might not know that the change is committed, and would wait for members that have left.
      const durable = storing.settle()
      if (command?.op !== 'member.removed') node.membersChanged()
      durable.then(() => node.isOpen() && node.membersChanged()).catch(fail)
    },
  }
}
