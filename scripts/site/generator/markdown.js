// Makes VitePress read Markdown as GitHub does.

/** The highlighter does not know these languages, so their code is shown as plain text. */
const plainLanguages = ['advpl', 'crontab', 'haproxy']

/**
 * Matches a line that has only the link to the page's translation. The site removes it, and has a language switch
 * instead.
 */
const LANGUAGE_LINE = /^\*?\[(English|In English|Português do Brasil|Em português)\]\([^)]+\)[.*]*$/m

export const markdown = {
  // Turn off the `{...}` syntax for HTML attributes, because GitHub shows such braces as ordinary text.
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
    // A line break is rendered as a space, because Vue drops a line break between two elements, such as code and a
    // link, and would join their words.
    rules.softbreak = () => ' '
    // Escape `{{` in text and inline code, because Vue would read it as the start of a template expression.
    for (const name of ['text', 'code_inline']) {
      const render = rules[name]
      rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;')
    }
  },
}
