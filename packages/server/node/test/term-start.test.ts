// Needs: cluster
import { decodeOperation } from '@tranca/protocol'
import { readDirectory, systemDisk } from '@tranca/storage'
import t from 'tap'
import { decodeBatch } from '../src/replica/batch.ts'
import { TestCluster } from './cluster-kit.ts'

t.test('the first entry of each term is like no other', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  for (let i = 0; i < 2; i++) {
    await cluster.stopNode(1)
    await cluster.startNode(1)
    await cluster.whenServing()
  }
  await cluster.crashNode(1)
  const { entries } = await readDirectory(systemDisk(), cluster.dataOf(1))
  const nonces = entries
    .filter(({ type, data }) => type === 'normal' && data.length > 0)
    .flatMap(({ data, index }) => decodeBatch(Buffer.from(data), index).items)
    .map(({ bytes }) => decodeOperation(bytes))
    .flatMap((one) =>
      one.kind === 'duty' && one.operation.op === 'leader.start' ? [one.operation.nonce] : [],
    )
  t.equal(nonces.length, 3)
  t.equal(new Set(nonces).size, 3)
})
