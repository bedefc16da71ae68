// Makes VitePress read Markdown as GitHub does.

/** The highlighter does not know these languages, so their code is shown as plain text. */
const plainLanguages = ['advpl', 'crontab', 'haproxy']

/** A line that has only the link to the page's translation. The site has a language switch instead. */
const LANGUAGE_LINE = /^\*?\[(English|In English|Português do Brasil|Em português)\]\([^)]+\)[.*]*$/m

export const markdown = {
  // GitHub gives braces after a paragraph no meaning.
  attrs: { disable: true },
  anchor: {
    slugify: (heading) =>
      heading
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
  },
  config({ core, renderer: { rules }, utils }) {
    core.ruler.after('normalize', 'language-line', (state) => {
      state.src = state.src.replace(LANGUAGE_LINE, '')
    })
    const { fence } = rules
    rules.fence = (tokens, at, ...rest) => {
      const block = tokens[at]
      if (block.info === 'mermaid')
        return `<pre class="diagram" v-pre>${utils.escapeHtml(block.content)}</pre>`
      if (plainLanguages.includes(block.info)) block.info = 'text'
      return fence(tokens, at, ...rest)
    }
    // Vue drops a line break between two elements, such as code and a link, and would join their words.
    rules.softbreak = () => ' '
    // Vue would take two braces for an expression.
    for (const name of ['text', 'code_inline']) {
      const render = rules[name]
      rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;')
    }
  },
}
