/** The faults that the act `alarms` draws from. Every command runs inside a machine, whose network leads nowhere else. */
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { OUTSIDE, START_OUTSIDE } from './outside.ts'
import { members, membersWithTpm, type Site } from './site.ts'

/** The members by their roles at the start of a round. `other` may lead, too; n3 never does. */
export interface Roles {
  readonly leader: string
  readonly other: string
}

type Repair = () => Promise<unknown>

export interface Fault {
  /** Two faults of one group are never drawn together. Those that restart members are one group. */
  readonly group: 'members' | 'routes' | 'address' | 'credentials' | 'timers' | 'relay' | 'hardlocks'
  /**
   * `outage`: ERPs are expected to go unserved. `finding`: they are served, but `doctor` must not end with 0.
   * `report`: the same, if the leader's alarm job can report it.
   */
  readonly causes?: 'outage' | 'finding' | 'report'
  /** What cannot be expected while it lasts. */
  readonly mutes?: readonly ('mail' | 'signs' | 'report')[]
  begin(site: Site, roles: Roles): Promise<Repair>
}

type Where = (roles: Roles) => readonly string[]

const leader: Where = (roles) => [roles.leader]
const followers: Where = ({ other }) => [other, 'n3']
const witness: Where = () => ['n3']
const withTpm: Where = () => membersWithTpm
const all: Where = () => members
const outside: Where = () => [OUTSIDE]
const erp: Where = () => ['erp']

const START = 'systemctl reset-failed tranca; systemctl start --no-block tranca'
const RESTART = 'systemctl reset-failed tranca; systemctl restart --no-block tranca'

/** Runs one line on these machines, and another one as the repair. */
function by(where: Where, line: string, repair: string): Fault['begin'] {
  return async ({ machines }, roles) => {
    const onEach = (command: string) =>
      Promise.all(where(roles).map((name) => machines.succeed(name, command)))
    await onEach(line)
    return () => onEach(repair)
  }
}

function powerOff(where: Where): Fault['begin'] {
  return async ({ machines }, roles) => {
    await Promise.all(where(roles).map((name) => machines.powerOff(name)))
    return () => Promise.all(where(roles).map((name) => machines.powerOn(name)))
  }
}

const stop = (where: Where) => by(where, 'systemctl stop tranca', START)
const freeze = (where: Where) =>
  by(where, 'systemctl kill --signal=STOP tranca', 'systemctl kill --signal=CONT tranca')

let tables = 0

/** A table of its own, so that two faults do not repair each other. A start of the machine removes it, too. */
function firewall(where: Where, hook: 'input' | 'output', rule: string, family = 'inet'): Fault['begin'] {
  const table = `table ${family} fault${++tables}`
  const chain = `chain one { type filter hook ${hook} priority -1; ${rule}; }`
  return by(where, `nft '${table} { ${chain}; }'`, `nft 'add ${table}; delete ${table}'`)
}

/** The file is away, and then the line runs. */
function lose(where: Where, file: string, then = 'true'): Fault['begin'] {
  return by(where, `mv ${file} ${file}.away && { ${then}; }`, `mv ${file}.away ${file} && { ${then}; }`)
}

/** The data moves to a small disk, which then fills up with the folders that the alarm job uses. */
function fillDisks(where: Where): Fault['begin'] {
  const others = '/var/lib/tranca-alarm /var/tmp /tmp'
  const move = by(
    where,
    `set -e; systemctl stop tranca; cp -a /var/lib/tranca /root/data; mount -t tmpfs -o size=512m disk /var/lib/tranca
    cp -a /root/data/. /var/lib/tranca; rm -r /root/data; systemctl start tranca`,
    `set -e; systemctl stop tranca; rm /var/lib/tranca/filler; cp -a /var/lib/tranca /root/data
    umount --lazy /var/lib/tranca ${others}; rm -r /var/lib/tranca; mv /root/data /var/lib/tranca; ${START}`,
  )
  const fill = `mkdir -p ${others}; for each in ${others}; do mount -t tmpfs -o size=4k,nr_inodes=1 disk $each; done
    cat /dev/zero > /var/lib/tranca/filler; true`
  return async (site, roles) => {
    const repair = await move(site, roles)
    await site.untilHealthy()
    if ((await site.leaders()).leader !== roles.leader) await site.tranca(`promote ${roles.leader}`)
    await by(where, fill, 'true')(site, roles)
    return repair
  }
}

/** Only for the member's process: all machines have the clock of this computer. */
function shiftClock(where: Where, offset: string): Fault['begin'] {
  const file = '/run/systemd/system/tranca.service.d/clock.conf'
  const settings = `FAKETIME=${offset} DONT_FAKE_MONOTONIC=1 LD_PRELOAD=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1)`
  const restart = `systemctl daemon-reload; ${RESTART}`
  return by(
    where,
    `mkdir -p $(dirname ${file}); printf '[Service]\\nEnvironment=%s\\n' "${settings}" > ${file}; ${restart}`,
    `rm ${file}; ${restart}`,
  )
}

const revokeErps: Fault['begin'] = async (site, roles) => {
  const { serialNumber } = new X509Certificate(
    readFileSync(site.machines.path('erp', 'credentials/appserver-1.crt')),
  )
  const line = `access: { revoked: ["${serialNumber.toLowerCase()}"] }`
  const reload = '! systemctl is-active --quiet tranca || systemctl reload tranca'
  const file = '/etc/tranca/node.yml'
  const repair = await by(
    all,
    `echo '${line}' >> ${file}; ${reload}`,
    `sed -i '$d' ${file}; ${reload}`,
  )(site, roles)
  await site.erps.restart()
  return async () => {
    await repair()
    await site.erps.restart()
  }
}

