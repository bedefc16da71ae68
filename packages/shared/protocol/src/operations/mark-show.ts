import { operation } from '../operation.ts'
import { mark } from './shapes.ts'

/**
 * Lets a client present the last mark (the signed record of the cluster's progress) that it received. From the mark,
 * the cluster detects whether it has lost data since then.
 */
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
