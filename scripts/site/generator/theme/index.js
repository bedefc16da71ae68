// The site's theme: VitePress's default theme with the system's fonts, a language switch and diagrams.
import { onContentUpdated, useData, withBase } from 'vitepress'
import DefaultTheme from 'vitepress/theme-without-fonts'
import { h } from 'vue'
import './style.css'

/** A link to the same page in the other language. */
const LanguageSwitch = {
  setup() {
    const { lang, frontmatter } = useData()
    return () => {
      const [text, other, start] =
        lang.value === 'en' ? ['Português', 'pt-BR', 'pt-BR/'] : ['English', 'en', '']
      const href = withBase(`/${frontmatter.value.twin ?? start}`)
      return h('a', { class: 'language-switch', href, lang: other, hreflang: other }, text)
    }
  },
}

export default {
  extends: DefaultTheme,
  Layout: {
    setup() {
      onContentUpdated(() => window.drawDiagrams())
      return () => h(DefaultTheme.Layout, null, { 'nav-bar-content-after': () => h(LanguageSwitch) })
    },
  },
}
