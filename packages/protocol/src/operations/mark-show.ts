import { operation } from '../operation.ts'
import { mark } from './shapes.ts'

/** A client shows how far the cluster had come when it answered last. */
export const markShow = operation({
  code: 21,
  name: 'mark.show',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'Shows the last `mark` that this process got from the cluster. Send it to each new leader that has the feature `marks`, before any other request, and do not wait for the answer. If the mark proves that the cluster has lost data, the cluster ends all sessions and holds all sequences before it executes the next command. It only reports the mark of a copy that ran while it served. It ignores a mark that it did not sign.',
  fields: { mark },
  result: {},
  example: { mark: Uint8Array.from({ length: 16 }, (_, i) => i) },
  exampleResult: {},
})
