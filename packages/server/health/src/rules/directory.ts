import { type Examination, examinationsOf, type Facts } from '../facts.ts'
import { type Finding, type FindingCode, ok, warn } from '../finding.ts'

// These health rules check whether the users in the company's LDAP directory can sign in to the monitor (the web
// console). ERPs do not depend on the directory.

type Server = NonNullable<Examination['directory']>['servers'][number]

const codes: Readonly<Record<string, FindingCode>> = {
  unreachable: 'directoryUnreachable',
  certificate: 'directoryCertificate',
  certificateName: 'directoryCertificateName',
  caFile: 'directoryCaFile',
  passwordFile: 'directoryPasswordFile',
  bindRefused: 'directoryBindRefused',
  baseMissing: 'directoryBaseMissing',
  noPeople: 'directoryNoPeople',
  groupMissing: 'directoryGroupMissing',
}

export function checkDirectory(facts: Facts): Finding[] {
  const members = examinationsOf(facts).flatMap(({ name, directory }) =>
    directory ? [{ name, ...directory }] : [],
  )
  // Warn only if no member reports a local administrator account, because a lagging member may not have that account
  // yet.
  const lacksAdmin = members.length > 0 && members.every(({ hasLocalAdmin }) => !hasLocalAdmin)
  return [...directoryFindings(members), ...(lacksAdmin ? [warn('directoryNoLocalAdmin')] : [])]
}

/**
 * Returns the findings about the LDAP directory servers. Members that got the same result from the same server share
 * one finding.
 */
export function directoryFindings(
  members: readonly { readonly name: string; readonly servers: readonly Server[] }[],
): Finding[] {
  const alike = new Map<string, { server: Server; names: string[] }>()
  for (const { name, servers } of members) {
    for (const server of servers) {
      const key = JSON.stringify([server.url, server.trouble, server.detail])
      alike.set(key, { server, names: [...(alike.get(key)?.names ?? []), name] })
    }
  }
  return [...alike.values()].map(({ server: { url, trouble, detail }, names }) => {
    const values = { url, names: names.join(', ') }
    if (trouble === undefined) return ok('directory', values)
    return warn(codes[trouble] ?? 'directoryFailed', { ...values, detail: detail ?? trouble })
  })
}
