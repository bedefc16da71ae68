import { ReconcileError } from '@tranca/client'
import {
  type Answers,
  applySettlement,
  gatherWhenCounted,
  planSettlement,
  type Requester,
  readDocuments,
  type SortedDocuments,
} from '@tranca/client/internal'
import { reconcileProblem } from '@tranca/messages'
import { DocumentList } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-text'
import { SentenceError } from '@tranca/tool/sentences'
import type { Language } from '@tranca/web'
import type { Applied, PlanView, SettlementStart } from '../../api/settlement.ts'
import { viewOf } from './plan-view.ts'
import { PageProblem, say } from './problems.ts'

/** One run of the procedure of `tranca sequence reconcile --settle`, with uploaded files. */
export class Settlement {
  readonly #cluster: Requester
  readonly #start: SettlementStart
  readonly #files: {
    readonly name: string
    readonly size: number
    got: number
    readonly chunks: Uint8Array[]
  }[]
  #documents: Promise<SortedDocuments | undefined> | undefined
  #shown: Parameters<typeof applySettlement>[1] | undefined
  #version = 0
  #list: DocumentList | undefined

  constructor(cluster: Requester, start: SettlementStart) {
    this.#cluster = cluster
    this.#start = start
    this.#files = start.files.map((file) => ({ ...file, got: 0, chunks: [] }))
  }

  /** Takes the next bytes of a file. */
  upload({ file: at, offset, bytes }: { file: number; offset: number; bytes: Uint8Array }): void {
    const file = this.#files[at]
    if (file === undefined) throw new PageProblem(410, say('planGone'))
    const { name, size, got } = file
    if (offset !== got || got + bytes.length > size)
      throw new PageProblem(400, say('wrongSize', { file: name, got: got + bytes.length, size }))
    file.chunks.push(bytes)
    file.got += bytes.length
  }

  /** The facts stay the same, so an answer covers only the numbers that its question has shown. */
  async plan({ answers, language }: { answers: Answers; language: Language }): Promise<PlanView> {
    this.#documents ??= this.#read()
    const documents = await this.#documents
    const facts =
      this.#shown?.facts ??
      (await gatherWhenCounted(
        this.#cluster,
        documents ? { documents } : { selection: this.#start.options },
      ).catch((error: unknown) => {
        throw listProblem(error, '')
      }))
    const plan = planSettlement(facts, answers)
    this.#shown = { facts, answers, plan }
    return {
      ...viewOf(plan, language),
      version: ++this.#version,
      rows: documents?.rows,
      unusedColumns: [...(this.#list?.unused ?? [])],
      fileNotes: (this.#list?.notes ?? []).map((note) => note.in(language, String)),
    }
  }

  async apply({
    version,
    owner,
    reason,
    language,
  }: {
    version: number
    owner: string
    reason: string
    language: Language
  }): Promise<Applied> {
    if (this.#shown === undefined || version !== this.#version) throw new PageProblem(410, say('planGone'))
    const { done, skipped, after } = await applySettlement(this.#cluster, this.#shown, {
      owner,
      ...(reason && { reason }),
    })
    return {
      done: done.length,
      skipped: skipped.length,
      hasNewGaps: done.some(({ code }) => code.startsWith('gap')),
      after: { ...viewOf(after, language), version, rows: undefined, unusedColumns: [] },
    }
  }

  async #read(): Promise<SortedDocuments | undefined> {
    if (this.#files.length === 0) return undefined
    for (const { name, got, size } of this.#files) {
      if (got !== size) throw new PageProblem(400, say('wrongSize', { file: name, got, size }))
    }
    const inputs = this.#files.map(({ name, chunks }) => ({
      label: name,
      chunks: drain(chunks),
      isPipe: false,
    }))
    const list = new DocumentList(inputs, { ...this.#start.options, hasSequences: true })
    this.#list = list
    // The process began with the settlement.
    const ageMs = this.#start.ageMs + process.uptime() * 1_000
    try {
      return await readDocuments(this.#cluster, list, { ...this.#start.options, ageMs })
    } catch (error) {
      throw listProblem(error, list.label)
    }
  }
}

/** Frees each chunk once it is read. */
async function* drain(chunks: Uint8Array[]): AsyncGenerator<Uint8Array> {
  while (chunks.length > 0) yield chunks.shift()!
}

function listProblem(error: unknown, file: string): unknown {
  const code = 'badList'
  if (error instanceof FileError)
    return new PageProblem(422, { code, in: (language) => error.text(language) })
  const sentence =
    error instanceof ReconcileError
      ? reconcileProblem(error)
      : error instanceof SentenceError
        ? error.sentence
        : undefined
  if (sentence === undefined) return error
  return new PageProblem(422, {
    code,
    in: sentence.map((text) => (file === '' ? text : `${file}: ${text}`)).in,
  })
}
