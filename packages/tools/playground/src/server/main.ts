import { runTool, wholeNumber } from '@tranca/tool'
import { servePages } from './serve.ts'

const usualPort = 8090

await runTool({
  name: 'playground',
  usage: `npm run playground -- [PORT]
  PORT  default: ${usualPort}, or another one if somebody has it`,
  options: {},
  takesNames: true,
  run(_, [given]) {
    const port = wholeNumber('PORT', given, 0, 65_535) ?? usualPort
    // Somebody else may have the usual port; a port that was asked for must be free.
    const isTaken = (error: NodeJS.ErrnoException) => error.code === 'EADDRINUSE' && given === undefined
    return servePages(port)
      .catch((error: NodeJS.ErrnoException) => (isTaken(error) ? servePages(0) : Promise.reject(error)))
      .then(
        ({ url }) => {
          console.log(`A cluster to break: ${url}\nCtrl-C ends it.`)
          return 0
        },
        (error: Error) => {
          console.error(`cannot listen on port ${port}: ${error.message}`)
          return 6
        },
      )
  },
})
