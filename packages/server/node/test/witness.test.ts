// Needs: cluster
import t from 'tap'
import { TestCluster, until } from './cluster-kit.ts'

const skip = process.platform !== 'linux' && 'only Linux answers at all of 127.0.0.0/8'

t.test(
  'a witness confirms the address of the leader, and gives a candidate the entries that it lacks',
  { skip },
  async (t) => {
    const virtualAddress = { address: '127.0.0.77/8', lifetimeSeconds: 2, mode: 'command', onTake: ['true'] }
    const cluster = await TestCluster.start(t, 3, { insecure: true, virtualAddress })
    const { admin } = cluster
    const address = async (id: number) => (await cluster.status(id)).virtualAddress!
    const witness = await cluster.leader()
    await admin.request({ op: 'member.declare', id: witness, witness: true })
    await until('it has handed over', async () => (await cluster.leader()) !== witness)
    await t.rejects(admin.request({ op: 'leader.transfer', to: witness }), { code: 'memberWitness' })
    await t.rejects(admin.request({ op: 'member.declare', id: witness, preferred: true }), {
      code: 'memberWitness',
    })

    const leader = await cluster.leader()
    const other = 6 - leader - witness
    const { moves } = await address(witness)
    // Only the witness has the last entry, so the other one needs it for the next election.
    await cluster.crashNode(other)
    await admin.request({ op: 'member.declare', id: other, place: 'room-b' })
    await cluster.crashNode(leader)
    await cluster.startNode(other)
    await until(
      'the other one has the address',
      async () => (await cluster.status(other)).virtualAddress?.state === 'held',
    )
    const { lines } = await admin.request({ op: 'history.list' })
    t.equal(
      lines.filter(({ reason, kind }) => kind === 'leader.handedOver' && reason === 'witness').length,
      1,
      'the witness has not led again',
    )
    t.equal(
      (await admin.request({ op: 'member.list' })).members.find(({ id }) => id === other)?.place,
      'room-b',
    )
    t.hasStrict(await address(witness), { state: 'none', moves })

    await admin.request({ op: 'member.declare', id: leader, witness: true })
    await t.rejects(admin.request({ op: 'member.declare', id: other, witness: true }), { code: 'lastVoter' })
    await t.rejects(admin.request({ op: 'member.drain', id: other }), { code: 'lastVoter' })
  },
)

t.test(
  'one member is preferred, and the choice of an administrator is stored until the next leader',
  async (t) => {
    const cluster = await TestCluster.start(t, 3)
    const { admin } = cluster
    const marked = async (field: 'preferred' | 'chosen') => {
      const { members } = await admin.request({ op: 'member.list' })
      return members.flatMap((member) => (member[field] ? [member.id] : []))
    }
    await admin.request({ op: 'leader.transfer', to: 3 })
    t.strictSame(await marked('chosen'), [], 'without a preference nothing is stored')
    for (const id of [2, 1]) await admin.request({ op: 'member.declare', id, preferred: true })
    t.strictSame(await marked('preferred'), [1])
    await admin.request({ op: 'leader.transfer', to: 2 })
    t.strictSame(await marked('chosen'), [2])
    await admin.request({ op: 'member.declare', id: 1, preferred: true })
    t.strictSame(await marked('chosen'), [], 'a new preference ends the choice')
    await admin.request({ op: 'leader.transfer', to: 2 })
    await admin.request({ op: 'member.drain', id: 2 })
    await until('the next leader ends the choice', async () => (await marked('chosen')).length === 0)
    await admin.request({ op: 'member.declare', id: 1, witness: true })
    t.strictSame(await marked('preferred'), [], 'a witness is not preferred')
  },
)
