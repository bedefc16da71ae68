import type { Requester } from '@tranca/client/internal'
import {
  type Answers,
  applySettlement,
  gatherWhenCounted,
  planSettlement,
  type SortedDocuments,
} from '@tranca/settlement'
import type { DocumentList } from '@tranca/tool/internal'
import type { Language } from '@tranca/web'
import {
  type Applied,
  type PlanView,
  type SettlementStart,
  uploadLimits,
  type Wanted,
} from '../../api/settlement.ts'
import { ListReader } from './list-reader.ts'
import { listProblem, warningText } from './list-texts.ts'
import { viewOf } from './plan-view.ts'
import { PageProblem, say } from './problems.ts'
import { Upload } from './upload.ts'

/** The input of one call of `plan`, including the bytes or choices that the previous call asked for. */
interface PlanInput {
  readonly answers: Answers
  readonly language: Language
  readonly chunk: { readonly offset: number; readonly bytes: Uint8Array } | undefined
  readonly picked: readonly number[] | undefined
}

/** One run of the procedure of `tranca sequence reconcile --settle`, with uploaded files. */
export class Settlement {
  readonly #cluster: Requester
  readonly #start: SettlementStart
  readonly #upload: Upload
  /** Ends the running call of `plan`, with a request for more input. */
  #pause: ((wanted: Wanted) => void) | undefined
  /** Passes the input of the next call of `plan` to the waiting file reader. */
  #resume: ((input: PlanInput) => void) | undefined
  #documents: Promise<SortedDocuments | undefined> | undefined
  #shown: Parameters<typeof applySettlement>[1] | undefined
  #version = 0
  #list: DocumentList | undefined

  constructor(cluster: Requester, start: SettlementStart) {
    this.#cluster = cluster
    this.#start = start
    this.#upload = new Upload(start, (offset) => {
      const size = Math.min(uploadLimits.chunkSize, this.#upload.size - offset)
      return this.#waitFor({ offset }, ({ chunk }) =>
        chunk?.offset === offset && chunk.bytes.length === size ? chunk.bytes : undefined,
      )
    })
  }

  upload(chunk: Parameters<Upload['add']>[0]): void {
    this.#upload.add(chunk)
  }

  /**
   * Returns the plan, or asks for more input. All calls use the same facts, so an answer covers only the numbers that
   * its question has shown.
   */
  async plan(input: PlanInput): Promise<PlanView | Wanted> {
    const { answers, language } = input
    const wanted = await new Promise<Wanted | undefined>((resolve, reject) => {
      this.#pause = resolve
      this.#resume?.(input)
      this.#documents ??= this.#read(input)
      // `bind` is used because a closure would keep each uploaded chunk in memory until the end.
      this.#documents.then(resolve.bind(undefined, undefined), reject)
    })
    if (wanted !== undefined) return wanted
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
    const { tables = [], notes = [], warnings = [] } = this.#list ?? {}
    const summaries = tables.filter(({ isPlain }) => !isPlain).map(({ summary }) => summary)
    return {
      ...viewOf(plan, language),
      version: ++this.#version,
      rows: documents && documents.rows - (documents.emptyRows ?? 0),
      fileNotes: [...summaries, ...notes].map((note) => note.in(language, String)),
      warnings: warnings.map((warning) => warningText(warning, language)),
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
      after: { ...viewOf(after, language), version, rows: undefined },
    }
  }

  /** Answers each call of `plan` with `wanted`, until a call brings the input that `take` accepts. */
  async #waitFor<T>(wanted: Wanted, take: (input: PlanInput) => T | undefined): Promise<T> {
    for (;;) {
      this.#pause?.(wanted)
      const given = take(
        await new Promise((resolve) => {
          this.#resume = resolve
        }),
      )
      if (given !== undefined) return given
    }
  }

  async #read({ answers, language }: PlanInput): Promise<SortedDocuments | undefined> {
    if (this.#start.files.length === 0) return undefined
    const ask = (asked: Wanted) => this.#waitFor(asked, ({ picked }) => picked)
    const reader = new ListReader(this.#cluster, this.#start, { answers, language, ask })
    const { documents, list } = await reader.read(this.#upload)
    this.#list = list
    return documents
  }
}
