import { type DutyRequest, encodeDuty, Writer } from '@tranca/protocol'

const writer = new Writer()

/** Encodes a duty (a command that the leader itself proposes) in the format of the Raft log. */
export function dutyBytes(command: DutyRequest): Buffer {
  encodeDuty(writer, command)
  return writer.take()
}
