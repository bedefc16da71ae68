import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import t from 'tap'
import { Exchange } from '../src/index.ts'

const exchangeWith = (headers: IncomingHttpHeaders) =>
  new Exchange({ headers } as IncomingMessage, {} as ServerResponse, String)

t.test('the weights of Accept-Language choose the language, and then the order', async (t) => {
  const headers = {
    'pt-BR': ['en;q=0.5, pt-BR', 'pt-BR, en', 'PT-pt', 'es, pt;q=0.8, en;q=0.7', 'en;q=0, pt;q=0.1'],
    en: ['pt;q=0.1, en', 'en-US, pt', 'pt;q=0', 'fr', 'ptx', '*', '', ';;,=', undefined],
  }
  for (const [language, all] of Object.entries(headers))
    for (const header of all)
      t.equal(exchangeWith({ 'accept-language': header }).language, language, `${header}`)
})

t.test('a cookie is found by its whole name, also among malformed ones', async (t) => {
  const exchange = exchangeWith({ cookie: 'flag; my-tranca=1; bad=%E0%; tranca=a-b_c;tranca=later' })
  t.equal(exchange.cookie('tranca'), 'a-b_c')
  t.equal(exchange.cookie('constructor'), undefined)
  t.equal(exchangeWith({}).cookie('tranca'), undefined)
})
