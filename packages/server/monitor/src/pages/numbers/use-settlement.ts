import { Problem } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import {
  type Applied,
  type Asked,
  type ListOptions,
  type PlanView,
  type SettlementStart,
  uploadLimits,
  type Wanted,
} from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import { base64Of } from './files.ts'

/** The server ends the work after this time. */
const WORK_MS = 15 * 60_000

/** What the person has said, with the question's words. `answers` are sent in the place of `value`. */
export type Answered = Readonly<
  Record<
    string,
    { readonly text: string; readonly value: string; readonly answers?: Readonly<Record<string, string>> }
  >
>

/** What the person has chosen for a plan. */
export interface Input {
  readonly namespace: string
  readonly options: ListOptions
  readonly files: readonly File[]
}

interface State {
  /** Of a plan that was lost on the way. */
  readonly interrupted?: Input | undefined
  readonly start?: SettlementStart | undefined
  readonly asked?: Asked
  readonly plan?: PlanView
  readonly answered?: Answered
  readonly applied?: Applied
}

export interface Settling extends State {
  /** What is being done now, in words; empty: nothing. */
  readonly busy: string
  readonly trouble: string
  /** The namespace that the person has chosen for the next list. */
  readonly chosen: string | undefined
  choose(namespace: string): void
  begin(namespace: string, options?: ListOptions, files?: readonly File[], answered?: Answered): void
  /** Makes a new plan with the same files and options. */
  repeat(): void
  pick(picked: readonly number[]): void
  answer(answered: Answered): void
  apply(reason: string): void
  close(): void
}

/** The member has lost the plan, or may have applied a part of it. A refusal of what was typed leaves it as it is. */
function endsPlan(error: Error): boolean {
  if (!(error instanceof Problem)) return true
  const { status, kind } = error
  return status === 401 || status === 410 || status >= 500 || kind === 'aborted' || kind === 'outOfMemory'
}

/** The steps of one settlement: upload, plan, answers, apply. */
export function useSettlement(): Settling {
  const { server, texts, format } = useMonitor()
  const words = texts.numbers.settle
  const [state, setState] = useState<State>({})
  const [busy, setBusy] = useState('')
  const [trouble, setTrouble] = useState('')
  const [chosen, choose] = useState<string>()
  const id = useRef('')
  const input = useRef<Input>(undefined)
  const isApplying = useRef(false)
  const post = <T>(step: string, body: object = {}) =>
    server.ask<T>(`/v1/monitor/numbers/${step}`, {
      method: 'POST',
      body: { id: id.current, ...body },
      signal: AbortSignal.timeout(WORK_MS),
    })
  const planWith = async (answered: Answered, picked?: readonly number[]): Promise<State> => {
    const all = Object.entries(answered).map(([key, { value, answers }]) => answers ?? { [key]: value })
    const ask = (more: object) =>
      post<PlanView | Wanted>('plan', { answers: Object.assign({}, ...all), ...more })
    const { chunkSize } = uploadLimits
    const bytes = new Blob([...(input.current?.files ?? [])])
    const sent = new Set<number>()
    let reply = await ask({ picked })
    while ('offset' in reply) {
      const { offset } = reply
      const size = sent.add(offset).size * chunkSize
      setBusy(size < bytes.size ? words.sending(format.percent(size, bytes.size)) : words.planning)
      reply = await ask({ offset, base64: await base64Of(bytes.slice(offset, offset + chunkSize)) })
    }
    return 'choice' in reply || 'columns' in reply ? { asked: reply } : { answered, plan: reply }
  }
  /** Files that were refused cannot be read on. */
  const abandon = (error: unknown): never => {
    discard()
    setState({})
    throw error
  }
  const run = (doing: string, work: () => Promise<State>) => {
    if (busy !== '') return
    setBusy(doing)
    setTrouble('')
    work()
      .then(setState, (error: Error) => {
        setTrouble(error instanceof Problem && error.status === 401 ? words.signedOut : error.message)
        if (!endsPlan(error)) return
        discard()
        setState({ interrupted: input.current })
      })
      .finally(() => setBusy(''))
  }
  const discard = () => {
    // If this fails, the server ends the settlement by itself.
    if (id.current !== '' && !isApplying.current) post('discard').catch(() => undefined)
    id.current = ''
  }
  useEffect(() => discard, [])
  const settling: Settling = {
    ...state,
    busy,
    trouble,
    chosen,
    choose,
    begin: (namespace, options = {}, files = [], answered = {}) =>
      run(words.planning, async () => {
        input.current = { namespace, options, files }
        setState({})
        // The time of an invoice's file does not say when the list was made.
        const lists = files.filter(({ name }) => !/\.xml$/i.test(name))
        const ageMs = Math.ceil(Math.max(0, ...lists.map(({ lastModified }) => Date.now() - lastModified)))
        const start = {
          namespace,
          options,
          ageMs,
          isInteractive: true,
          showsColumns: true,
          files: files.map(({ name, size }) => ({ name, size })),
        }
        id.current = (await post<{ id: string }>('start', start)).id
        return { start, ...(await planWith(answered).catch(abandon)) }
      }),
    repeat: () => {
      const { namespace, options, files } = input.current!
      settling.begin(namespace, options, files)
    },
    pick: (picked) =>
      run(words.planning, async () => ({
        start: state.start,
        ...(await planWith({}, picked).catch(abandon)),
      })),
    answer: (answered) => run(words.planning, async () => ({ ...state, ...(await planWith(answered)) })),
    apply: (reason) =>
      run(words.applying, async () => {
        isApplying.current = true
        const applied = await post<Applied>('apply', { version: state.plan?.version, reason }).finally(() => {
          isApplying.current = false
        })
        id.current = ''
        return { applied }
      }),
    close: () => {
      discard()
      setState({})
      setTrouble('')
    },
  }
  return settling
}
