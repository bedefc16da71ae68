import { killLeader } from './kill-leader.ts'
import type { PlainScenario } from './scenario.ts'

export const mixedSystems: PlainScenario = {
  ...killLeader,
  name: 'mixed-systems',
  summary:
    'n1 runs on Linux, n2 and n3 on Windows; the leader is killed, and starts again when another one serves',
  needs: 'windows',
}
