// An application that is wired once: see `runThroughOutage`.
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { Connector, type TrancaError } from '@tranca/client'
import pg from 'pg'

const input = createInterface({ input: process.stdin })
async function ask(step: string): Promise<void> {
  console.log(step)
  await once(input, 'line')
}
const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'done',
    (error: TrancaError) => error.code,
  )

const pool = new pg.Pool()
const addresses = process.env.TRANCA_ADDRESSES!
const tranca = new Connector({ addresses, namespace: 'outage', ttlMs: 4_000, patienceMs: 200 })
const start = () => Promise.all([once(tranca, 'connected'), ask('?start')])
const numbers = await tranca.numbers(pool)
const maria = tranca.owner('maria')
const invoices = maria.sequence('nf', {
  spec: { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' },
})
const post = () => numbers.transaction(async (_, draw) => (await draw(invoices)).text)
console.log('before the start:', await codeOf(post()))

await start()
console.log('first:', await post())
const held = [await maria.lock('a'), await maria.license(4000, { user: 'maria', group: 'sales' })]
const lost = once(tranca, 'lost')
// The confirmation of this number is on its way when the session ends.
const second = await numbers.transaction(async (_, draw) => {
  const { text } = await draw(invoices)
  await ask('?stop 1')
  return text
})
await lost
console.log('lost:', ...held.map(({ lossReason }) => lossReason))
console.log('without the cluster:', await codeOf(maria.lock('b')))
await maria.release()
console.log('signed out')

await start()
// A command is executed after the confirmation, but a read may overtake it.
const grant = await maria.license(4000, { user: 'ana', group: 'sales' })
console.log('committed meanwhile:', second, (await invoices.lookup(second)).state)
console.log('next:', await post(), grant.status, (await maria.lock('b')).isHeld)
await tranca.close()
console.log('after close:', await codeOf(maria.lock('c')))
await pool.end()
input.close()
