import { createServer } from 'node:net'
import { Worker } from 'node:worker_threads'
import t from 'tap'
import { claimPort, freePorts, isPortFree } from '../src/free-ports.ts'

await t.test('a port that was chosen stays free for its program, and nobody else chooses it', async (t) => {
  const [port] = await freePorts(1)
  t.equal(await isPortFree(port!), true)
  t.equal(await claimPort(port!), false)

  // Another copy of the module, whose first draw is this port.
  const program = `
    const { parentPort, workerData: { url, draw } } = require('node:worker_threads')
    import(url).then(async ({ freePorts }) => {
      const random = Math.random
      Math.random = () => ((Math.random = random), draw)
      parentPort.postMessage(await freePorts(1))
    })`
  const url = new URL('../src/free-ports.js', import.meta.url).href
  const worker = new Worker(program, {
    eval: true,
    workerData: { url, draw: (port! + 0.5 - 12_000) / 19_000 },
  })
  const [other] = await new Promise<number[]>((resolve, reject) =>
    worker.once('message', resolve).once('error', reject),
  )
  t.not(other, port)

  const server = createServer()
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve))
  t.teardown(() => void server.close())
  t.equal(await isPortFree(port!), false)
})
