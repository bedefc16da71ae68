import type { Format } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Scene } from '../scene/cluster.ts'
import { isWhole, type SceneState } from '../scene/state.ts'
import type { Texts } from '../texts/pt-br.ts'
import { isReady, type Past, steps } from './steps.ts'

/** The product in a minute: one action after the other, and what comes of it. */
export function Story(props: {
  scene: Scene
  state: SceneState
  texts: Texts
  format: Format
  onSpeed: (speed: number) => void
  onAgain: () => void
}) {
  const { scene, state, texts, format, onSpeed, onAgain } = props
  const [at, setAt] = useState(0)
  const [past, setPast] = useState<Past>()
  /** Who led when the step could be told, and when: whatever happens later does not change the words. */
  const [now, setNow] = useState<Past>()
  const { name, action } = steps[at]!
  const leader = state.leader ?? 0
  const isShown = now !== undefined || isReady(at, past, state)
  useEffect(() => {
    if (!isShown || now !== undefined) return
    setNow({ leader, atMs: state.erp.number?.atMs ?? state.nowMs })
    onSpeed(0.5)
  }, [isShown])
  /** What was told before the last action. */
  const before = useRef<{ readonly past: Past | undefined; readonly now: Past | undefined }>(undefined)
  // Somebody has repaired what the action broke: its consequence will not come, so it is offered again.
  const isUndone = !isShown && past !== undefined && state.nowMs > past.atMs && isWhole(state)
  useEffect(() => {
    if (!isUndone) return
    setAt(at - 1)
    setPast(before.current?.past)
    setNow(before.current?.now)
    onSpeed(0.5)
  }, [isUndone])
  const shown = now ?? { leader, atMs: state.nowMs }
  return (
    <section class="story" aria-label={texts.step(at + 1, steps.length)}>
      <p class="quiet small">{texts.step(at + 1, steps.length)}</p>
      <h2>{texts.story[name].title}</h2>
      <p aria-live="polite">{isShown ? words() : waiting()}</p>
      {action === undefined ? (
        <button class="button" type="button" onClick={onAgain}>
          {texts.again}
        </button>
      ) : (
        <button
          class="button main"
          type="button"
          disabled={!isShown || state.leader === undefined}
          onClick={() => {
            before.current = { past, now }
            setPast({ leader, atMs: state.nowMs })
            setNow(undefined)
            setAt(at + 1)
            onSpeed(action(scene, leader))
          }}
        >
          {isShown && leader > 0 ? label() : texts.wait}
        </button>
      )}
    </section>
  )

  function words(): string {
    const { story } = texts
    const before = past?.leader ?? 0
    switch (name) {
      case 'died':
        return story.died.text(shown.leader, format.number((shown.atMs - (past?.atMs ?? 0)) / 1_000))
      case 'pulled':
      case 'alone':
        return story[name].text(before, shown.leader)
      default:
        return story[name].text
    }
  }

  function waiting(): string {
    return name === 'free' ? '' : texts.story[name].waiting
  }

  function label(): string {
    if (name === 'free') return ''
    const { action: text } = texts.story[name]
    return typeof text === 'string' ? text : text(leader)
  }
}
