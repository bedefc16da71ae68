import { Scene } from '../src/scene/cluster.ts'

export const minuteMs = 60_000

/** A scene in which the ERP works. */
export async function open(): Promise<Scene> {
  const scene = new Scene(1, () => undefined)
  await pass(scene, 5_000)
  return scene
}

export const pass = (scene: Scene, ms: number) => scene.runTo(scene.nowMs + ms)
