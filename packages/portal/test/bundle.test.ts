import { checkPolyfills } from '@tranca/web/testing/older-browser'
import t from 'tap'

t.test('the page brings the built-ins that Safari 16.4 lacks', async (t) => {
  checkPolyfills(t, new URL('../pages/main.js', import.meta.url))
})
