import type { Scene } from '../scene/cluster.ts'
import { memberIds } from '../scene/cluster.ts'
import type { SceneState } from '../scene/state.ts'
import type { Texts } from '../texts/pt-br.ts'

/** What the story remembers of the step before. */
export interface Past {
  /** Who led when the action was done. */
  readonly leader: number
  readonly atMs: number
}

interface Step {
  readonly name: keyof Texts['story']
  /** Breaks something, and says how fast time should pass until the consequence can be seen. */
  readonly action?: (scene: Scene, leader: number) => number
}

/** Each step shows a consequence, and offers the next action. */
export const steps: readonly Step[] = [
  {
    name: 'begin',
    action: (scene, leader) => {
      scene.kill(leader)
      return 0.5
    },
  },
  {
    name: 'died',
    action: (scene, leader) => {
      scene.heal()
      scene.pull(leader)
      return 5
    },
  },
  {
    name: 'pulled',
    action: (scene, leader) => {
      scene.heal()
      for (const other of memberIds) if (other !== leader) scene.cut(leader, other)
      return 0.5
    },
  },
  {
    name: 'alone',
    action: (scene) => {
      scene.heal()
      return 0.5
    },
  },
  { name: 'free' },
]

/** Whether a step can be told: somebody else leads, and the ERP has got a number from it. */
export function isReady(at: number, past: Past | undefined, { leader, erp }: SceneState): boolean {
  if (steps[at]!.name === 'free') return true
  const hasWorked = erp.lock !== undefined && (erp.number?.atMs ?? 0) > (past?.atMs ?? 0)
  return leader !== undefined && leader !== past?.leader && hasWorked
}
