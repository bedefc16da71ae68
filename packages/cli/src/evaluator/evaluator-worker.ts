import { parentPort, workerData } from 'node:worker_threads'
import type { EvaluationRequest } from '@tranca/node/internal/evaluator'
import { evaluatorFor } from './as-member.ts'

// This module runs in the thread of `EvaluatorThread`. A failure ends the thread as an unhandled rejection.

const evaluate = evaluatorFor(workerData)
parentPort!.on('message', (request: EvaluationRequest) => {
  void evaluate(request).then((round) => parentPort!.postMessage(round))
})
