import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { acceptedLanguage } from '@tranca/http'
import type { Letter } from './letters.ts'
import { type Language, texts } from './texts.ts'
import { password } from './visitor.ts'

/** What the page shows; it is read again for each visit. */
export interface Scene {
  readonly portal: string
  readonly done: (language: Language) => readonly string[]
  readonly people: readonly { readonly name: string; readonly email: string; readonly code: string }[]
  /** Options of `tranca` for each cluster. */
  readonly nodes: readonly [string, string]
  readonly letters: readonly Letter[]
}

/** The page to follow: what has happened, who can sign in, and what to try. */
export class Guide {
  readonly #server: Server

  constructor(scene: () => Scene) {
    this.#server = createServer((request, response) => {
      const chosen = new URL(request.url ?? '/', 'http://guide').searchParams.get('lang')
      const language = acceptedLanguage(chosen ?? request.headers['accept-language'])
      response.writeHead(200, {
        'content-type': 'text/html; charset=utf-8',
        'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'",
        'cache-control': 'no-store',
      })
      response.end(pageOf(scene(), language))
    })
  }

  async open(): Promise<string> {
    this.#server.listen(0, '127.0.0.1')
    await once(this.#server, 'listening')
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`
  }

  close(): void {
    this.#server.close()
    this.#server.closeAllConnections()
  }
}

const style = `body{font:15px/1.5 system-ui;max-width:60rem;margin:2rem auto;padding:0 1rem;color:#1c2426;background:#fff}
h1{font-size:1.5rem}h2{font-size:1.1rem;margin-top:2rem}table{border-collapse:collapse}td,th{text-align:left;padding:.3rem 1.5rem .3rem 0}
pre{white-space:pre-wrap;background:#f3f5f5;padding:1rem;overflow-wrap:anywhere}code{font-size:1.05em}
@media(prefers-color-scheme:dark){body{color:#e4eaea;background:#14191a}pre{background:#20282a}a{color:#7cc7cf}}`

function pageOf({ portal, done, people, nodes, letters }: Scene, language: Language): string {
  const words = texts[language]
  const other = language === 'en' ? 'pt-BR' : 'en'
  const list = (tag: string, lines: readonly string[]) =>
    `<${tag}>${lines.map((line) => `<li>${escaped(line)}</li>`).join('')}</${tag}>`
  const rows = people.map(({ name, email, code }) => {
    const cells = [name, email, password, code].map((cell) => `<td><code>${escaped(cell)}</code></td>`)
    return `<tr>${cells.join('')}</tr>`
  })
  const head = words.peopleHead.map((title) => `<th>${title}</th>`).join('')
  const posts = letters.toReversed().map(({ to, subject, text }) => {
    return `<details><summary>${escaped(to)}: ${escaped(subject)}</summary><pre>${escaped(text)}</pre></details>`
  })
  return `<!doctype html><html lang="${language}"><meta charset="utf-8"><meta http-equiv="refresh" content="20">
<meta name="viewport" content="width=device-width"><title>${words.title}</title><style>${style}</style>
<main><p><a href="?lang=${other}" lang="${other}">${other === 'en' ? 'English' : 'Português'}</a></p>
<h1>${words.title}</h1><p>${words.intro}</p>${list('ol', done(language))}
<h2>${words.people}: <a href="${portal}/portal/">${portal}/portal/</a></h2>
<table><thead><tr>${head}</tr></thead><tbody>${rows.join('')}</tbody></table><p>${words.codeHint}</p>
<h2>${words.tryTitle}</h2>${list('ul', words.tries({ nodes, portal }))}
<h2>${words.letters}</h2>${posts.join('')}</main></html>`
}

function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (letter) => `&#${letter.charCodeAt(0)};`)
}
