import { operation } from '../operation.ts'
import { map } from '../schema/containers.ts'
import { owned, PUBLIC, WHOLE_CLUSTER } from '../schema/ownership.ts'
import { boolean, count, float, signed, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { sentence } from '../schema/sentence.ts'
import { serviceReport } from './service-shapes.ts'
import { declaration, drainForMs, leader, many, memberId } from './shapes.ts'

const path = map({
  address: word,
  works: boolean,
  isUsed: documented(boolean, 'What the node that answers sends to the member goes over it.'),
  reason: optional(word, 'Why it does not work.'),
  problem: optional(sentence, '`reason` as data.'),
})

const member = map({
  id: memberId,
  name: word,
  peer: word,
  client: word,
  role: documented(word, '`voter` or `learner`.'),
  drained: boolean,
  drainedMs: byDefault(count, 0, 'Wall clock at which the member was drained.'),
  drainForMs,
  featureLevel: optional(
    count,
    'Feature level of its version, as the member last reported it. Missing: not heard yet.',
  ),
  alive: documented(boolean, 'The node that answers has heard from this member recently.'),
  match: optional(count, 'Last log index that the member is known to have. Only the leader knows it.'),
  lag: optional(count, 'Entries behind the leader.'),
  state: optional(
    word,
    '`probe`, `replicate` or `snapshot`. `forked` or `doubted`: the log of the member may have another history. `stuck`: the member has the snapshot but does not follow.',
  ),
  hungMs: optional(
    count,
    'Present while the disk of the member hangs: how long its oldest unfinished write has waited.',
  ),
  paths: optional(
    many(path),
    'From the node that answers to the member, where its configuration names more than one.',
  ),
  ...declaration,
})

const hardlock = map({
  ready: documented(boolean, 'The node can prove that it may lead.'),
  devices: documented(
    many(
      map({
        serial: documented(word, 'Empty: the device is missing.'),
        model: word,
        forMs: documented(count, 'How long the device has been present or missing.'),
        trouble: optional(word, 'Code of the reason why the device is missing.'),
        outdatedClone: optional(boolean, 'The clone of this TPM lets it lock itself after a few power cuts.'),
      }),
    ),
    'Devices of this node, in the order of use.',
  ),
  members: documented(
    many(
      map({
        id: memberId,
        serial: documented(word, 'Serial of the device that the member shows; empty: none.'),
        mayLead: documented(boolean, 'The node that answers accepts the hardlock of this member.'),
        agoMs: count,
      }),
    ),
    'Hardlocks that members have shown recently, including this member.',
  ),
  enrolled: optional(many(memberId), 'Members that were the last to prove a hardlock that is still valid.'),
})

const tpm = map({
  serial: documented(word, 'Empty: the TPM cannot be used.'),
  storageKey: documented(
    word,
    'Public area of its storage key in base64, from which the vendor makes a clone.',
  ),
  trouble: optional(word, 'Code of the reason why it cannot be used.'),
})

const report = map({
  node: memberId,
  name: word,
  cluster: word,
  version: documented(word, 'Software version.'),
  role: documented(
    word,
    '`leader`, `follower`, `candidate`, `learner` (without a vote) or `waiting` (takes no part yet).',
  ),
  term: count,
  leader: optional(leader),
  commit: count,
  applied: count,
  lastIndex: count,
  members: many(member),
  uptimeMs: count,
  draining: byDefault(boolean, false),
  incarnation: byDefault(word, '', 'Incarnation of the cluster. Each restore raises it.'),
  connections: byDefault(count, 0),
  revision: byDefault(count, 0, 'Number of events so far.'),
  featureLevel: byDefault(count, 1, 'Feature level of the cluster: all members support it.'),
  sessions: byDefault(count, 0),
  locks: byDefault(count, 0),
  codes: byDefault(count, 0),
  semaphores: byDefault(count, 0),
  sequences: byDefault(count, 0),
  counters: optional(count, 'Number of counters of all sequences.'),
  held: byDefault(count, 0, 'Number of counters that issue nothing since a restore.'),
  setBack: optional(
    map({
      atMs: documented(count, 'When it was found.'),
      proof: documented(word, '`less` or `ahead`, as in the history.'),
      witness: documented(
        owned(word, (_, { proof }: { readonly proof: string }) =>
          proof === 'less' ? PUBLIC : WHOLE_CLUSTER,
        ),
        'The members that had less than before, or the client or member that had seen more.',
      ),
    }),
    'The cluster was set back to older data, and an administrator has not yet corrected the numbers.',
  ),
  inDoubt: byDefault(count, 0, 'Numbers in doubt: see `sequence.inDoubt`.'),
  unsettled: byDefault(count, 0, 'Counters that issue nothing because an emergency could not be settled.'),
  issuedTwice: byDefault(count, 0, 'Numbers that an emergency may have put on two documents.'),
  waiting: byDefault(count, 0),
  hash: optional(map({ index: count, digest: word }), 'Hash of the ledger at a log index.'),
  virtualAddress: optional(
    map({
      address: documented(word, 'Address with its prefix length.'),
      interface: word,
      state: documented(
        word,
        '`none`, `probing`, `held`, `leaving`, `lost`, `taken`, `noPermission`, `interfaceDown` or `failed`.',
      ),
      sinceMs: documented(count, 'How long this state has lasted.'),
      leftMs: documented(count, 'The address leaves this machine after this time, unless it is renewed.'),
      moves: documented(count, 'How many times this machine took the address since the start.'),
      seenBy: documented(many(word), 'Members that see the address at this machine.'),
      reason: optional(word),
      announceFailure: optional(word, 'Why the other machines were not told that the address is here.'),
    }),
    'Virtual address that ERP servers use, as this node sees it.',
  ),
  memory: optional(map({ rssBytes: count, heapUsedBytes: count })),
  commitLatencyMs: optional(float),
  http: optional(word, 'Where its gateway listens; absent: it has none, or does not say.'),
  syncMs: optional(float, 'Time that a durable write to disk took recently.'),
  hardlock: optional(hardlock, 'Absent: the license key does not ask for a hardlock.'),
  hardlockAfterEmergency: optional(
    hardlock,
    'In place of `hardlock` while an emergency key lets every member lead: who may lead when it ends.',
  ),
  tpms: optional(many(tpm), 'The TPMs in the configuration of this node.'),
  clocks: optional(
    many(
      map({
        member: memberId,
        aheadMs: documented(signed, 'Its wall clock minus that of the answering node.'),
      }),
    ),
    'Clocks of the other members, as far as the node has heard from them.',
  ),
  service: serviceReport,
  leaderlessMs: optional(count, 'How long this node has known no leader.'),
  hasUnservedClients: optional(boolean, 'Clients may be refused or cut off: `node.examine` says more.'),
  rights: optional(
    map({
      isLimited: documented(boolean, 'It has a limit by namespace or by name.'),
      hasNames: optional(boolean, 'It has a limit by name.'),
      namespaces: documented(many(word), 'Names, or beginnings of names followed by `*`.'),
    }),
    'What `access.rights` of this member allows the caller.',
  ),
})

/** Returns the status of the node that receives the request, and that node's view of the cluster. */
export const status = operation({
  code: 112,
  name: 'status',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'What this node knows about itself and the cluster.',
  fields: {},
  result: { status: report },
  example: {},
  exampleResult: {
    status: {
      node: 1,
      name: 'n1',
      cluster: 'c-4f1d',
      version: '0.1.0',
      role: 'leader',
      term: 4,
      leader: { node: 1, address: '10.0.0.1:5555', name: 'n1' },
      commit: 9_000,
      applied: 9_000,
      lastIndex: 9_001,
      featureLevel: 2,
      members: [
        {
          id: 2,
          name: 'n2',
          peer: '10.0.0.2:5556',
          client: '10.0.0.2:5555',
          role: 'voter',
          drained: false,
          featureLevel: 2,
          alive: true,
          match: 9_000,
          lag: 1,
          state: 'replicate',
        },
      ],
      uptimeMs: 86_400_000,
      sessions: 3,
      locks: 120,
      hash: { index: 8_192, digest: '5f1c0ade' },
      commitLatencyMs: 0.75,
      syncMs: 0.25,
      hardlock: {
        ready: true,
        devices: [{ serial: '12345678', model: 'YubiKey', forMs: 86_000_000 }],
        members: [{ id: 1, serial: '12345678', mayLead: true, agoMs: 2_100 }],
      },
    },
  },
})
