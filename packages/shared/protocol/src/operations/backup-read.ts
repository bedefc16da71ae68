import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { boolean, bytes, count, text } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'

/** Returns the next piece of a backup file of the node that receives the request. */
export const backupRead = operation({
  code: 116,
  name: 'backup.read',
  kind: 'local',
  role: 'admin',
  scope: 'cluster',
  doc: 'The next piece of a backup of this node. All pieces in their order are the backup file.',
  fields: {
    backup: byDefault(documented(text({ max: 64, plain: true }), 'Empty: a new backup begins.'), ''),
    piece: byDefault(
      documented(count, 'Number of the piece, from 0. The client may ask for the last piece again.'),
      0,
    ),
  },
  result: {
    backup: documented(text({ max: 64, plain: true }), 'Id of the backup for the next requests.'),
    bytes: bytes({ min: 0, max: limits.backupPieceSizeMax }),
    isLast: boolean,
  },
  example: { backup: '3f9a10c2b47e55d1', piece: 1 },
  exampleResult: { backup: '3f9a10c2b47e55d1', bytes: new Uint8Array([84, 82, 65, 78]), isLast: false },
})
