import { type Fault, victim } from './fault.ts'

/** The helper that sets the virtual address dies, and its node does not. */
const helper: Fault = {
  name: 'the helper dies',
  strike(stage) {
    const member = victim(stage)
    if (member === undefined) return undefined
    stage.cluster.sharedAddress?.killHelper(member.host)
    return member.name
  },
}

export const addressFaults: readonly Fault[] = [helper]
