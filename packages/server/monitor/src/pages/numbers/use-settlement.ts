import { Problem } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import {
  type Applied,
  type Asked,
  type Lines,
  type ListOptions,
  type PlanView,
  type SettlementStart,
  uploadLimits,
  type Wanted,
} from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import { base64Of } from './files.ts'

/** The time after which the server ends a settlement. */
const WORK_MS = 15 * 60_000

interface Answer {
  /** The wording of the question at the time when the user gave this answer. */
  readonly text: string
  /** The document numbers that the page listed with the question when the user gave this answer. */
  readonly about?: Lines
  readonly value: string
  /**
   * For a question that the user answers with several values, such as the last number of each counter: those values, by
   * key. They are sent to the server instead of `value`.
   */
  readonly answers?: Readonly<Record<string, string>>
}

/** The user's answers to the questions of a settlement plan, by the id of the question. */
export type Answered = Readonly<Record<string, Answer>>

/** The files and options that the person has chosen for a settlement plan. */
export interface Input {
  readonly namespace: string
  readonly options: ListOptions
  readonly files: readonly File[]
}

/** The user's answers since the files were chosen. They are reused when the plan is made again. */
interface Said {
  /** The options that the user picked for each question about the uploaded files, keyed by the question as JSON. */
  readonly picks: Map<string, readonly number[]>
  answered: Answered
}

interface State {
  /** The files and options of a plan that the server has lost, so that the person can repeat it. */
  readonly interrupted?: Input | undefined
  readonly start?: SettlementStart | undefined
  readonly asked?: Asked
  readonly plan?: PlanView
  readonly answered?: Answered
  readonly applied?: Applied
}

export interface Settling extends State {
  /** A text that says which step is running, or empty if none is. */
  readonly busy: string
  readonly trouble: string
  /** A message that tells the user that their last action succeeded, or an empty string if there is none. */
  readonly confirmation: string
  /** The namespace that the person has chosen for the next list. */
  readonly chosen: string | undefined
  choose(namespace: string): void
  begin(namespace: string, options?: ListOptions, files?: readonly File[], answered?: Answered): void
  /** Makes a new plan with the same files, options and answers. */
  repeat(): void
  /**
   * Compares the uploaded documents with the cluster's numbers again, after the user has declared some
   * numbers a gap. `confirmation` is the message that tells the user that the change succeeded.
   */
  compareAfter(confirmation: string): void
  pick(picked: readonly number[]): void
  answer(answered: Answered): void
  apply(reason: string): void
  close(): void
}

/**
 * Returns true if, after this error, the member has lost the plan or may have applied a part of it. An error about
 * typed input leaves the plan intact.
 */
function endsPlan(error: Error): boolean {
  if (!(error instanceof Problem)) return true
  const { status, kind } = error
  return status === 401 || status === 410 || status >= 500 || kind === 'aborted' || kind === 'outOfMemory'
}

/**
 * Returns the user's earlier answers that still apply to the questions of a new plan. An answer applies only if its
 * question has the same text and shows the same document numbers as before. The question `range` ("do the files cover
 * only this range?") needs only the same text, so its answer stays valid after more numbers were issued.
 */
function stillValid(earlier: Answered, { questions }: PlanView): Answered {
  const same = questions.filter(({ id, text, about }) => {
    const answer = earlier[id]
    return answer?.text === text && (id === 'range' || JSON.stringify(answer.about) === JSON.stringify(about))
  })
  return Object.fromEntries(same.map(({ id }) => [id, earlier[id]!]))
}

/**
 * Returns true if applying `plan` would change no document number, and would only store the result of comparing the
 * ERP's documents with the numbers that the cluster has issued.
 */
function onlyRecords({ steps: { shown, total }, questions }: PlanView): boolean {
  const records = shown.filter(({ code }) => code === 'record')
  return total > 0 && records.length === total && questions.every(({ isOptional }) => isOptional)
}

/** The steps of one settlement: upload, plan, answers, apply. */
export function useSettlement(): Settling {
  const { server, texts, format } = useMonitor()
  const words = texts.numbers.settle
  const [state, setState] = useState<State>({})
  const [busy, setBusy] = useState('')
  const [trouble, setTrouble] = useState('')
  const [confirmation, setConfirmation] = useState('')
  const [chosen, choose] = useState<string>()
  const id = useRef('')
  const input = useRef<Input>(undefined)
  const said = useRef<Said>({ picks: new Map(), answered: {} })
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
  /**
   * Uploads the document files that the user has chosen. Returns the server's first reply: a plan (the proposed
   * corrections to the numbering), or a question about the files.
   */
  const open = async (answered: Answered): Promise<State> => {
    const { namespace, options, files } = input.current!
    setState({})
    // `ageMs` says how long ago the documents were exported from the ERP. XML files are left out, because each is one
    // invoice, whose file date is not the date of the export.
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
  }
  /**
   * Uploads the same document files again and requests a new plan (the proposed corrections to the numbering).
   * Questions that the user has answered before get the same answers automatically.
   */
  const reopen = async (): Promise<State> => {
    const { picks, answered: earlier } = said.current
    const { start, ...first } = await open({})
    for (let next: State = first; ;) {
      const picked = picks.get(JSON.stringify(next.asked))
      const valid = next.plan ? stillValid(earlier, next.plan) : {}
      if (picked !== undefined) next = await planWith({}, picked).catch(abandon)
      else if (Object.keys(valid).some((key) => !next.answered?.[key]))
        next = await planWith({ ...next.answered, ...valid })
      else return { start, ...next }
    }
  }
  const applyPlan = async (plan: PlanView | undefined, reason: string): Promise<State> => {
    isApplying.current = true
    const applied = await post<Applied>('apply', { version: plan?.version, reason }).finally(() => {
      isApplying.current = false
    })
    id.current = ''
    return { applied }
  }
  /** Discards the settlement after an error, because the server cannot go on reading files that it has refused. */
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
    confirmation,
    chosen,
    choose,
    begin: (namespace, options = {}, files = [], answered = {}) =>
      run(words.planning, () => {
        input.current = { namespace, options, files }
        said.current = { picks: new Map(), answered }
        setConfirmation('')
        return open(answered)
      }),
    repeat: () => run(words.planning, reopen),
    compareAfter: (done) => {
      setConfirmation(done)
      run(words.planning, async () => {
        const next = await reopen()
        // If the user has already applied a plan (proposed corrections to the numbering), the cluster has stored how
        // the uploaded documents differed from its numbers. These differences raise an alarm until a newer comparison
        // is stored. So apply the new plan without asking, if all it does is store its comparison.
        return state.applied && next.plan && onlyRecords(next.plan) ? applyPlan(next.plan, '') : next
      })
    },
    pick: (picked) =>
      run(words.planning, async () => {
        said.current.picks.set(JSON.stringify(state.asked), picked)
        return { start: state.start, ...(await planWith({}, picked).catch(abandon)) }
      }),
    answer: (answered) =>
      run(words.planning, async () => {
        said.current.answered = answered
        return { ...state, ...(await planWith(answered)) }
      }),
    apply: (reason) => run(words.applying, () => applyPlan(state.plan, reason)),
    close: () => {
      discard()
      setState({})
      setTrouble('')
      setConfirmation('')
    },
  }
  return settling
}
