import t from 'tap'
import { LocalGrants } from '../src/emergency/local-grants.ts'
import type { CallerCommand } from '../src/emergency/replay.ts'

t.test('in an emergency, no credential gets or returns the grant of another one', async (t) => {
  const written: string[] = []
  const journal = { write: ({ what }: { what: string }) => written.push(what) }
  const grants = new LocalGrants({ journal, max: 10, wallMs: () => 0 } as never)
  const ask = (name: string, command: CallerCommand['command']) =>
    grants.answer({
      caller: { name, owed: 0 } as never,
      session: undefined,
      request: new Uint8Array(16),
      command,
    })
  const checkOut = async (name: string) => (await ask(name, { op: 'license.checkout', product: 1 }))?.grant
  const grant = await checkOut('mill')
  t.equal(await checkOut('mill'), grant)
  t.not(await checkOut('shop'), grant, 'the same key of a request')
  await ask('shop', { op: 'license.checkin', grant })
  t.strictSame(written, ['license', 'license'])
  await ask('mill', { op: 'license.checkin', grant })
  t.equal(written.at(-1), 'returned')
})

t.test('in an emergency, a seat is granted each time and journaled once', async (t) => {
  const written: string[] = []
  const journal = { write: ({ what }: { what: string }) => written.push(what) }
  const grants = new LocalGrants({ journal, max: 10, wallMs: () => 0 } as never)
  const ask = (name: string, command: CallerCommand['command']) =>
    grants.answer({ caller: { name }, command: { product: 1, user: 'ana', ...command } } as never)
  const acquire = { op: 'seat.acquire', durationMs: 60_000 }
  t.match(await ask('mill', acquire), { status: 'emergency', grant: 0, isNew: true })
  t.match(await ask('mill', acquire), { isNew: false })
  await t.rejects(ask('mill', { ...acquire, durationMs: 1 }), { code: 'invalid' })
  t.strictSame(await ask('shop', { op: 'seat.release' }), { wasHeld: false })
  t.strictSame(await ask('mill', { op: 'seat.release' }), { wasHeld: true })
  t.strictSame(written, ['license', 'returned'])
})
