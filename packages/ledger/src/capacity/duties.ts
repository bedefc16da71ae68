import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'

export const memoryMeasured: Duty<'memory.measured'> = ({ core }, { heapBytes }) => {
  core.namespaces.measure(heapBytes)
  return DONE
}
