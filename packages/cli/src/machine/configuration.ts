import { parseAddress } from '@tranca/client/internal'
import type { Config } from '@tranca/node'
import { readAddress } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'
import { type Document, isSeq, parse, parseDocument } from 'yaml'

export const PORTS = { client: 5555, peer: 5655, admin: 5755, join: 5855 } as const

/** A member's location and witness flag, as an administrator has set them. An empty place and `false` clear them. */
export interface Declared {
  readonly place?: string | undefined
  readonly witness?: boolean | undefined
}

/** Returns a member's `place` and `witness`, without the fields that are undefined. */
export function declaredOf({ place, witness }: Declared): { place?: string; witness?: boolean } {
  return { ...(place !== undefined && { place }), ...(witness !== undefined && { witness }) }
}

export interface MemberLocation {
  readonly id: number
  readonly name: string
  /** Host name or IP address, without a port. */
  readonly host: string
}

export function addressOf(host: string, port: number): string {
  return formatAddress({ host, port })
}

/** Splits a validated listening address into host and port. The host may be a wildcard such as `0.0.0.0`. */
export function listenerOf(address: string): { host: string; port: number } {
  const read = readAddress(address, { listen: true })
  if (typeof read === 'string') throw new RangeError(`${address}: expected ${read}`)
  return read
}

/** Returns the commented node.yml of a new cluster. `planMember` fills in the member's id, data folder and members. */
export function newConfiguration(cluster: string, isSecure: boolean): Document {
  const lines = [
    '# Written by tranca init. All fields: docs/configuration.md.',
    `cluster: ${plain(cluster)}`,
    'id: 0',
    'data: data',
    'members: []',
    'listen:',
    `  admin: 127.0.0.1:${PORTS.admin}`,
    ...(isSecure
      ? ['tls:', '  ca: ca.crt', '  cert: node.crt', '  key: node.key']
      : ['# Anybody who reaches these ports may do anything: only in a separate network.', 'insecure: true']),
    '# Once a day, the last 14. To copy each one elsewhere, set backup.command: docs/backup-copies.md.',
    'backup:',
    '  directory: backup',
  ]
  return parseDocument(lines.join('\n'))
}

/**
 * Adds a member to the text of node.yml, for a member that has data already.
 * If it listed only itself and lost its disk, it would found a new cluster, and issue the same numbers again.
 */
export function withMember(
  text: string,
  { id: self, members }: { readonly id: number; readonly members: readonly { id: number; peer: string }[] },
  { host, id, name }: MemberLocation,
): string {
  const [peer, client] = [addressOf(host, PORTS.peer), addressOf(host, PORTS.client)]
  const document = parseDocument(text)
  // Remove the entry of an earlier member at the same address.
  const former = members.findIndex((each) => each.id !== self && each.peer === peer)
  if (former !== -1) document.deleteIn(['members', former])
  const list = document.get('members')
  if (isSeq(list)) list.add(document.createNode({ id, name, peer, client }, { flow: true }))
  return document.toString({ lineWidth: 0 })
}

/** Quotes a text if YAML would not read it as a string, such as the cluster name 2026. */
function plain(text: string): string {
  return /^[\w.-]+$/.test(text) && parse(text) === text ? text : JSON.stringify(text)
}

/** A member as the configuration and the cluster name it. */
export interface Member extends Declared {
  readonly id: number
  readonly name: string
  readonly peer: string
  readonly client: string
}

export function memberAt({ host, id, name, ...rest }: MemberLocation & Declared): Member {
  return {
    id,
    name,
    peer: addressOf(host, PORTS.peer),
    client: addressOf(host, PORTS.client),
    ...declaredOf(rest),
  }
}

/**
 * Returns the member that a configuration is for.
 * A member that `init --add` has made is not in its own list, so it is then built from `listen`.
 */
export function ownMemberOf({ id, listen, members }: Config): Member {
  return (
    members.find((member) => member.id === id) ?? {
      id,
      name: `n${id}`,
      peer: listen.peer!,
      client: listen.client!,
    }
  )
}

/** Returns the member with another host and the same ports. */
export function movedTo(host: string, { client, id, name, peer, ...rest }: Member): Member {
  const move = (address: string) => addressOf(host, parseAddress(address).port)
  return { id, name, peer: move(peer), client: move(client), ...declaredOf(rest) }
}

/** Replaces the list of members in node.yml. A member whose peer address is unchanged keeps its further addresses. */
export function setMembers(document: Document, members: readonly Member[]): void {
  const before =
    (document.toJS() as { members?: (Declared & { id: number; peer: string | string[] })[] }).members ?? []
  const entries = members.map(({ client, id, name, peer, ...rest }) => {
    const { place, witness } = { ...before.find((each) => each.id === id), ...declaredOf(rest) }
    const declared = { ...(place && { place }), ...(witness && { witness }) }
    const paths = before.find((each) => each.id === id && [each.peer].flat()[0] === peer)?.peer
    return document.createNode({ id, name, peer: paths ?? peer, client, ...declared }, { flow: true })
  })
  document.set('members', document.createNode(entries))
}
