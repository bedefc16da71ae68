import { connect as dial } from 'node:net'
import { connect, type Session } from '@tranca/client'
import { parseAddress } from '@tranca/client/internal'

/**
 * A program that knows one address and nothing else. Each line that it writes is a moment, by the machine's monotonic
 * clock: `fresh MS`: a connection that was made just before stands, and its node serves; `standing MS`: the session that is
 * open since the beginning has an answer.
 */
const [address = '', checkPort = ''] = process.argv.slice(2)
const EVERY_MS = 20
const PATIENCE_MS = 1_000
const spec = { kind: 'fast', digits: 'decimal', width: 9, start: '000000001' } as const

const say = (kind: string): void => {
  process.stdout.write(`${kind} ${(Number(process.hrtime.bigint()) / 1e6).toFixed(1)}\n`)
}

async function stand(session: Session): Promise<void> {
  const sequence = session.owner('drill').sequence('drill', { spec })
  for (;;) {
    await sequence.next()
    say('standing')
    await new Promise((resolve) => setTimeout(resolve, EVERY_MS / 4))
  }
}

/** Each question without an answer makes the pause longer by a millisecond: a busy node must get through with what it has. */
let pauseMs = EVERY_MS

/** Asks the node behind the address whether it leads, each time on a connection of its own, as a load balancer would. */
function knock(): void {
  setTimeout(knock, pauseMs)
  const { host } = parseAddress(address)
  const socket = dial({ host, port: Number(checkPort) })
  socket.setTimeout(PATIENCE_MS, () => {
    pauseMs++
    socket.destroy()
  })
  socket.on('error', () => undefined)
  socket.once('connect', () =>
    socket.write('GET /leader HTTP/1.1\r\nHost: tranca\r\nConnection: close\r\n\r\n'),
  )
  socket.once('data', (chunk) => {
    pauseMs = EVERY_MS
    if (String(chunk).startsWith('HTTP/1.1 200')) say('fresh')
    socket.destroy()
  })
}

const session = await connect({
  addresses: [address],
  namespace: 'drill',
  standby: true,
  ttlMs: 60_000,
  deadlineMs: 60_000,
})
say('ready')
knock()
await stand(session)