const ADDRESS = '10.0.0.10'
const TIMER_OFF = ['systemctl stop tranca-alarm.timer', 'systemctl start tranca-alarm.timer'] as const
const TPM_OFF = ['systemctl stop tpm', 'systemctl start tpm'] as const

/** Those of one round begin in this order, and are repaired in the other. */
export const faults: Readonly<Record<string, Fault>> = {
  'disk-full-leader': { group: 'members', causes: 'finding', begin: fillDisks(leader) },
  'disks-full': { group: 'members', causes: 'outage', begin: fillDisks(all) },

  'erps-revoked': { group: 'credentials', causes: 'outage', begin: revokeErps },
  'admin-key-lost': { group: 'credentials', mutes: ['report'], begin: lose(leader, '/etc/tranca/admin.key') },

  'leader-apart': {
    group: 'routes',
    causes: 'finding',
    begin: firewall(leader, 'input', 'tcp dport 5655 drop; tcp sport 5655 drop'),
  },
  'all-apart': { group: 'routes', causes: 'outage', begin: firewall(all, 'input', 'tcp dport 5655 drop') },
  'ports-closed': {
    group: 'routes',
    causes: 'outage',
    begin: firewall(all, 'input', 'iif host0 tcp dport { 5555, 8443 } drop'),
  },
  'http-closed': {
    group: 'routes',
    causes: 'outage',
    begin: firewall(all, 'input', 'iif host0 tcp dport 8443 drop'),
  },
  'leader-drops-erps': {
    group: 'routes',
    causes: 'outage',
    begin: firewall(leader, 'input', 'ip saddr 10.0.0.100 drop'),
  },
  'erps-cut-off': {
    group: 'routes',
    causes: 'outage',
    begin: firewall(erp, 'output', `ip daddr ${ADDRESS} drop`),
  },

  'address-filtered': {
    group: 'address',
    causes: 'outage',
    begin: firewall(all, 'input', `iif host0 ip daddr ${ADDRESS} drop`),
  },
  'address-deleted': { group: 'address', begin: by(leader, `ip address flush to ${ADDRESS}/32`, 'true') },
  'address-stolen': {
    group: 'address',
    begin: by(
      outside,
      `ip address add ${ADDRESS}/32 dev host0 && systemd-run --collect --unit thief arping -U -I host0 ${ADDRESS}`,
      `systemctl stop thief; ip address del ${ADDRESS}/32 dev host0`,
    ),
  },
  'address-helper-off': {
    group: 'address',
    causes: 'outage',
    begin: by(
      all,
      "systemctl stop tranca-address.socket 'tranca-address@*'",
      `systemctl start tranca-address.socket; ${RESTART}`,
    ),
  },

  'alarm-timer-off': { group: 'timers', mutes: ['report'], begin: by(leader, ...TIMER_OFF) },
  'alarm-timers-off': { group: 'timers', mutes: ['mail', 'signs', 'report'], begin: by(all, ...TIMER_OFF) },
  'alarm-settings-wrong': {
    group: 'timers',
    causes: 'report',
    begin: by(
      leader,
      "echo 'targetz: 1' >> /etc/tranca/alarm.yml",
      "sed -i '/^targetz/d' /etc/tranca/alarm.yml",
    ),
  },

  'relay-off': { group: 'relay', mutes: ['mail'], begin: by(outside, 'systemctl stop relay', START_OUTSIDE) },
  'relay-refuses-leader': {
    group: 'relay',
    begin: firewall(leader, 'output', 'tcp dport 25 reject with tcp reset'),
  },
  'leader-has-no-way-out': {
    group: 'relay',
    causes: 'report',
    begin: firewall(leader, 'output', 'ip daddr 10.0.0.25 drop'),
  },
  'watcher-off': {
    group: 'relay',
    causes: 'report',
    mutes: ['signs'],
    begin: by(outside, 'systemctl stop watcher', START_OUTSIDE),
  },

  'hardlock-pulled': { group: 'hardlocks', begin: by(leader, ...TPM_OFF) },
  'hardlocks-pulled': { group: 'hardlocks', causes: 'outage', begin: by(withTpm, ...TPM_OFF) },

  'clock-ahead': { group: 'members', begin: shiftClock(witness, '+3h') },
  'clocks-before-certificates': { group: 'members', causes: 'outage', begin: shiftClock(all, '-30d') },
  'vendor-key-lost': {
    group: 'members',
    causes: 'outage',
    begin: lose(withTpm, '/etc/tranca/vendor-public.pem', RESTART),
  },
  'certificates-lost': {
    group: 'members',
    causes: 'outage',
    begin: lose(followers, '/etc/tranca/node.crt', RESTART),
  },
  'witness-stopped': { group: 'members', causes: 'finding', begin: stop(witness) },
  'followers-stopped': { group: 'members', causes: 'outage', begin: stop(followers) },
  'all-stopped': { group: 'members', causes: 'outage', begin: stop(all) },
  'leader-frozen': { group: 'members', causes: 'finding', begin: freeze(leader) },
  'followers-frozen': { group: 'members', causes: 'outage', begin: freeze(followers) },
  'leader-off': { group: 'members', causes: 'finding', begin: powerOff(leader) },
  'all-off': { group: 'members', causes: 'outage', mutes: ['mail', 'signs'], begin: powerOff(all) },
}
