import type { ReplicaReport } from '../admin/replica-report.ts'
import { limits } from '../limits.ts'
import { LedgerComparison } from '../members/ledger-comparison.ts'
import { Membership } from '../members/membership.ts'
import { Waiting } from '../members/waiting.ts'
import type { NodeContext } from '../parts/context.ts'
import { FrameKind } from '../peers/frames.ts'
import { keepAliveTimingOf } from '../peers/keep-alive.ts'
import type { PeerHandlers } from '../peers/peer-hub.ts'
import { PeerHub } from '../peers/peer-hub.ts'
import { SnapshotSender } from '../peers/snapshot-transfer.ts'
import type { Storing } from '../replica/storing.ts'
import type { Security } from '../security/security.ts'
import type { NodeControl } from './node-control.ts'

export interface PeerParts {
  readonly hub: PeerHub
  readonly membership: Membership
  readonly comparison: LedgerComparison
  readonly snapshots: SnapshotSender
  readonly waiting: Waiting
}

/**
 * Getters for the objects that later steps of the member's assembly construct. The objects exist before the first
 * message arrives.
 */
interface LaterParts {
  readonly handlers: () => PeerHandlers
  readonly storing: () => Storing
  readonly report: () => ReplicaReport
}

/**
 * Builds the connections to the other members, and the component that decides whether this process is a valid member.
 * This is the first of the three steps that assemble a member.
 */
export function buildPeers(
  context: NodeContext,
  node: NodeControl,
  security: Security,
  later: LaterParts,
): PeerParts {
  const { config, environment, logger, replica, storage } = context
  const { clock } = environment
  const { electionMs } = config.timing
  const hub = new PeerHub({
    self: config.id,
    transport: security.peerTransport,
    clock,
    logger,
    electionMs,
    goneMs: limits.goneElections * electionMs,
    configured: new Map(config.members.map(({ id, paths }) => [id, paths])),
    prove: (identity, id) => {
      if (security.isMutual) security.access.proveMember(identity, id)
    },
    handlers: later.handlers,
  })
  const membership = new Membership(context, {
    peers: hub,
    commit: () => later.storing().commit,
    sink: node.sink,
    meet: () => node.membersChanged(),
    enter: (begins) => node.enter(begins),
    retire: () => node.retire(),
  })
  const comparison = new LedgerComparison(context, {
    tell: (member, digest) => void hub.send(member, FrameKind.digest, [[digest]]),
    isForeign: (member) => membership.histories.stateOf(member) !== undefined,
  })
  const snapshots = new SnapshotSender({
    hub,
    storage,
    clock,
    keepAliveTiming: keepAliveTimingOf(electionMs),
    logger,
    matchOf: (id) => replica()?.matchOf(id) ?? 0,
    done: (to, isDelivered) => {
      later.report().snapshotDone(isDelivered)
      replica()?.snapshotDone(to, isDelivered)
    },
  })
  storage.log.neededAfter = () => snapshots.neededAfter()
  const waiting = new Waiting(context, membership, (id) => hub.troublesOf(id))
  return { hub, membership, comparison, snapshots, waiting }
}
