import { featureLevel } from '@tranca/protocol'
import { type Hello, type Memory, PEER_VERSION } from '../src/peers/greeting.ts'

const origin = { index: 0, term: 0, sum: 0 }

/** What a log says of another one that is empty. */
export const noVerdict = { asked: origin, last: 'beyond', committed: 'same' } as const

/** How member `id` of cluster `test` greets, at the address `nID:1`. */
export function helloOf(id: number, more: Partial<Hello> = {}): Hello {
  return {
    version: PEER_VERSION,
    level: featureLevel,
    software: '0.6.0',
    cluster: 'test',
    incarnation: '1-c0ffee',
    id,
    name: `n${id}`,
    peer: `n${id}:1`,
    client: `n${id}:2`,
    standing: 'member',
    starts: 1,
    run: `run-${id}`,
    lastIndex: 0,
    lastTerm: 0,
    term: 0,
    remembers: 0,
    directory: `directory-${id}`,
    joined: { at: 0, as: 'new' },
    takesPart: true,
    log: { last: origin, committed: origin },
    forks: [],
    doubts: [],
    virtualAddress: '',
    founders: 'f',
    ...more,
  }
}

export function memoryOf(more: Partial<Memory> = {}): Memory {
  return { starts: 0, run: '', lastIndex: 0, promoted: 0, founders: [], ...more }
}
