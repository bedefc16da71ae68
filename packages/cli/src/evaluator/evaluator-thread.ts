import { Worker } from 'node:worker_threads'
import type { Config } from '@tranca/node'
import type { EvaluationRequest, Evaluator, FindingRound } from '@tranca/node/internal/evaluator'

/** Limits the evaluation thread's young heap generation, which would otherwise grow as large as the member's. */
const resourceLimits = { maxYoungGenerationSizeMb: 4 }

/** Evaluates a member's findings in a thread, so that neither the rules nor their failure can stall the member. */
export class EvaluatorThread implements Evaluator {
  readonly #config: Config
  #worker: Worker | undefined

  constructor(config: Config) {
    this.#config = config
  }

  run(request: EvaluationRequest): Promise<FindingRound> {
    const worker = this.#worker ?? this.#start()
    return new Promise((resolve, reject) => {
      const exited = (): void => reject(new Error('the thread of the evaluation has ended'))
      worker.once('error', reject).once('exit', exited)
      worker.once('message', (round: FindingRound) => {
        worker.off('error', reject).off('exit', exited)
        resolve(round)
      })
      worker.postMessage(request)
    })
  }

  release(): void {
    void this.#worker?.terminate()
    this.#worker = undefined
  }

  #start(): Worker {
    const worker = new Worker(new URL('./evaluator-worker.js', import.meta.url), {
      workerData: this.#config,
      resourceLimits,
    })
    worker.on('error', () => this.#worker === worker && this.release())
    this.#worker = worker
    return worker
  }
}
