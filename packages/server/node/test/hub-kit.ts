import { Buffer } from 'node:buffer'
import type { LedgerEvent } from '@tranca/ledger'
import {
  decodeServerFrame,
  encodeRequest,
  FrameReader,
  type OperationName,
  operations,
  versions,
  Writer,
} from '@tranca/protocol'
import { pino } from 'pino'
import { ClientHub } from '../src/clients/client-hub.ts'
import type { ClientServices } from '../src/clients/client-services.ts'
import { WatchHub } from '../src/clients/watch-hub.ts'
import type { Config } from '../src/config/schema.ts'
import type { Stream } from '../src/environment/transport.ts'
import { Relays } from '../src/relay/relays.ts'
import { Access } from '../src/security/access.ts'
import { FakeStream, FakeTransport } from './fake-transport.ts'
import { VirtualClock } from './virtual-clock.ts'

export const hi = { client: 'someone', ...versions, features: [] }

const [member] = operations.status.exampleResult.status.members
const crowd = Array.from({ length: 400 }, () => ({ ...member!, name: 'x'.repeat(500) }))

/** A hub of clients without a replica, whose streams end in the test. */
export async function hub(tokens: Config['access']['tokens'] = []) {
  const clock = new VirtualClock()
  const transport = new FakeTransport()
  const none = () => {}
  const counts = { defects: 0 }
  const members: string[] = []
  const services: ClientServices = {
    identity: () => ({
      cluster: 'test',
      node: 1,
      name: 'n1',
      role: 'follower',
      software: '0',
      draining: false,
    }),
    leader: () => undefined,
    term: () => undefined,
    isVirtual: () => false,
    memberAddresses: () => members,
    // About 200 KB.
    status: () => ({ ...operations.status.exampleResult.status, members: crowd }),
    health: () => operations.health.exampleResult.health,
    alarms: () => ({ reports: [] }),
    ownCertificates: () => ({}),
    ownPassword: () => ({ ok: true, value: {} }),
    examine: async () => ({ ok: true, value: {} }),
    backup: async () => ({ ok: true, value: {} }),
    admin: async () => ({ ok: true, value: {} }),
    sessionHeard: none,
    sessionOpened: none,
    readsServed: none,
    licenseDenied: none,
    helloDenied: none,
    defect: () => {
      counts.defects++
    },
  }
  const logger = pino({ level: 'silent' })
  const access = new Access({
    cluster: 'test',
    tls: undefined,
    access: { tokens, installations: {}, revoked: [], rights: [] },
  })
  const watches = new WatchHub<LedgerEvent>(0)
  /** Streams to the member that leads: a test opens them. */
  const upstreams: { readonly stream: FakeStream; open(): void }[] = []
  const openStream = (_id: number, _kind: number, onOpen: (stream: Stream) => void) => {
    const stream = new FakeStream()
    upstreams.push({ stream, open: () => onOpen(stream) })
    return stream
  }
  const relays = new Relays({ peers: { openStream }, clock, isMutual: false })
  const one = new ClientHub({
    replica: () => undefined,
    services,
    watches,
    clock,
    transport,
    access,
    relays,
    logger,
  })
  await one.listen('')
  return { clock, transport, hub: one, members, services, watches, counts, upstreams }
}

export function request(name: OperationName, fields: object, id = 7, acks: readonly number[] = []): Buffer {
  const writer = new Writer()
  encodeRequest(writer, name, id, acks, fields as never)
  return Buffer.from(writer.take())
}

/** What the stream has brought so far. */
export function answers(stream: FakeStream, name: OperationName) {
  const frames = new FrameReader({ frameSizeMax: 64 * 1024 * 1024 })
  frames.feed(stream.read())
  const found = []
  for (let body = frames.next(); body !== undefined; body = frames.next()) {
    found.push(decodeServerFrame(body, () => operations[name]))
  }
  return found
}
