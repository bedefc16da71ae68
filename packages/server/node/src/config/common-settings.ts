import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Config } from './schema.ts'

/**
 * Returns the settings that should be equal on all members, so that they can be compared. Secrets and long values are
 * replaced by a hash, because the result leaves this machine.
 */
export function commonSettings(config: Config): Readonly<Record<string, string>> {
  const { access, balancer, hardlock, insecure, license, reads, timing, tls, virtualAddress } = config
  return {
    'timing.heartbeatMs': String(timing.heartbeatMs),
    'timing.electionMs': String(timing.electionMs),
    'reads.mode': reads.mode,
    insecure: String(insecure),
    tls: String(tls !== undefined),
    'hardlock.withoutMinutes': String(hardlock.withoutMinutes),
    virtualAddress: virtualAddress?.address ?? '',
    ...(balancer && { balancer: shortHash(balancer.toSorted().join()) }),
    access: shortHash(JSON.stringify(access)),
    'license.vendorPublicKey': license === undefined ? '' : hashOfFile(license.vendorPublicKey),
    ...(config.http.directory && { 'http.directory': hashOfRoleMapping(config.http.directory) }),
  }
}

/**
 * Returns the settings that a restore takes from the recovery file (the saved copy of the cluster's configuration),
 * each as a value or a hash. The ledger stores the result, so do not change its format.
 */
export function recoverySettings(config: Config): Readonly<Record<string, string>> {
  const { backup, http, license, tls } = config
  return {
    balancer: '',
    'http.directory': '',
    ...commonSettings(config),
    'backup.command': backup.command === undefined ? '' : shortHash(backup.command),
    'http.hosts': shortHash(http.hosts.join()),
    'license.borrowKey': license?.borrowKey === undefined ? '' : hashOfFile(license.borrowKey),
    'license.validation': license?.validation === undefined ? '' : shortHash(license.validation.url),
    'tls.browsers': tls?.browsers === undefined ? '' : hashOfFile(tls.browsers.cert),
    'tls.ca': tls === undefined ? '' : hashOfFile(tls.ca),
  }
}

/**
 * Returns a hash of the LDAP settings that decide which person gets which role. The servers and service accounts are
 * left out, because they may differ between members.
 */
function hashOfRoleMapping({
  base,
  groups,
  nameAttribute,
}: NonNullable<Config['http']['directory']>): string {
  const roles = [groups.admin, groups.keyUser, groups.monitor]
  const dns = roles.map((names) => names?.map((dn) => dn.toLowerCase()).sort())
  return shortHash(JSON.stringify([base, dns, nameAttribute]).toLowerCase())
}

function shortHash(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 12)
}

function hashOfFile(file: string): string {
  try {
    return shortHash(readFileSync(file))
  } catch {
    return 'unreadable'
  }
}
