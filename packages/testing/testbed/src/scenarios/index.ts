import { allNewAddresses } from './all-new-addresses.ts'
import { chaos } from './chaos.ts'
import { clockJump } from './clock-jump.ts'
import { clockRate } from './clock-rate.ts'
import { distance } from './distance.ts'
import { drain } from './drain.ts'
import { failedSync } from './failed-sync.ts'
import { flappingLink } from './flapping-link.ts'
import { fullDisk } from './full-disk.ts'
import { hungDisk } from './hung-disk.ts'
import { killFollower } from './kill-follower.ts'
import { killGateway } from './kill-gateway.ts'
import { killLeader } from './kill-leader.ts'
import { killSoak } from './kill-soak.ts'
import { powerOff, pullCable } from './lose-machine.ts'
import { loseRoom } from './lose-room.ts'
import { memberChurn } from './member-churn.ts'
import { mixedSystems } from './mixed-systems.ts'
import { oldCopies } from './old-copies.ts'
import { oneSurvivor } from './one-survivor.ts'
import { oneWayPartition } from './one-way-partition.ts'
import { packetLoss } from './packet-loss.ts'
import { partitionLeader } from './partition-leader.ts'
import { pauseLeader } from './pause-leader.ts'
import { pauseSoak } from './pause-soak.ts'
import { powerCut } from './power-cut.ts'
import { promote } from './promote.ts'
import { pullHardlock } from './pull-hardlock.ts'
import { restartAll } from './restart-all.ts'
import { restoreFromBackup } from './restore-from-backup.ts'
import { returnUnderLoad } from './return-under-load.ts'
import { rollingRestart } from './rolling-restart.ts'
import type { Scenario } from './scenario.ts'
import { silentPartition } from './silent-partition.ts'
import { upgrade } from './upgrade.ts'

/** In the order of `all`. */
export const scenarios: readonly Scenario[] = [
  killLeader,
  powerOff,
  pullCable,
  loseRoom,
  pauseLeader,
  returnUnderLoad,
  killFollower,
  killGateway,
  restartAll,
  rollingRestart,
  upgrade,
  promote,
  drain,
  pullHardlock,
  memberChurn,
  allNewAddresses,
  oldCopies,
  restoreFromBackup,
  oneSurvivor,
  partitionLeader,
  silentPartition,
  oneWayPartition,
  flappingLink,
  packetLoss,
  distance,
  clockJump,
  clockRate,
  mixedSystems,
  failedSync,
  hungDisk,
  fullDisk,
  powerCut,
  killSoak,
  pauseSoak,
  chaos,
]
