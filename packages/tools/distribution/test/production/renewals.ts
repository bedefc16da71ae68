/** The acts in which a key or a certificate is replaced while the ERPs work. */
import { X509Certificate } from 'node:crypto'
import { cpSync, readFileSync } from 'node:fs'
import { put } from '../../src/image.ts'
import type { Administrator } from './administrator.ts'
import { promote } from './faults.ts'
import { members, type Site } from './site.ts'
import { INSTALLATION } from './vendor.ts'

function certificateOf(site: Site, member: string): X509Certificate {
  return new X509Certificate(readFileSync(site.machines.path(member, '/etc/tranca/node.crt')))
}

export async function renewKey(site: Site): Promise<void> {
  const { machines, vendor } = site
  await vendor.run('renew', '--installation', INSTALLATION, '--out', 'renewed.key.json', '--force')
  cpSync(vendor.path('renewed.key.json'), machines.path('n1', 'renewed.key.json'))
  await machines.succeed('n1', 'tranca key install renewed.key.json --yes')
  await site.untilHealthy()
  await promote(site)
}

export async function renewCertificates(site: Site, administrator: Administrator): Promise<void> {
  const before = certificateOf(site, 'n1')
  await administrator.follow('security.md', 'Renewal')
  if (certificateOf(site, 'n1').serialNumber === before.serialNumber)
    throw new Error('n1 has its old certificate')
  await promote(site)
}

export async function changeAuthority(site: Site, administrator: Administrator): Promise<void> {
  const { machines } = site
  const old = new X509Certificate(readFileSync(machines.path('n1', '/etc/tranca/ca.crt')))
  // The members follow by their timers, which would take three minutes.
  for (const name of members) {
    put(
      machines.path(name, '/etc/systemd/system/tranca-renew.timer.d/sooner.conf'),
      '[Timer]\nOnUnitInactiveSec=10s\n',
    )
    await machines.succeed(name, 'systemctl daemon-reload')
  }
  await administrator.follow('security.md', 'A new authority')
  for (const name of members) {
    if (certificateOf(site, name).verify(old.publicKey))
      throw new Error(`${name} still uses the old authority`)
    await machines.succeed(name, 'rm -r /etc/systemd/system/tranca-renew.timer.d && systemctl daemon-reload')
  }
  await promote(site)
}
