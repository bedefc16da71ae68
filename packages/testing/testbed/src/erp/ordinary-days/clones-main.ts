// Runs the clones of clones.ts until its standard input ends, and leads each socket file to its clone.
import { once } from 'node:events'
import { readlinkSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { parseAddress } from '@tranca/client/internal'
import { MemberProcess } from '@tranca/dev-cluster'
import type { Lab } from './clones.ts'

const { production, bin, clones } = JSON.parse(process.argv[2]!) as Lab
if (readlinkSync('/proc/self/ns/net') === production)
  throw new Error('the clones would share the network of production')
const members = clones.map(({ config, log, behind }) => new MemberProcess(config, log, { behind, bin }))
for (const { address, socket } of clones) {
  const relay = createServer((pc) => pipeline(pc, connect(parseAddress(address)), pc, () => undefined))
  await once(relay.listen(socket), 'listening')
}
console.log('started')
await once(process.stdin.resume(), 'end')
for (const member of members) member.kill('SIGKILL')
await Promise.all(members.map(({ whenExited }) => whenExited))
process.exit(0)
