import { operation } from '../operation.ts'
import { optional } from '../schema/schema.ts'
import { after, cursor, limit, many, namespace } from './shapes.ts'

/** Lists the namespaces that contain a session, a sequence or a semaphore. */
export const namespaceList = operation({
  code: 222,
  name: 'namespace.list',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'Namespaces in which a session, a sequence or a semaphore exists, in the order of their names.',
  fields: { after, limit },
  result: { namespaces: many(namespace), next: optional(cursor) },
  example: {},
  exampleResult: { namespaces: ['homologacao', 'producao'] },
})
