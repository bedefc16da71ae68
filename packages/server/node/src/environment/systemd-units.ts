import { access, lstat, readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { certificateFiles, memberFiles } from '@tranca/certificates'
import { containerFiles } from '@tranca/tool/container'

const UNIT_FOLDERS = ['etc/systemd/system', 'usr/lib/systemd/system', 'lib/systemd/system']
const ALARM_TIMER = 'tranca-alarm.timer'
const RENEW_TIMER = 'tranca-renew.timer'
/**
 * The file that the certificate renewal job (tranca-renew.service) touches on each run. The job runs every minute, and
 * a run takes at most two minutes.
 */
const RENEW_STAMP = 'run/tranca-renew.ran'
const IDLE_MS = 4 * 60_000

interface Times {
  readonly nowMs: number
  readonly uptimeMs: number
}

/**
 * Returns the systemd units that this member needs but that are not enabled at boot. The list is empty if the member
 * does not run in a Tranca unit. The function reads the symbolic links that `systemctl enable` creates, so it needs
 * neither a child process nor D-Bus.
 */
export async function disabledUnits(root = '/'): Promise<string[]> {
  const own = await ownUnit(root)
  if (own === undefined) return []
  const hasAlarms = await alarmSetup(root)
  const disabled: string[] = []
  for (const unit of [
    own,
    ...(hasAlarms ? [ALARM_TIMER] : []),
    ...((await renewsItself(root)) ? [RENEW_TIMER] : []),
  ]) {
    if (!(await isEnabled(root, unit))) disabled.push(unit)
  }
  return disabled
}

/**
 * Returns true if this machine has a configuration file for alarms. Returns undefined if the member runs neither in a
 * Tranca systemd unit nor in the Tranca container image.
 */
export async function alarmSetup(root = '/', env = process.env): Promise<boolean | undefined> {
  if (containerFiles(env) === undefined && (await ownUnit(root)) === undefined) return undefined
  return succeeds(access(join(root, 'etc/tranca/alarm.yml')))
}

/**
 * Returns the systemd timer of the certificate renewal if that job has not run recently, whether or not the timer is
 * enabled. The alarm timer is not checked, because the alarm job reports to the members itself.
 */
export async function idleTimers(times: Times, root = '/'): Promise<string[]> {
  if ((await ownUnit(root)) === undefined || !(await renewsItself(root))) return []
  return (await isIdle(join(root, RENEW_STAMP), times)) ? [RENEW_TIMER] : []
}

/**
 * Returns the state of the supervisor process and of the certificate renewal in the container image, where a supervisor
 * replaces the systemd timers. Returns undefined outside that image.
 */
export async function containerJobs(
  times: Times,
  root = '/',
  env = process.env,
): Promise<{ isSupervised: boolean; isRenewalIdle: boolean } | undefined> {
  const files = containerFiles(env)
  if (files === undefined) return undefined
  const keepsAuthority = await succeeds(
    access(certificateFiles(memberFiles(join(root, 'etc/tranca')).certs).kept),
  )
  return {
    isSupervised: await succeeds(access(files.supervisor)),
    isRenewalIdle: keepsAuthority && (await isIdle(files.renewed, times)),
  }
}

async function isIdle(stampFile: string, { nowMs, uptimeMs }: Times): Promise<boolean> {
  const stamp = await stat(stampFile).catch(() => undefined)
  return Math.min(uptimeMs, stamp ? nowMs - stamp.mtimeMs : uptimeMs) > IDLE_MS
}

async function ownUnit(root: string): Promise<string | undefined> {
  const groups = await readFile(join(root, 'proc/self/cgroup'), 'utf8').catch(() => '')
  return /\/system\.slice\/(?:[^/\n]+\.slice\/)*(tranca[^/\n]*\.service)$/m.exec(groups)?.[1]
}

/**
 * Returns true if this machine renews its certificates automatically. The check is whether the renewal job has ever
 * written its status file, because only root can see the certificate authority's files.
 */
function renewsItself(root: string): Promise<boolean> {
  return succeeds(access(memberFiles(join(root, 'etc/tranca')).notice))
}

async function isEnabled(root: string, unit: string): Promise<boolean> {
  for (const folder of UNIT_FOLDERS) {
    const names = await readdir(join(root, folder)).catch(() => [])
    for (const name of names.filter((each) => /\.(wants|requires)$/.test(each))) {
      if (await succeeds(lstat(join(root, folder, name, unit)))) return true
    }
  }
  return false
}

function succeeds(attempt: Promise<unknown>): Promise<boolean> {
  return attempt.then(
    () => true,
    () => false,
  )
}
