// The certificate library finds its parts through it, so it goes first.
import 'reflect-metadata'
import { AsnConvert } from '@peculiar/asn1-schema'
import {
  GeneralName,
  GeneralSubtree,
  GeneralSubtrees,
  id_ce_nameConstraints,
  NameConstraints,
} from '@peculiar/asn1-x509'
import { Extension, X509Certificate } from '@peculiar/x509'
import { HostNotPermittedError } from './errors.ts'
import { ALL_NETWORKS, covers, type PermittedNames, permits } from './permitted-names.ts'

/**
 * A type of name without a permitted entry is not constrained, so mail gets a domain that cannot exist. URIs stay free:
 * browsers do not implement their constraints, and would refuse each certificate with `tranca://`.
 */
export function constraintsExtension({ closed, domains, networks }: PermittedNames): Extension {
  const subtrees = (names: readonly Partial<GeneralName>[]) =>
    new GeneralSubtrees(names.map((name) => new GeneralSubtree({ base: new GeneralName(name) })))
  // Old TLS libraries refuse any constraint of addresses, also one that permits all.
  const ranges = ALL_NETWORKS.every((all) => networks.includes(all)) ? [] : networks
  const constraints = new NameConstraints({
    permittedSubtrees: subtrees([
      ...domains.map((dNSName) => ({ dNSName })),
      ...ranges.map((iPAddress) => ({ iPAddress })),
      { rfc822Name: 'invalid' },
    ]),
  })
  if (closed.length > 0)
    constraints.excludedSubtrees = subtrees(closed.map((domain) => ({ dNSName: `.${domain}` })))
  return new Extension(id_ce_nameConstraints, true, AsnConvert.serialize(constraints))
}

/** @returns undefined if the authority of this certificate (PEM) may sign for any host */
export function permittedBy(authority: string): PermittedNames | undefined {
  const extension = new X509Certificate(authority).getExtension(id_ce_nameConstraints)
  if (extension === null) return undefined
  const { excludedSubtrees, permittedSubtrees } = AsnConvert.parse(extension.value, NameConstraints)
  const valuesOf = (subtrees: GeneralSubtrees | undefined, type: 'dNSName' | 'iPAddress') =>
    Array.from(subtrees ?? []).flatMap(({ base }) => base[type] ?? [])
  const networks = valuesOf(permittedSubtrees, 'iPAddress')
  return {
    domains: valuesOf(permittedSubtrees, 'dNSName'),
    closed: valuesOf(excludedSubtrees, 'dNSName').map((domain) => domain.slice(1)),
    networks: networks.length > 0 ? networks : ALL_NETWORKS,
  }
}

/** Those of the hosts for which the authority of this certificate (PEM) cannot sign. */
export function hostsOutside(authority: string, hosts: readonly string[]): string[] {
  const permitted = permittedBy(authority)
  return permitted === undefined ? [] : [...new Set(hosts)].filter((host) => !permits(permitted, host))
}

/** Whether the authority of this certificate (PEM) permits all these domains and networks. */
export function permitsAll(authority: string, entries: readonly string[]): boolean {
  const permitted = permittedBy(authority)
  return permitted === undefined || entries.every((entry) => covers(permitted, entry))
}

/** @throws HostNotPermittedError */
export function mustPermit(authority: string, hosts: readonly string[]): void {
  const outside = hostsOutside(authority, hosts)
  if (outside.length === 0) return
  const { domains, networks } = permittedBy(authority)!
  throw new HostNotPermittedError(outside, [...domains, ...networks])
}
