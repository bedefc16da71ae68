import { createServer, type Socket } from 'node:net'
import { describeOutcome } from '../driver.ts'
import { type AnyStage, type Scenario, soon, Unexpected, Unsupported } from '../stage.ts'

// How a client reaches the cluster, says why it cannot, and leaves.

const name = 'kit.test'
const hangingIp = '127.0.0.2'

export const reach: readonly Scenario<AnyStage>[] = [
  {
    name: 'one-name',
    expects: 'each address of a name is a candidate: one that accepts and says nothing holds up nobody',
    async run({ place, open, done, next }) {
      if ((await done('features')).hosts !== true)
        throw new Unsupported('the driver cannot resolve names for the kit')
      const address = place.addresses[0]!
      const close = await hangAt(portOf(address))
      try {
        const hosts = { [name]: [hangingIp, '127.0.0.1'] }
        await soon(
          'the second address was not asked',
          open({ addresses: [address.replace('127.0.0.1', name)], hosts }),
        )
        await next()
      } finally {
        close()
      }
      return 'the second address served'
    },
  },
  {
    name: 'last-answers',
    expects: 'the error of a lost session says what each address answered last',
    isParallel: true,
    isTimed: true,
    async run({ place, open, ask, next, refuseAll }) {
      await open({ ttlMs: 3_000 })
      const lost = ask('whenLost')
      lost.catch(() => undefined)
      await next()
      const word = refuseAll()
      const outcome = await soon('the loss of the session was not reported', lost)
      const message = outcome.kind === 'ok' ? String(outcome.value.message) : ''
      const words = [word, ...place.addresses.map((address) => `:${portOf(address)}`)]
      const missing = words.find((one) => !message.includes(one))
      if (missing !== undefined) throw new Unexpected(`${missing} is not in ${describeOutcome(outcome)}`)
      return `${word}, and each address`
    },
  },
  {
    name: 'exit',
    expects: 'an open client does not keep its process from ending',
    async run({ driver, open, done, lock }) {
      await open()
      await done('lock.acquire', lock('a'))
      const outcome = await soon('the process did not end', driver.ask('exit'))
      if (outcome.kind === 'unsupported') throw new Unsupported('the driver has no exit')
      if (outcome.kind === 'broken' && outcome.reason.includes('exit code 0')) return 'it ended'
      throw new Unexpected(`exit ended with ${describeOutcome(outcome)}`)
    },
  },
]

function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1))
}

/** A listener that accepts and says nothing. Gives its end. */
async function hangAt(port: number): Promise<() => void> {
  const sockets: Socket[] = []
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined)))
  await new Promise<void>((resolve, reject) => {
    server.once('error', ({ message }) =>
      reject(new Unsupported(`this machine has no second address: ${message}`)),
    )
    server.listen(port, hangingIp, resolve)
  })
  return () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
}
