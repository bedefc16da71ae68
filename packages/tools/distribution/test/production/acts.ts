import { releases } from '@tranca/testbed/earlier-build'
import type { Administrator } from './administrator.ts'
import { type AlarmOptions, playAlarms } from './alarms.ts'
import { loseAllWithCopies, storePackages } from './backup-store.ts'
import { runFailoverDrill } from './failover-drill.ts'
import { cutAllPower, cutLeaderPower, drain, kill, promote, pullHardlocks } from './faults.ts'
import { loseAll, loseOne, loseTwo } from './losses.ts'
import {
  changeByPlaybook,
  repeatPlaybook,
  replaceByPlaybook,
  restoreByPlaybook,
  upgradeByPlaybook,
} from './playbook.ts'
import { changeAuthority, renewCertificates, renewKey } from './renewals.ts'
import { revoke } from './revoke.ts'
import type { Site } from './site.ts'
import { upgrade } from './upgrade.ts'

export interface Act {
  readonly about: string
  /** It gets an installation of its own. */
  readonly startsFromLastRelease?: boolean
  /** These acts share an installation whose machines Ansible can reach. */
  readonly usesPlaybook?: boolean
  /** The Debian packages that the act installs. The machines have no internet, so these are downloaded before. */
  readonly packages?: readonly string[]
  /** The lines that it must leave in the audit trail: see `Played`. */
  readonly explains: readonly string[] | ((options: AlarmOptions) => readonly string[])
  /** Starts with a healthy cluster, and repairs what it breaks. It may return a text for the report. */
  run(site: Site, administrator: Administrator, options: AlarmOptions): Promise<unknown>
}

const promoted = ['leader.handedOver by', 'leader.changed']
const restarted = ['leader.changed', 'member.started']
const restored = [
  'cluster.restored',
  'history.hole',
  'member.invited by',
  'license.key by',
  'sequence.set by',
]
/** The cluster knows of no firewall or timer, but it knows of each start. */
const STOPS_A_MEMBER = /-stopped$|^(leader|all)-off$/

export const acts: Readonly<Record<string, Act>> = {
  // This test step, which pulls the leader's cable, runs before the other steps that stop a leader. Run later, it could
  // be the third loss of a leader in an hour, about which `tranca doctor` warns.
  cable: {
    about: "tranca drill runs on the ERPs' machine, and the leader's cable is pulled",
    explains: ['drill.began by', 'leader.changed', 'drill.ended by'],
    run: runFailoverDrill,
  },
  promote: { about: 'a planned change of the leader', explains: promoted, run: promote },
  drain: {
    about: 'the leader is drained',
    explains: ['member.drained by', ...promoted, 'member.undrained by'],
    run: drain,
  },
  kill: { about: 'the leader gets SIGKILL', explains: restarted, run: kill },
  hardlock: {
    about: "the leader's TPM is pulled, then the other one too",
    explains: ['leader.changed'],
    run: pullHardlocks,
  },
  'power-leader': { about: 'the leader loses its power', explains: restarted, run: cutLeaderPower },
  'power-all': { about: 'all members lose their power, four times', explains: restarted, run: cutAllPower },
  key: { about: 'a renewed license key', explains: ['license.key by', ...promoted], run: renewKey },
  certificates: {
    about: 'renewed certificates of a member and of the ERPs',
    explains: promoted,
    run: renewCertificates,
  },
  authority: {
    about: 'a new certificate authority',
    explains: ['authority.begun by', 'authority.finished by'],
    run: changeAuthority,
  },
  revoke: {
    about: 'an ERP server is revoked, and returns with a new certificate',
    explains: ['client.recorded by', 'client.revoked by', 'connection.refused', 'leader.changed'],
    run: revoke,
  },
  alarms: {
    about: 'one or two faults at a time: none may pass in silence',
    explains: ({ rounds }) =>
      rounds.flat().some((name) => STOPS_A_MEMBER.test(name)) ? ['member.started'] : [],
    run: (site, _, options) => playAlarms(site, options),
  },
  'lose-one': {
    about: "the leader's machine is replaced",
    explains: ['member.invited by', ...restarted],
    run: loseOne,
  },
  'lose-two': { about: 'only the witness is left', explains: restored, run: loseTwo },
  'lose-all': { about: 'only a backup and the recovery file are left', explains: restored, run: loseAll },
  copies: {
    about: 'rclone, aws and scp send the backups away; then only those copies are left',
    packages: storePackages,
    explains: restored,
    run: loseAllWithCopies,
  },
  upgrade: {
    about: `from release ${releases.last}; then each member is off once`,
    startsFromLastRelease: true,
    explains: restarted,
    run: (site, { deb }) => upgrade(site, deb),
  },
  'playbook-repeat': {
    about: 'Ansible installs, changes nothing, and moves to an inventory folder',
    usesPlaybook: true,
    explains: [],
    run: repeatPlaybook,
  },
  'playbook-change': {
    about: 'Ansible adds an ERP server, a new key, a backup command and another address for alarms',
    usesPlaybook: true,
    explains: ['license.key by'],
    run: changeByPlaybook,
  },
  'playbook-replace': {
    about: "Ansible replaces the leader's machine",
    usesPlaybook: true,
    explains: ['license.key by', ...restarted],
    run: replaceByPlaybook,
  },
  'playbook-restore': {
    about: 'all machines are lost: Ansible creates no new cluster',
    usesPlaybook: true,
    explains: ['cluster.restored', 'sequence.set by'],
    run: restoreByPlaybook,
  },
  'playbook-upgrade': {
    about: `Ansible upgrades from release ${releases.last}, unless a member is off`,
    startsFromLastRelease: true,
    usesPlaybook: true,
    explains: restarted,
    run: upgradeByPlaybook,
  },
}

export const shortActs = ['promote', 'kill', 'alarms']
/** Only members that are stopped can send this alarm. */
export const shortFaults = ['relay-refuses-leader', 'followers-stopped']
