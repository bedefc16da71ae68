import { Activation } from '../activation/activation.ts'
import { Address } from '../address/address.ts'
import { AdminPort } from '../admin/admin-port.ts'
import { AlarmReports } from '../admin/alarm-reports.ts'
import { LostSessions } from '../admin/lost-sessions.ts'
import { NodeReport } from '../admin/node-report.ts'
import { WallClocks } from '../admin/wall-clocks.ts'
import { Clients } from '../clients/clients.ts'
import { CredentialList } from '../clients/credential-list.ts'
import { Failover } from '../duties/failover.ts'
import { LicenseDuties } from '../duties/license-duties.ts'
import { SessionDuties } from '../duties/sessions.ts'
import { Hardlocks } from '../hardlock/hardlocks.ts'
import { HandOverLines } from '../history/hand-over-lines.ts'
import { HistoryNotes } from '../history/history-notes.ts'
import { LeaderHistory } from '../history/leader-history.ts'
import { Outages } from '../history/outages.ts'
import type { BorrowKey } from '../licenses/borrow-key.ts'
import type { Vendor } from '../licenses/vendor-key.ts'
import { ClusterAdmin } from '../members/cluster-admin.ts'
import { HungDisks } from '../members/hung-disks.ts'
import type { NodeContext } from '../parts/context.ts'
import { FrameKind } from '../peers/frames.ts'
import { Backups } from '../recovery/backups.ts'
import { SetBack } from '../recovery/set-back.ts'
import { RefusedClients } from '../security/refused-clients.ts'
import type { Security } from '../security/security.ts'
import type { NodeControl } from './node-control.ts'
import type { PeerParts } from './peers.ts'
import type { ReplicationParts } from './replication.ts'

export interface ServiceOptions {
  readonly security: Security
  readonly vendor: Vendor | undefined
  readonly borrowKey: BorrowKey | undefined
}

export interface ServiceParts {
  readonly failover: Failover
  readonly history: LeaderHistory
  readonly outages: Outages
  readonly handOverLines: HandOverLines
  readonly notes: HistoryNotes
  readonly sessions: SessionDuties
  readonly clocks: WallClocks
  readonly disks: HungDisks
  readonly licenses: LicenseDuties
  readonly backups: Backups
  readonly setBack: SetBack
  readonly address: Address | undefined
  readonly admin: ClusterAdmin
  readonly activation: Activation
  readonly hardlocks: Hardlocks
  readonly alarms: AlarmReports
  readonly lostSessions: LostSessions
  readonly refusedClients: RefusedClients
  readonly credentialList: CredentialList
  readonly clients: Clients
  readonly adminPort: AdminPort
}

/**
 * Builds the services that a member provides to its cluster and its clients. This is the last of the three steps that
 * assemble a member. `admin` passes requests to components that in turn ask `admin` for a proposal or a transfer of
 * leadership, so some callbacks refer to a component that is constructed later.
 */
export function buildServices(
  context: NodeContext,
  node: NodeControl,
  { hub, membership, snapshots, traffic }: PeerParts & ReplicationParts,
  { security, vendor, borrowKey }: ServiceOptions,
): ServiceParts {
  const { config, environment, members, replica } = context
  const { clock } = environment
  const { electionMs } = config.timing
  const failover: Failover = new Failover(
    context,
    (id) => hardlocks.cannotLead(id),
    (request) => traffic.sendTail(request),
  )
  const outages = new Outages(context, hub)
  const handOverLines = new HandOverLines(context, hub)
  const history = new LeaderHistory(
    context,
    (member) => void hub.send(member, FrameKind.leaderHeard, [[]]),
    outages,
  )
  const notes = new HistoryNotes(context, hub)
  const sessions = new SessionDuties(context, (session) => lostSessions.isSilent(session))
  const clocks = new WallClocks(context, (member, words) => void hub.send(member, FrameKind.clock, [[words]]))
  const disks = new HungDisks(
    context,
    (member, words) => void hub.send(member, FrameKind.diskHangs, [[words]]),
  )
  const licenses = new LicenseDuties(context, vendor, (voters) => clocks.medianMs(voters))
  const backups = new Backups(context)
  const setBack = new SetBack(context, membership, (voters) => clocks.dateMs(voters))
  const { virtualAddress } = config
  const address =
    virtualAddress &&
    new Address(context, {
      config: virtualAddress,
      machine: environment.openAddressMachine(virtualAddress),
      peers: hub,
      handOver: () => admin.handOver('address'),
    })
  const admin: ClusterAdmin = new ClusterAdmin({
    replica,
    members: () => members.all(),
    clock,
    timeoutMs: 10 * electionMs,
    startOf: (id) => membership.duties.startOf(id),
    isConnected: (id) => hub.isConnected(id),
    isHung: (id) => disks.hungMs(id) !== undefined,
    hardlocks: {
      mayLead: (id) => hardlocks.mayLead(id),
      provers: (consent, except) => hardlocks.provers(consent, except),
    },
    vendor,
    borrowKey: borrowKey,
    lines: handOverLines,
    successors: address,
    announce: (to) => clients.announce(to),
    activation: {
      handle: (request, by) => activation.handle(request, by),
      installAnswer: (file, by) => activation.installAnswer(file, by),
    },
  })
  const activation = new Activation(context, vendor, {
    propose: (command) => admin.propose(command),
    installKey: (request, by) => admin.handle({ op: 'key.install', force: false, ...request }, by),
    isCalendarReported: () => licenses.isCalendarReported,
    ended: (result) => licenses.asked(result),
  })
  const hardlocks: Hardlocks = new Hardlocks(context, hub, { admin, stand: () => failover.stand() })
  const report = new NodeReport(context, { parts: node.parts, peers: hub, snapshots, membership, disks })
  const alarms = new AlarmReports(context)
  const lostSessions = new LostSessions(context)
  const refusedClients = new RefusedClients(clock)
  const credentialList = new CredentialList(context, security.access)
  const clients: Clients = new Clients(context, security, hub, {
    identity: () => report.identity(),
    status: () => report.status(),
    health: (restriction) => report.health(restriction),
    examine: async () => ({ ok: true, value: { examination: await report.examine() } }),
    alarms: (request) => alarms.exchange(request),
    backup: (request) => backups.read(request),
    admin: (request, by, isAdmin) => notes.around(request, by, () => admin.handle(request, by, isAdmin)),
    history: {
      take: (note, reporter) => {
        if (note.kind === 'connection.refused') refusedClients.refusedAtGateway(note)
        return notes.take(note, reporter)
      },
      refused: (arrival, reason) => notes.refused(arrival, reason),
      forbade: (who, op, forbidden) => notes.forbade(who, op, forbidden),
      backupRead: (by) => notes.backupRead(by),
    },
    sessionHeard: (session) => sessions.heard(session),
    sessionOpened: (one) => sessions.opened(one),
    sessionConnected: (session, stream) => lostSessions.connected(session, stream),
    marks: setBack,
    arrivals: refusedClients,
    credentialShown: (principal) => credentialList.shown(principal),
    commandRefused: (session, command, refusal) => context.ledger().noteRefusal(session, command, refusal),
    licenseDenied: (cause, isHomologation) => licenses.denied(cause, isHomologation),
  })
  const adminPort = new AdminPort(context, security, report)
  return {
    failover,
    history,
    outages,
    handOverLines,
    notes,
    sessions,
    clocks,
    disks,
    licenses,
    backups,
    setBack,
    address,
    admin,
    activation,
    hardlocks,
    alarms,
    lostSessions,
    refusedClients,
    credentialList,
    clients,
    adminPort,
  }
}
