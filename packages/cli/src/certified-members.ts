import { isIPv6 } from 'node:net'
import { parseAddress } from '@tranca/client/internal'
import type { Config } from '@tranca/node'
import { isHost } from '@tranca/protocol'
import { Sentence } from '@tranca/tool/sentences'
import { complaint, usage } from './errors.ts'
import { given } from './given-files.ts'

/** A member that needs a certificate. */
export interface CertifiedMember {
  readonly id: number
  readonly name: string
  /** The host names and IP addresses that the member's certificate names. */
  readonly hosts: readonly string[]
}

export interface CertifiedCluster {
  readonly cluster: string
  readonly members: readonly CertifiedMember[]
  /** The addresses at which any member may answer, such as the virtual address. */
  readonly shared?: readonly string[]
}

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/

/**
 * Reads the cluster's name and members from a node's configuration and ignores the other fields: its `tls` may name
 * files that do not exist yet.
 */
export async function membersOfConfig(file: string): Promise<CertifiedCluster> {
  const { configSchema } = await import('@tranca/node')
  const { readYaml } = await import('@tranca/tool/settings')
  const raw = given('--config', () => readYaml(file)).value
  const schema = configSchema
    .pick({ balancer: true, cluster: true, members: true, virtualAddress: true })
    .strip()
  const found = schema.safeParse(raw)
  if (!found.success) {
    const { default: portuguese } = await import('zod/v4/locales/pt-BR.js')
    const invalid = new Sentence('CONFIG_INVALID', {}, (language, translate) => {
      const { issues } =
        language === 'en' ? found.error : schema.safeParse(raw, { error: portuguese().localeError }).error!
      return `--config: ${file}: ${issues.map(({ path, message }) => `${path.join('.')}: ${translate(message)}`).join('; ')}`
    })
    throw usage(invalid)
  }
  const { cluster, members } = found.data
  return {
    cluster,
    shared: sharedHosts(found.data),
    members: members.map(({ id, name, paths, client }) => ({
      id,
      name,
      hosts: [client, ...paths].map(hostOf),
    })),
  }
}

/** Returns the hosts at which any member may answer ERP servers: the virtual address, or those of a balancer. */
export function sharedHosts({
  balancer,
  virtualAddress,
}: Pick<Config, 'balancer' | 'virtualAddress'>): string[] {
  return balancer ?? virtualAddress?.address.split('/', 1) ?? []
}

/** Reads `n1=10.0.0.1,n2=erp2.example.com`: names and hosts. The members are numbered from 1. */
export function membersOfList(text: string): CertifiedMember[] {
  return text.split(',').map((item, at) => {
    const [name = '', host = ''] = item.trim().split('=', 2)
    return { id: at + 1, name: checkName('--members', name), hosts: [checkHost('--members', host)] }
  })
}

/** Reads hosts separated by commas; an empty list if the option is not given. */
export function hostList(flag: string, text: string | undefined): string[] {
  const items = (text ?? '').split(',').map((item) => item.trim())
  return items.filter((item) => item !== '').map((item) => checkHost(flag, item))
}

/**
 * Returns the name of a cluster, member or client.
 * @throws CliError `USAGE` if a certificate cannot have it
 */
export function checkName(flag: string, name: string): string {
  if (NAME.test(name)) return name
  throw complaint('notName', { flag, name: JSON.stringify(name) })
}

/** Returns true for a valid DNS name. Certificates have the cluster's name as one, and Java refuses invalid ones. */
export const isDnsName = (name: string): boolean =>
  name.split('.').every((label) => /^(?!-)[A-Za-z0-9-]{1,63}(?<!-)$/.test(label))

/** Checks that a new cluster's name is a valid DNS name. Existing clusters may keep other names. */
export function checkNewClusterName(name: string, flag = '--cluster'): string {
  if (isDnsName(checkName(flag, name))) return name
  throw complaint('notDnsName', { flag, name: JSON.stringify(name) })
}

function checkHost(flag: string, host: string): string {
  if (isHost(host) || isIPv6(host)) return host
  throw complaint('notHost', { flag, host: JSON.stringify(host) })
}

function hostOf(address: string): string {
  return checkHost('--config', parseAddress(address).host)
}
