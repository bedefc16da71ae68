/**
 * Where the certificates of a cluster lie. What makes them is heavy, and has an entrance of its own:
 *
 * ```ts
 * const { Authority, makeAuthority } = await import('@tranca/certificates/authority')
 *
 * const made = await makeAuthority('erp', { nowMs: Date.now(), days: 3650 }, { hosts: ['10.0.0.1'] })
 * const authority = await Authority.open(made)
 * const member = { kind: 'member', id: 1, name: 'n1', hosts: ['10.0.0.1'] } as const
 * writePair(certificateFiles('certs').member('n1'), await authority.issue(member, { nowMs: Date.now(), days: 365 }))
 * ```
 */
export { certificateFiles, type FilePair, memberFiles, writePair, writeWhole } from './certificate-files.ts'
export { certificatesIn, fingerprintOf, issuerOf } from './trust.ts'
