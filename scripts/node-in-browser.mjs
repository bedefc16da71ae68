// Lets esbuild bundle code for Node.js for a browser. Each module of Node.js becomes what packages/tools/playground/src/browser has of
// it; whatever else is used of it throws, with its name, when it is called.
import { createRequire, isBuiltin } from 'node:module'
import { join } from 'node:path'

const lacking = `
const lacking = (name) => new Proxy({}, {
  get: (_, key) => typeof key === 'symbol' || key === '__esModule' ? undefined
    : function () { throw new Error('a browser has no ' + key + ' of ' + name) },
})
`

/** @param playground the directory of packages/tools/playground */
export function nodeInBrowser(playground) {
  const own = (file) => join(playground, 'dist', 'src', 'browser', file)
  const { resolve } = createRequire(join(playground, 'package.json'))
  const small = own('small.js')
  const parts = {
    assert: [small],
    async_hooks: [small],
    buffer: [resolve('buffer/'), small],
    crypto: [own('crypto.js')],
    events: [resolve('events/'), small],
    fs: [own('files.js')],
    net: [small],
    os: [small],
    path: [resolve('path-browserify')],
    'timers/promises': [small],
    url: [small],
    util: [small],
    worker_threads: [small],
    zlib: [small],
  }
  return {
    name: 'node-in-browser',
    setup(build) {
      build.onResolve({ filter: /^(node:|[a-z0-9_-]+(\/promises)?$)/ }, ({ path }) =>
        path === 'node-hid' || isBuiltin(path)
          ? { path: path.replace(/^node:/, ''), namespace: 'node' }
          : undefined,
      )
      build.onLoad({ filter: /.*/, namespace: 'node' }, ({ path }) => ({
        resolveDir: playground,
        contents: `${lacking}
          const has = [${(parts[path] ?? []).map((file) => `require(${JSON.stringify(file)})`)}]
          module.exports = typeof has[0] === 'function' ? Object.assign(...has) : Object.setPrototypeOf(Object.assign({}, ...has), lacking('node:${path}'))`,
      }))
    },
  }
}
