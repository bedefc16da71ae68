import type { PeerName, PeerWork } from '@tranca/testbed/peers/peer'
import { peers } from './peers.ts'
import type { Language } from './postgres/languages.ts'

/** One work that is measured in turns with Tranca and the other systems. */
export interface PeerRow {
  /** `lock/64` */
  readonly id: string
  readonly title: string
  readonly work: PeerWork
  readonly clients: number
  /** That of the clients on both sides, if it is not TypeScript. Such a row is compared only with `nextval`. */
  readonly language?: Language
  /** The clients are users of two application servers. Such a row is compared only with `nextval` in the same shape. */
  readonly shape?: 'servers'
  /** The program begins and commits the transaction itself. Such a row is also compared with `numbers.transaction`. */
  readonly ownsTransaction?: boolean
}

const titles = {
  lock: 'lock pairs',
  advisory: 'lock pairs, advisory',
  sequence: 'sequence steps',
  gapless: 'gapless numbers',
  document: 'documents',
  'document-20ms': 'documents, 20 ms of work',
  'hand-over': 'hand-over of one lock',
} as const satisfies Record<PeerWork, string>

const counts = {
  lock: [1, 64, 256],
  advisory: [64],
  sequence: [1, 64],
  gapless: [1, 64],
  document: [1, 64],
  'document-20ms': [1, 64],
  'hand-over': [16],
} as const satisfies Record<PeerWork, readonly number[]>

/** In the order in which they are measured. */
export const peerRows: readonly PeerRow[] = [
  ...(Object.keys(counts) as PeerWork[]).flatMap((work) =>
    counts[work].map((clients) => ({ id: `${work}/${clients}`, title: titles[work], work, clients })),
  ),
  ...(['document', 'document-20ms'] as const).map((work) => ({
    id: `${work}-servers/64`,
    title: `${titles[work]}, users in two application servers`,
    work,
    clients: 64,
    shape: 'servers' as const,
  })),
  {
    id: 'document-python/64',
    title: 'documents from Python',
    work: 'document',
    clients: 64,
    language: 'python',
  },
  { id: 'document-java/64', title: 'documents from Java', work: 'document', clients: 64, language: 'java' },
  {
    id: 'own-transaction/64',
    title: "documents in the program's own transaction",
    work: 'document',
    clients: 64,
    shape: 'servers',
    ownsTransaction: true,
  },
  {
    id: 'own-transaction-python/64',
    title: "documents in the program's own transaction, from Python",
    work: 'document',
    clients: 64,
    language: 'python',
    ownsTransaction: true,
  },
]

/** The rows that at least one of these peers can do. */
export function rowsFor(names: readonly PeerName[]): PeerRow[] {
  return peerRows.filter(({ work }) => names.some((name) => peers[name].works[work] !== undefined))
}
