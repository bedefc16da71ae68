import { Socket } from 'node:net'
import type { Outcome } from '../keeper.ts'
import { limits } from '../limits.ts'
import { LinuxMachine, monotonicMs } from '../linux/linux-machine.ts'
import type { AddressMachine } from '../machine.ts'
import { Lines, type Request, writeReply } from './protocol.ts'

/**
 * `tranca-address`: the only process that may change addresses of the machine, and it can change only one. It talks to
 * its node over a pair of sockets (descriptor 3). When the node ends, for any reason, the helper drops the address.
 */
function main([address, prefix, device]: readonly string[]): void {
  process.title = 'tranca-address'
  // A signal to the whole group is for the node. The node still needs this process to drop the address in order.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined)
  const machine = new LinuxMachine({ address: address!, prefix: Number(prefix), interface: device! })
  // Its end stays open until the address is gone: the node may wait for that.
  const node = new Socket({ fd: 3, readable: true, writable: true, allowHalfOpen: true })
  const end = async (): Promise<void> => {
    await machine.close()
    process.exit(0)
  }
  node.on('error', () => undefined)
  node.once('end', () => void end())
  node.once('close', () => void end())
  node.write(writeReply({ began: process.pid }), (error) => {
    // What a node that is gone had ordered must not happen any more: another machine may have the address.
    if (!error) obey(node, machine)
  })
}

function obey(node: Socket, machine: AddressMachine): void {
  const lines = new Lines()
  node.setEncoding('utf8')
  node.on('data', (chunk: string) => {
    try {
      lines.read(chunk, (line) => {
        const request = JSON.parse(line) as Request
        carryOut(machine, request).then(
          (outcome) => node.write(writeReply({ number: request.number, outcome })),
          () => node.destroy(),
        )
      })
    } catch {
      node.destroy()
    }
  })
}

async function carryOut(machine: AddressMachine, request: Request): Promise<Outcome> {
  switch (request.op) {
    case 'renew':
      // A wrong node cannot keep the address permanently.
      return machine.renew(
        Math.min(request.untilMs, monotonicMs() + limits.lifetimeMsMax),
        request.leasedMs,
        request.short,
      )
    case 'drop':
      return machine.drop()
    case 'probe':
      return machine.probe()
    default:
      throw new RangeError('no such request')
  }
}

main(process.argv.slice(2))
