import {
  crashPostgres,
  cutServer,
  cutServerLong,
  type Fault,
  freezeServer,
  killLeader,
  killServer,
  restartPostgres,
} from '../rig/faults.ts'

export const faults: readonly Fault[] = [
  { name: 'server killed after its COMMIT', moment: 'after', isShort: true, run: killServer },
  { name: 'leader killed before a confirmation', moment: 'after', isShort: true, run: killLeader },
  { name: 'server killed before its COMMIT', moment: 'before', isShort: true, run: killServer },
  { name: 'server frozen before its COMMIT', moment: 'before', isShort: true, run: freezeServer },
  { name: 'server frozen after its COMMIT', moment: 'after', isShort: true, run: freezeServer },
  { name: 'server cut off from the cluster', moment: 'before', isShort: true, run: cutServer },
  { name: 'PostgreSQL crashed after a COMMIT', moment: 'after', isShort: true, run: crashPostgres },
  { name: 'PostgreSQL restarted before a COMMIT', moment: 'before', isShort: false, run: restartPostgres },
  { name: 'server cut off until its session ends', moment: 'before', isShort: false, run: cutServerLong },
]
