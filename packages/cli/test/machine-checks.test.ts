// Needs: time
// What `init` and `join` find out about a machine, and say while they wait.
import dns from 'node:dns'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Admin } from '@tranca/client'
import t from 'tap'
import { Context } from '../src/context.ts'
import { mustLast, warnIfInMemory } from '../src/machine/checks.ts'
import { formatToken } from '../src/machine/join/token.ts'
import { waitForVote } from '../src/machine/vote.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'
import { Machines, onlyLinux } from './machines-kit.ts'

t.test('data in memory gets a warning, and a container needs a volume', onlyLinux(), async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-link-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  symlinkSync('/dev/shm', join(folder, 'link'))
  const check = (path: string, env = {}) => mustLast(new Context(memoryIo(env), new Texts('en'), {}), path)
  const warning = (path: string) => {
    const io = memoryIo()
    warnIfInMemory(new Context(io, new Texts('en'), {}), path)
    return io.err()
  }
  t.match(warning('/dev/shm/new/data'), /is in memory/)
  t.match(warning(join(folder, 'link/data')), /is in memory/)
  t.equal(warning('/tranca-new/data'), '')
  t.doesNotThrow(() => check('/dev/shm/new/data'))
  t.throws(() => check('/tranca-new/data', { TRANCA_CONTAINER: folder }), /is on no volume/)
})

t.test(
  'a token of a member whose name is unknown here does not blame the firewall',
  onlyLinux(),
  async (t) => {
    const { restore } = t.capture(dns, 'lookup', ((...args: unknown[]) =>
      (args.at(-1) as (error: Error) => void)(
        Object.assign(new Error('no name'), { code: 'EAI_AGAIN' }),
      )) as never)
    const token = {
      host: 'srv1.invalid',
      pin: '00'.repeat(16),
      secret: '00'.repeat(12),
      endsMs: Date.now() + 60_000,
    }
    t.match(await new Machines(t).join(2, formatToken(token)), {
      code: 1,
      stderr: /does not know the name srv1\.invalid/,
    })
    restore()
  },
)

t.test('a member that gets no vote says once what keeps it out', async (t) => {
  const members = [1, 2, 3].map((id) => ({
    id,
    name: `n${id}`,
    client: `n${id}:5555`,
    role: id === 1 ? 'voter' : 'learner',
    match: 0,
  }))
  const reports = [
    { ok: true, address: 'n1:5555', status: { node: 1, name: 'n1', role: 'leader', term: 1, members } },
    { ok: true, address: 'n2:5555', status: { node: 2, name: 'n2', role: 'learner', term: 0, members } },
  ]
  const peers = (address: string) =>
    address === 'n1:5555' ? [{ id: 2, isReached: false, troubles: ['n2:5655: unknown host'] }] : []
  const admin = {
    statusOfAll: async () => reports,
    ask: async (address: string, op: string) =>
      op === 'node.examine' ? { examination: { peers: peers(address) } } : {},
  } as unknown as Admin
  const io = memoryIo()
  const times = [0, 14_000, 15_000, 30_000, 120_000]
  const started = { id: 2, log: 'its log', hasEnded: () => false }
  await t.rejects(
    waitForVote(new Context(io, new Texts('en'), {}), admin, started, () => times.shift()!),
    { code: 'memberWithoutVote' },
  )
  t.match(
    io.err(),
    /^The member does not vote yet\..*\n {2}n1 does not reach n2 \(n2:5655: unknown host\).*\n$/,
  )
})
