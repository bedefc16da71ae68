import { fileURLToPath } from 'node:url'
import type { Site } from '@tranca/gateway'

/** The monitor, for the gateway that serves it: its pages, and the data that they show. */
export { hashPassword, passwordLimits } from '@tranca/web/server'
export { people } from './people.ts'
export { monitorOptions } from './routes.ts'

const built = (folder: string) => fileURLToPath(new URL(`../../${folder}`, import.meta.url))

/** The static files, as `npm run build` makes them. */
export const monitorSites: readonly Site[] = [
  { path: '/monitor/', directory: built('pages') },
  { path: '/t/', directory: built('ticket') },
]
