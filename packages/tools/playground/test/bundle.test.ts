import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { checkPolyfills } from '@tranca/web/testing/older-browser'
import t from 'tap'

t.test('all modules of the page load without Node.js, and then the page begins to draw', async (t) => {
  const script = readFileSync(new URL('../pages/main.js', import.meta.url), 'utf8')
  const drawing = new Error('the page has begun to draw')
  const browser = {
    AbortController,
    TextDecoder,
    TextEncoder,
    URL,
    clearTimeout,
    crypto,
    performance,
    queueMicrotask,
    setTimeout,
    matchMedia: () => ({ matches: false }),
    MessageChannel: class {
      port1 = {}
    },
    document: {
      documentElement: { dataset: {} },
      getElementById() {
        throw drawing
      },
    },
  }
  t.throws(() => runInNewContext(script, browser), drawing)
})

t.test('the page brings the built-ins that Safari 16.4 lacks', async (t) => {
  checkPolyfills(t, new URL('../pages/main.js', import.meta.url))
})
