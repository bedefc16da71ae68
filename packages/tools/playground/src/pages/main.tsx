import {
  Brand,
  chooseLanguage,
  chosenLanguage,
  chosenTheme,
  Format,
  type Language,
  Notice,
  Panel,
  showLanguage,
  showTheme,
} from '@tranca/web'
import { render } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { Scene } from '../scene/cluster.ts'
import { isWhole, type Report, type SceneState } from '../scene/state.ts'
import { en } from '../texts/en.ts'
import { ptBr } from '../texts/pt-br.ts'
import { Board, Legend } from './board.tsx'
import { Story } from './story.tsx'

const speeds = [0, 0.1, 0.5, 1, 5] as const
const reportsMax = 60
/** A browser that was busy for longer does not catch up. */
const frameMsMax = 60

function App() {
  const [language, setLanguage] = useState<Language>(chosenLanguage)
  const texts = language === 'en' ? en : ptBr
  const format = useMemo(() => new Format(language), [language])
  useEffect(() => {
    showLanguage(language)
    document.title = texts.title
  }, [language, texts])
  const [run, setRun] = useState(0)
  // The first leader is elected quickly; the story slows time down.
  const [speed, setSpeed] = useState<number>(speeds[4])
  const { scene, state, reports, trouble } = useScene(run, speed)
  const other = texts.otherCode as Language
  return (
    <div class="play">
      <header class="play-head">
        <Brand />
        <button
          class="button quiet small"
          type="button"
          lang={other}
          onClick={() => {
            chooseLanguage(other)
            setLanguage(other)
          }}
        >
          {texts.other}
        </button>
      </header>
      <main>
        <div class="play-title">
          <h1>{texts.title.replace('Tranca: ', '').replace(/^./, (letter) => letter.toUpperCase())}</h1>
          <p class="quiet">{texts.lead}</p>
        </div>
        {state.violation !== undefined && (
          <Notice tone="bad" title={texts.broken}>
            <p class="code">{state.violation}</p>
          </Notice>
        )}
        {trouble !== '' && (
          <Notice tone="bad" title={texts.failed}>
            <p class="code">{trouble}</p>
          </Notice>
        )}
        <div class="play-body">
          <Story
            key={run}
            scene={scene}
            state={state}
            texts={texts}
            format={format}
            onSpeed={setSpeed}
            onAgain={() => {
              setSpeed(speeds[4])
              setRun(run + 1)
            }}
          />
          <Panel
            title={texts.board}
            aside={
              <fieldset class="segments" aria-label={texts.speed}>
                {speeds.map((one) => (
                  <button key={one} type="button" aria-pressed={one === speed} onClick={() => setSpeed(one)}>
                    {texts.speeds[one]}
                  </button>
                ))}
              </fieldset>
            }
          >
            <Board
              state={state}
              texts={texts}
              format={format}
              actions={{
                turn: ({ id, isOn }) => (isOn ? scene.kill(id) : scene.start(id)),
                hardlock: ({ id, hasHardlock }) => (hasHardlock ? scene.pull(id) : scene.plug(id)),
                wire: (a, b, isCut) => (isCut ? scene.join(a, b) : scene.cut(a, b)),
              }}
            />
            <Legend texts={texts} />
          </Panel>
          <Panel
            title={texts.happened}
            aside={
              <button
                class="button small"
                type="button"
                disabled={isWhole(state)}
                onClick={() => scene.heal()}
              >
                {texts.repair}
              </button>
            }
          >
            <section class="events" tabIndex={0} aria-label={texts.list}>
              <ol>
                {reports.length === 0 && <li class="quiet">{texts.nothing}</li>}
                {reports.map((report) => (
                  <li key={`${report.atMs} ${report.kind} ${report.member} ${report.other}`}>
                    <span class="quiet num">{texts.seconds(format.number(report.atMs / 1_000))}</span>
                    <span class={report.kind === 'leads' ? 'strong' : ''}>
                      {texts.events[report.kind](report)}
                    </span>
                  </li>
                ))}
              </ol>
            </section>
          </Panel>
        </div>
        <p class="play-foot quiet">{texts.checked(format.number(state.checked))}</p>
      </main>
    </div>
  )
}

/** A scene that goes on with each frame of the browser. A new run has a new scene. */
function useScene(run: number, speed: number) {
  const [reports, setReports] = useState<readonly Report[]>([])
  const [trouble, setTrouble] = useState('')
  const scene = useMemo(() => {
    setReports([])
    setTrouble('')
    return new Scene(run + 1, (report) => setReports((before) => [report, ...before].slice(0, reportsMax)))
  }, [run])
  const [seen, setSeen] = useState<{ readonly of: Scene; readonly state: SceneState }>()
  const pace = useRef(speed)
  pace.current = speed
  useEffect(() => {
    let isOver = false
    let beforeMs = performance.now()
    const frame = (nowMs: number) => {
      if (isOver) return
      const passedMs = Math.min(frameMsMax, Math.max(0, nowMs - beforeMs))
      beforeMs = nowMs
      const step = pace.current === 0 ? Promise.resolve() : scene.runTo(scene.nowMs + passedMs * pace.current)
      step.then(
        () => {
          if (isOver) return
          setSeen({ of: scene, state: scene.state })
          requestAnimationFrame(frame)
        },
        (error: unknown) => setTrouble((error as Error).message),
      )
    }
    requestAnimationFrame(frame)
    return () => {
      isOver = true
    }
  }, [scene])
  // What was seen of the run before says nothing about this one.
  const state = seen?.of === scene ? seen.state : scene.state
  return { scene, state, reports, trouble }
}

showTheme(chosenTheme())
render(<App />, document.getElementById('app')!)
