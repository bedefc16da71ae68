import { checkPolyfills } from '@tranca/web/testing/older-browser'
import t from 'tap'

t.test('the pages bring the built-ins that Safari 16.4 lacks', async (t) => {
  checkPolyfills(t, new URL('../pages/main.js', import.meta.url))
  checkPolyfills(t, new URL('../pages/ticket.js', import.meta.url))
})
