// The settings of VitePress. build.mjs copies this folder to `.vitepress`, and writes site.json beside this file.
import { readFileSync } from 'node:fs'
import { defineConfig } from 'vitepress'
import { markdown } from './markdown.js'
import { portuguese, portugueseSearch } from './portuguese.js'
import { searchOptions } from './search.js'

const { base, sidebars, pages } = JSON.parse(readFileSync('.vitepress/site.json', 'utf8'))

export default defineConfig({
  base,
  srcDir: 'pages',
  title: 'Tranca',
  // This option puts the sidebars and settings into one shared file, so that the built pages do not repeat them.
  metaChunk: true,
  // VitePress's own link check is off, because links.mjs checks the links of the built pages, including their anchors.
  ignoreDeadLinks: true,
  markdown,
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  // Adds two scripts to each page. Their URLs are relative, so that they also load in a page that is opened via
  // file://.
  transformHead({ page }) {
    const root = page === '404.md' ? base : '../'.repeat(page.split('/').length - 1) || './'
    return ['diagrams.js', 'from-folder.js'].map((name) => [
      'script',
      { src: root + name, 'data-base': base },
    ])
  },
  transformPageData({ relativePath, frontmatter }) {
    frontmatter.twin = pages[relativePath]?.twin.replace(/\.md$/, '.html')
  },
  // The locales have no labels, which hides the theme's own language menu. That menu would not work, because it expects
  // a page to have the same file name in each language.
  locales: {
    root: {
      lang: 'en',
      description: 'The manual of Tranca, a lock, license and numbering service for ERP servers',
      themeConfig: { sidebar: sidebars.en, nav: [{ text: 'Find your task', link: '/README' }] },
    },
    'pt-BR': {
      lang: 'pt-BR',
      description: 'O manual do Tranca, um serviço de travas, licenças e numeração para servidores de ERP',
      themeConfig: { sidebar: sidebars['pt-BR'], ...portuguese },
    },
  },
  themeConfig: {
    logo: { src: '/icon.svg', alt: '' },
    outline: { level: [2, 3] },
    search: {
      provider: 'local',
      options: { ...searchOptions(base, pages), locales: { 'pt-BR': { translations: portugueseSearch } } },
    },
  },
})
