// The process of one settlement: see SettlementProcess.

import type { Requester } from '@tranca/client/internal'
import type { SettlementStart } from '../../api/settlement.ts'
import { Ipc, type Message } from './ipc.ts'
import { Settlement } from './settlement.ts'

let settlement: Settlement
const ipc: Ipc<unknown, { method: keyof Settlement; input: never }> = new Ipc(
  (message) => process.send!(message),
  ({ method, input }) => settlement[method](input),
)
const request = ((asked: unknown) => ipc.call(asked)) as Requester['request']
process.once('message', (start: SettlementStart) => {
  settlement = new Settlement({ namespace: start.namespace, request }, start)
  process.on('message', (message: Message) => void ipc.receive(message))
})
