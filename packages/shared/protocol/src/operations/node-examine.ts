import { operation } from '../operation.ts'
import { map } from '../schema/containers.ts'
import { dictionary } from '../schema/free.ts'
import { clusterOnly, owned } from '../schema/ownership.ts'
import { boolean, count, float, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { sentence } from '../schema/sentence.ts'
import { capacity } from './capacity-shapes.ts'
import { delivery } from './history-shapes.ts'
import { alarmAgeMs, alarmJobFields, alarmReceivers } from './node-alarms.ts'
import { databaseView } from './sequence-databases.ts'
import { namedStop } from './service-shapes.ts'
import { many, memberId, wallMs } from './shapes.ts'
import { stuckLocks } from './stuck-lock-shapes.ts'

const member = map({ id: memberId, name: word, peer: word, client: word })

const disk = map({
  use: documented(word, '`data` or `backup`.'),
  path: word,
  freeBytes: count,
  totalBytes: count,
  freeFiles: documented(count, 'Files that can still be created (inodes).'),
  totalFiles: documented(count, '0: the file system has no such limit.'),
  inMemory: documented(optional(boolean), 'The file system loses its content when the machine restarts.'),
})

const probe = map({
  port: documented(word, '`client` or `http`.'),
  address: documented(word, 'Empty: no leader was known, and there is no virtual address.'),
  ageMs: documented(count, 'Time since the last try ended.'),
  passed: documented(many(word), 'Its steps that worked: `connect`, `tls`, `login`, `write`.'),
  failure: optional(
    map({
      step: word,
      reason: documented(
        word,
        'A cause, a code of the system, `timeout`, `closed`, `otherProgram` or `otherCluster`.',
      ),
      forMs: documented(count, 'Time from the first to the last of the tries that failed in a row.'),
    }),
  ),
})

const directoryServer = map({
  url: word,
  trouble: optional(
    word,
    '`unreachable`, `certificate`, `certificateName`, `caFile`, `passwordFile`, `bindRefused`, `baseMissing`, `noPeople`, `groupMissing` or `failed`; absent: people can sign in.',
  ),
  detail: optional(word, 'The code of an error, or what is missing.'),
})

const refusedClient = map({
  name: documented(word, 'From its certificate, else its own word. Nobody has checked it.'),
  host: word,
  reason: documented(
    word,
    '`certificateEnded`, `certificateNotYetValid`, `certificateRevoked` (by `access.revoked`), `revoked` (by `credential.revoke`), `unknownAuthority`, `notAClient`, `badToken` or `noCredentials`.',
  ),
  count,
  forMs: documented(count, 'Time from the first refusal to the last.'),
  ageMs: documented(count, 'Time since the last refusal.'),
  isLasting: documented(boolean, 'It is more than a single mistake at a command line, or a stranger.'),
})

const metricReport = map({ namespace: word, value: count, atMs: wallMs })

const metricConflict = map({
  product: count,
  name: word,
  installation: word,
  company: word,
  counted: documented(metricReport, 'The latest report, which counts.'),
  other: metricReport,
})

const loadSample = map({
  atMs: documented(wallMs, 'A multiple of 10 s.'),
  units: documented(count, 'License units that production uses.'),
  connections: documented(count, 'License grants.'),
  commandsPerS: documented(float, 'Commands of clients per second, since the sample before.'),
  delayMs: optional(float, 'Their mean time at this node; absent: it did not lead, or there were none.'),
})

const examination = map({
  wallMs: documented(wallMs, 'Wall clock of this machine.'),
  runtime: documented(word, 'Version of Node.js.'),
  user: documented(word, 'User that runs the node.'),
  configured: documented(many(member), 'The members that its configuration names.'),
  settings: documented(
    dictionary(word),
    'Settings that should be equal on all members, by their names; secrets as short hashes.',
  ),
  peers: documented(
    many(
      map({
        id: memberId,
        isReached: documented(boolean, 'This node has an accepted connection to the member.'),
        troubles: byDefault(many(word), [], 'Each address that does not work, and why.'),
        problem: optional(sentence, '`troubles` as data.'),
        roundTripUs: optional(count, 'The shortest of the latest round trips, in microseconds.'),
      }),
    ),
    'The other members, as this node reaches them.',
  ),
  certificates: byDefault(many(map({ use: word, endMs: wallMs })), [], 'When they end. Empty: no TLS.'),
  descriptors: optional(map({ open: count, max: count }), 'Open files and connections.'),
  disks: byDefault(many(disk), []),
  writeWaitMs: optional(
    count,
    'How long writes of its log have waited without one finishing; absent: none waits.',
  ),
  foreignFiles: byDefault(many(word), [], 'Files of its data that belong to another user.'),
  alarms: optional(
    map({
      jobs: many(
        map({
          ...alarmJobFields,
          ageMs: alarmAgeMs,
          receivers: optional(clusterOnly(alarmReceivers)),
        }),
      ),
      isConfigured: optional(boolean, 'This machine has `alarm.yml`; absent: not installed by the package.'),
    }),
    'The alarm jobs that have reported to this node.',
  ),
  backup: optional(
    map({
      everyHours: count,
      lastMs: documented(wallMs, 'When the last good backup was written; 0: none is known.'),
      failures: documented(count, 'Failed attempts since the start.'),
      command: optional(
        map({
          minutes: documented(count, 'The time limit of one run.'),
          last: optional(
            map({ writtenMs: wallMs, sentMs: wallMs }),
            'The newest backup that the command has taken; absent: none.',
          ),
          failure: optional(
            map({
              cause: documented(word, '`start`, `exit` or `time`.'),
              code: documented(word, "The system's error code, the exit code, or a signal."),
            }),
            'Why the last run has failed; absent: it has not.',
          ),
        }),
        'The state of `backup.command`; absent: none is configured.',
      ),
    }),
    'Scheduled backups; absent: none are configured here.',
  ),
  http: optional(
    map({
      address: word,
      trouble: optional(
        word,
        '`timeout`, `otherProgram`, or the code of an error; absent: the gateway answers.',
      ),
    }),
    'Its HTTP port, as the node itself reaches it; absent: none is configured.',
  ),
  directory: optional(
    map({
      servers: many(directoryServer),
      hasLocalAdmin: documented(boolean, 'An administrator can sign in without the directory.'),
    }),
    "The company's directory, as its gateway last found it; absent: none is configured, or it was not asked yet.",
  ),
  disabledUnits: optional(
    many(word),
    'Units of systemd that this member needs, and that do not start with the machine.',
  ),
  idleTimers: optional(
    many(word),
    'Timers of systemd that this member needs, and that have not run for minutes.',
  ),
  container: optional(
    map({
      isSupervised: documented(boolean, '`tranca node supervise` runs the renewal and the alarms.'),
      isRenewalIdle: documented(boolean, 'The renewal has not succeeded for minutes.'),
    }),
    'Absent: it does not run in the container image.',
  ),
  probes: optional(
    many(probe),
    'What this node met when it last did what an ERP does, at the address that ERPs use. Absent: it does not try.',
  ),
  neverReconciled: optional(
    map({ count, namespace: word, sequence: documented(word, 'The first of them.') }),
    'At the leader: gapless sequences that have issued numbers and were never compared with their documents.',
  ),
  newCountersHeld: optional(
    map({ count, namespace: documented(word, 'The first of them.') }),
    'At the leader: namespaces in use in which no counter may begin since a restore.',
  ),
  databases: optional(many(databaseView), 'At the leader: the databases that need an administrator.'),
  historyDelivery: optional(delivery, 'At the leader, if the history has a target.'),
  historyUnreachable: optional(
    map({ target: word, reason: word }),
    'At a member that does not lead: its last connection to the target of the history has failed.',
  ),
  recoveryFile: optional(
    map({
      atMs: documented(wallMs, 'When it was written.'),
      settings: documented(word, 'Its settings, in the form of a query string; secrets as short hashes.'),
      current: documented(dictionary(word), 'The same settings as this node has them now.'),
    }),
    'The last recovery file; absent: the cluster knows of none.',
  ),
  isBackupWithData: optional(boolean, 'Its backups are on the file system of its data.'),
  isAddressCertified: optional(boolean, 'Its certificate for clients names the virtual address.'),
  balancer: optional(
    map({
      uncertified: documented(many(word), 'Its hosts that the certificate for clients does not name.'),
      unaskedMs: optional(count, 'Time since somebody asked it for `/leader`, or since its start.'),
    }),
    'Absent: no load balancer is configured.',
  ),
  refusedClients: optional(
    many(owned(refusedClient, ({ name }) => ({ credential: name }))),
    'Clients that it refused lately, and that have not got in since.',
  ),
  lostSessions: optional(
    map({
      count,
      silent: documented(count, 'Those whose connection fell silent, or that never reached this leader.'),
      of: documented(count, 'Sessions that there were before.'),
      names: documented(clusterOnly(many(word)), 'Some of their clients.'),
      ageMs: documented(count, 'Time since the last one expired.'),
      machines: optional(count, 'How many machines the silent ones came from.'),
    }),
    'Sessions that expired together while it led, and whose clients have not come back.',
  ),
  hasProductionSessions: optional(boolean, 'A session with the installation type `production` is open.'),
  stops: optional(
    many(namedStop),
    'At the leader: the stops of `status`, with up to ten names of each kind that the caller may see.',
  ),
  refusedPrograms: optional(
    clusterOnly(many(word)),
    'At the leader: up to ten programs of `service.refusedUsers` in `status`.',
  ),
  load: optional(
    clusterOnly(many(loadSample)),
    'The last ten minutes in which it knew a leader, the oldest first.',
  ),
  capacity: optional(capacity, 'The memory that the data takes. It may be a few seconds old.'),
  platform: optional(word, 'Its operating system, as Node.js names it: `linux`, `win32`.'),
  stuckLocks,
  metricConflicts: optional(
    clusterOnly(many(metricConflict)),
    'At the leader: up to ten companies for which two namespaces have lately reported different values of a metric.',
  ),
})

/** Returns the diagnostic facts that only the node itself can collect about its machine and its configuration. */
export const nodeExamine = operation({
  code: 189,
  name: 'node.examine',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'What this node finds out about its machine and its configuration, for `tranca doctor`.',
  fields: {},
  result: { examination },
  example: {},
  exampleResult: {
    examination: {
      wallMs: 1_795_262_400_000,
      runtime: 'v24.11.0',
      user: 'tranca',
      configured: [{ id: 1, name: 'n1', peer: '10.0.0.1:5655', client: '10.0.0.1:5555' }],
      settings: { electionMs: '500', access: '5f1c0ade' },
      peers: [{ id: 2, isReached: false, troubles: ['10.0.0.2:5655: connection refused'] }],
      certificates: [{ use: 'peer', endMs: 1_826_798_400_000 }],
      descriptors: { open: 40, max: 65_536 },
      disks: [
        {
          use: 'data',
          path: '/var/lib/tranca/data',
          freeBytes: 9_000_000_000,
          totalBytes: 20_000_000_000,
          freeFiles: 1_000_000,
          totalFiles: 1_280_000,
        },
      ],
      backup: { everyHours: 24, lastMs: 1_795_248_000_000, failures: 0 },
    },
  },
})
