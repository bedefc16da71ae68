import t from 'tap'
import type { ChainVerdict } from '../../src/activation/chain.ts'
import {
  type ActivateRequest,
  beginChain,
  type Chain,
  followChain,
  newInstallationId,
  newNonce,
  nonceHashOf,
  type RefreshRequest,
  readRequestCode,
  requestCodeOf,
  settleChain,
} from '../../src/activation/index.ts'

const installationId = newInstallationId(Buffer.from('an installation'))

/** A cluster, as the ledger keeps it: it goes on only when it hears an answer. */
class Cluster {
  counter = 0
  last = 'ACTIVATE00000000'
  asked = ''
  readonly name: string

  constructor(name: string) {
    this.name = name
  }

  copy(name: string): Cluster {
    return Object.assign(new Cluster(name), { counter: this.counter, last: this.last, asked: this.asked })
  }

  ask(): RefreshRequest {
    if (this.asked === '') this.asked = newNonce(Buffer.from(`${this.name} ${this.counter} .............`))
    return {
      format: 1,
      kind: 'refresh',
      installationId,
      clusterUuid: '7f4df3f2-6d53-4a0b-8f6e-0d4b8f1f2a11',
      sentAt: '2026-03-01T12:00:00.000Z',
      nonce: this.asked,
      serial: 1,
      counter: this.counter + 1,
      lastNonceHash: nonceHashOf(this.last),
      cluster: this.name,
      members: [],
      version: '1',
    }
  }

  hear(): void {
    this.counter += 1
    this.last = this.asked
    this.asked = ''
  }
}

class Service {
  chain: Chain = beginChain(
    { nonce: 'ACTIVATE00000000', cluster: 'erp', members: [] } as never as ActivateRequest,
    '',
  )

  refresh(cluster: Cluster, isAnswerLost = false): ChainVerdict {
    const { verdict, chain } = followChain(this.chain, cluster.ask(), cluster.name)
    this.chain = chain
    if (!isAnswerLost && verdict !== 'duplicate') cluster.hear()
    return verdict
  }
}

await t.test('a lost answer is given again, also over many repetitions', async (t) => {
  const service = new Service()
  const erp = new Cluster('erp')
  t.equal(service.refresh(erp), 'next')
  t.equal(service.refresh(erp, true), 'next')
  t.equal(service.refresh(erp, true), 'repeated')
  t.equal(service.refresh(erp), 'repeated')
  t.equal(service.refresh(erp), 'next')
})

await t.test('a restored cluster goes on, if the lost one stays silent', async (t) => {
  const service = new Service()
  const erp = new Cluster('erp')
  service.refresh(erp)
  const backup = erp.copy('new hardware')
  service.refresh(erp)
  service.refresh(erp)
  t.same(
    [service.refresh(backup), service.refresh(backup), service.refresh(backup)],
    ['restored', 'next', 'next'],
  )
})

await t.test('a copied directory is found when both have refreshed, whoever comes first', async (t) => {
  for (const isCopyFirst of [true, false]) {
    const service = new Service()
    const erp = new Cluster('erp')
    service.refresh(erp)
    const copy = erp.copy('copy')
    const order = isCopyFirst ? [copy, erp] : [erp, copy]
    t.equal(service.refresh(order[0]!), 'next')
    t.equal(service.refresh(order[1]!), 'restored')
    t.equal(service.refresh(order[0]!), 'duplicate')
    t.equal(service.refresh(order[1]!), 'duplicate', 'neither is renewed')
    const stays = service.chain.left.concat(service.chain.head).find((each) => each.cluster === 'erp')!
    service.chain = settleChain(service.chain, stays.nonceHash)
    t.equal(service.refresh(erp), 'next', 'the chosen one goes on')
    t.equal(service.refresh(copy), 'duplicate', 'and the other one does not')
  }
})

await t.test('a service that was restored from yesterday believes a cluster that is ahead', async (t) => {
  const service = new Service()
  const erp = new Cluster('erp')
  service.refresh(erp)
  const yesterday = service.chain
  service.refresh(erp)
  service.chain = yesterday
  t.equal(service.refresh(erp), 'behind')
  t.equal(service.refresh(erp), 'next')
})

await t.test('a request typed as a code is the same request', async (t) => {
  const service = new Service()
  const erp = new Cluster('erp')
  for (let day = 0; day < 1_100; day += 1) {
    const asked = erp.ask()
    const { nonce, counter, lastNonceHash } = asked
    const code = requestCodeOf(asked)
    const typed = code.toLowerCase().replaceAll('-', ' ')
    const read = readRequestCode(typed, installationId, service.chain)
    if (day % 100 === 0) {
      t.match(code, /^(\w{4}-){4}\w{4}$/)
      t.same(read, { nonce, counter, lastNonceHash })
    }
    if (service.refresh(erp) !== 'next') return t.fail(`day ${day}`)
  }
  const code = requestCodeOf(erp.ask())
  const other = newInstallationId(Buffer.from('another install'))
  t.throws(() => readRequestCode(code, other, service.chain), { message: /another's/ })
  t.throws(() => readRequestCode(`${code}0`, installationId, service.chain), { message: /20 letters/ })
})
