import { Frames } from './frames.ts'
import { Leader } from './leader.ts'
import { Segment } from './segment.ts'
import { dial, listen } from './sockets.ts'

/**
 * One of the `bare` servers: `server-main.js LOG PORT [PORT OF A FOLLOWER...]`. A server with followers is the leader.
 */
const [path, port, ...others] = process.argv.slice(2)
const segment = new Segment(path!)
const ACKNOWLEDGMENT = Buffer.from([1])

if (others.length > 0) {
  const leader = new Leader(segment, await Promise.all(others.map((other) => dial(Number(other)))))
  listen(Number(port), (client) => leader.serve(client))
} else {
  listen(Number(port), (leader) => {
    const frames = new Frames()
    leader.on('error', () => undefined)
    leader.on('data', (data: Buffer) => {
      for (const frame of frames.take(data)) {
        segment.writeSync(frame)
        leader.write(ACKNOWLEDGMENT)
      }
    })
  })
}
