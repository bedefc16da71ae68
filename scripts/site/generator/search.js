// The settings of the site's search, which runs in the browser. VitePress sends the functions to the browser as source
// text, so a function that runs there must not refer to anything outside itself.

/**
 * Returns the form under which a word is indexed and searched: in lower case, without accents, and without a common
 * ending. So "licencas" finds "licença", and "restoring" finds "restore". Returns null for a stop word, such as "how".
 */
function processTerm(word) {
  const english =
    'a an and are as at be by can do does for from how i if in is it must my of on or our should that the this to using we what when where which why with'
  const portuguese =
    'ao com como da das de devo dos e em esta eu faco meu minha na nas nos o onde os ou para por posso qual quais quando que se um uma'
  const plain = word.toLowerCase().normalize('NFD').replace(/\p{M}/gu, '')
  if (`${english} ${portuguese}`.split(' ').includes(plain)) return null
  const singular = plain.replace(/(?<=.{2}[^s])s$/, '')
  return singular.replace(/(?<=.{4})(acao|acoe|ation|ando|endo|[ai]d[ao]|ing|ed|[ai]r|ou|ao|oe|[aeo])$/, '')
}

/**
 * Returns the options of VitePress's local search.
 *
 * @param {string} base
 * @param {Record<string, { weight: number, purpose: string }>} pages the pages, by their paths in the site
 */
export function searchOptions(base, pages) {
  const pageOf = (id) =>
    pages[
      id
        .split('#')[0]
        .replace(/\/$/, '/index.html')
        .slice(base.length)
        .replace(/\.html$/, '.md')
    ]
  return {
    detailedView: true,
    _render: (text, env, markdown) => (pages[env.relativePath].weight > 0 ? markdown.render(text, env) : ''),
    miniSearch: {
      options: {
        storeFields: ['title', 'titles', 'weight'],
        tokenize: (text) => text.replace(/&#?\w+;/g, ' ').split(/[^\p{L}\p{N}]+/u),
        processTerm,
        // `extractField` adds a page's description from the manual's table of contents to the searchable text of the
        // page's first section. It runs during the site's build, never in the browser, so it may use the outer function
        // `pageOf`.
        extractField: (section, field) => {
          if (field === 'weight') return pageOf(section.id).weight
          if (field === 'text' && section.titles.length === 0)
            return `${pageOf(section.id).purpose} ${section.text}`
          return section[field]
        },
      },
      searchOptions: {
        // Only the last word of a query is matched as a prefix, because the user may still be typing it.
        prefix: (term, at, terms) => term.length >= 3 && at === terms.length - 1,
        weights: { prefix: 0.25, fuzzy: 0.15 },
        fuzzy: (term) => (term.length >= 6 ? 1 : false),
        boostDocument: (_id, _term, stored) => stored.weight,
      },
    },
  }
}
