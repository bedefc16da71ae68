import { connect } from '@tranca/client'
import t from 'tap'
import { NAMESPACE, Outage, SPEC } from './scene/outage.ts'

// More than the ledger does in one entry.
const names = Array.from({ length: 1_500 }, (_, at) => `n${at}`)

async function open(folder: string) {
  const scene = new Outage(1, folder, { size: 1 })
  await scene.ready()
  const host = scene.world.addHost('erp')
  const sessionIn = (namespace: string) => connect({ ...scene.optionsOf(host), namespace })
  return { scene, sessionIn }
}

await t.test('after `close`, the next program gets all locks at its first try', async (t) => {
  const { scene, sessionIn } = await open(t.testdir())
  const play = async () => {
    const [first, next] = [await sessionIn(NAMESPACE), await sessionIn(NAMESPACE)]
    await first.owner('job').lock(names)
    await first.close()
    return next.owner('job').tryLock(names)
  }
  t.ok(await scene.awaits('two jobs', play()))
})

await t.test('a draw and a read wait for the copy of their namespace', async (t) => {
  const { scene, sessionIn } = await open(t.testdir())
  const play = async () => {
    const [production, staging] = [await sessionIn(NAMESPACE), await sessionIn('staging')]
    const spec = { ...SPEC, kind: 'fast' } as const
    const scopeOf = (branch: string) => ({ name: 'nf', scope: { company: '01', branch } })
    await Promise.all(
      names.map((branch) =>
        production.request({ op: 'sequence.next', owner: 'u', ...scopeOf(branch), spec }),
      ),
    )
    await staging.request({ op: 'sequence.copy', from: NAMESPACE, database: 2 })
    t.equal(scene.ledger.query({ op: 'sequence.evidence', namespace: 'staging' }).ok, false, 'it is busy')
    return Promise.all([
      staging.request({ op: 'sequence.get', namespace: '', ...scopeOf('n998') }),
      staging.request({ op: 'sequence.next', owner: 'u', ...scopeOf('n999') }),
    ])
  }
  t.match(await scene.awaits('the copy', play()), [{ last: '000001' }, { first: '000002' }])
})
