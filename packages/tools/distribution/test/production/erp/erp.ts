/** The drill's ERP in TypeScript. It prints its records: see ../records.ts. */
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { connect, type Session, TrancaError } from '@tranca/client'

const NAME = 'typescript'
/** One user on two machines would share a unit. */
const USER = `${NAME}-${hostname()}`
const spec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' } as const
const record = (kind: string, value: unknown) => console.log(Date.now(), kind, `${value}`)
const read = (file: string) => readFileSync(`credentials/${file}`)

let isStopping = false
process.on('SIGTERM', () => {
  isStopping = true
})

async function postInvoices(session: Session): Promise<void> {
  const user = session.owner('user')
  // A lost session keeps its lock for a while. Tokens grow over all locks.
  const lock = `${NAME}-${Date.now()}`
  while (!isStopping) {
    try {
      record('license', (await user.license(4000, { user: USER, group: 'office' })).status)
      record('token', (await user.lock(lock)).token)
      const number = await user.sequence('invoice', { spec }).reserve()
      await number.confirm()
      record('number', number.text)
    } catch (error) {
      if (!(error instanceof TrancaError) || session.signal.aborted) throw error
      record('refused', `${error.code}: ${error.message}`)
      await pause(500)
    }
    await user.release()
    await pause(20)
  }
}

while (!isStopping) {
  const tls = { ca: read('ca.crt'), cert: read('appserver-1.crt'), key: read('appserver-1.key') }
  const session = await connect({
    addresses: '10.0.0.10:5555',
    namespace: 'production',
    client: NAME,
    tls,
  }).catch((error: unknown) => {
    // A restore on new machines can take longer than one attempt to connect.
    if (!(error instanceof TrancaError) || error.code !== 'deadline') throw error
    record('refused', error.code)
  })
  if (session === undefined) continue
  await postInvoices(session).catch((error: Error) => record('lost', error.message))
  await session.close()
}
