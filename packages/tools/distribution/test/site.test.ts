// Tests the parts of `npm run site` that work without VitePress: which pages the site has, and which links fail its
// build.
import { fileURLToPath } from 'node:url'
import t from 'tap'

const checkout = new URL('../../../../../', import.meta.url)
const load = (script: string) => import(new URL(`scripts/site/${script}.mjs`, checkout).href)
const { collectSite } = await load('pages')
const { brokenLinks } = await load('links')

const index = (group: string, ...links: string[]) =>
  `## ${group}\n\n${links.map((link) => `| a task | [A title](${link}) |\n`).join('')}`

function repository(locks: string, portuguese = index('Guias', 'travas.md', '../speed.md')) {
  return {
    '.ci': { run: '' },
    docs: {
      'README.md': index('Guides', 'locks.md', 'speed.md'),
      'locks.md': locks,
      'speed.md': '',
      'pt-BR': { 'README.md': portuguese, 'travas.md': '[a](../speed.md#b)' },
    },
  }
}

t.test('the sidebars of the manual have five groups, and each page leads to its twin and back', async (t) => {
  const { sidebars, pages, broken } = collectSite(fileURLToPath(checkout))
  t.strictSame(broken, [])
  t.strictSame(
    sidebars.en.map(({ text }: { text: string }) => text),
    ['Start', 'Guides', 'Concepts', 'Reference', 'Contributing'],
  )
  t.equal(pages.get('index.md').twin, 'pt-BR/index.md')
  t.equal(pages.get('recovery.md').twin, 'pt-BR/recuperacao.md')
  t.equal(pages.get('packages/client-java/README.md').twin, 'pt-BR/packages/client-java/README.md')
  for (const [place, { twin, text }] of pages) {
    if (place.startsWith('pt-BR/')) t.equal(pages.get(twin).twin, place)
    // The site pairs a page with its translation by their positions in the English and Portuguese indexes. The page's
    // own link to its translation must name the same page.
    const named = /\[(?:Em português|Português do Brasil)\]\(\/([^)#]+)\)/.exec(text)?.[1]
    if (named !== undefined && !place.startsWith('pt-BR/')) t.equal(twin, named, place)
  }
})

t.test('links lead to places in the site, and code stays as it is', async (t) => {
  const code = '`[a](b.md)`\n\n```md\n[a](b.md) <!-- c -->\n```\n'
  const { pages, copies, broken } = collectSite(t.testdir(repository(`${code}[run](../.ci/run)<!-- c -->`)))
  t.strictSame(broken, [])
  t.equal(pages.get('locks.md').text, `${code}[run](/source/dot-ci/run.txt)`)
  t.strictSame([...copies], [['source/dot-ci/run.txt', '.ci/run']])
  t.equal(pages.get('pt-BR/travas.md').text, '[a](/pt-BR/speed.md#b)', 'a page without a translation')
})

t.test('a link to a missing file is reported with its page', async (t) => {
  const { broken } = collectSite(t.testdir(repository('[a](gone.md)')))
  t.strictSame(broken, ['docs/locks.md: gone.md: no such file'])
})

t.test('indexes with different rows are refused', async (t) => {
  const home = t.testdir(repository('', index('Guias', 'travas.md')))
  t.throws(() => collectSite(home), /expected the same pages in the same order/)
})

t.test('a built page may need no missing file, no missing heading and no network', async (t) => {
  const good = '<a href="/m/b.html#n%C3%BAmeros"><a href="/m/"><a href="https://example.com/">'
  const bad =
    '<a href="/m/b.html#gone"><a href="#gone"><img src="/m/c.png"><script src="https://example.com/a.js">'
  const folder = t.testdir({ 'index.html': good + bad, 'b.html': '<h2 id="números">' })
  t.strictSame(
    brokenLinks(folder, '/m/').map(({ problem }: { problem: string }) => problem),
    [
      '/m/b.html#gone: no such heading',
      '#gone: no such heading',
      '/m/c.png: no such file',
      'https://example.com/a.js: needs a network',
    ],
  )
})
