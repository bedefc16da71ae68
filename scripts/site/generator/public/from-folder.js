// Makes a page readable when it is opened from a folder (file://). Browsers run no modules there, so the theme's
// scripts and the search do not start. This script rewrites the site's absolute URLs to point into the folder, and
// draws the diagrams.
if (location.protocol === 'file:') {
  const { src, dataset } = document.currentScript
  const notices = {
    en: 'To search the manual, run “node serve.mjs” in its folder, and open the address that it prints.',
    'pt-BR': 'Para buscar no manual, execute “node serve.mjs” na pasta dele e abra o endereço que aparecer.',
  }
  const relocate = () => {
    for (const name of ['href', 'src']) {
      for (const element of document.querySelectorAll(`:is(a, img, link[rel~=stylesheet])[${name}^="/"]`)) {
        const path = element.getAttribute(name).slice(dataset.base.length)
        element.setAttribute(name, new URL(path.replace(/(^|\/)(?=#|$)/, '$1index.html'), src))
      }
    }
  }
  document.documentElement.classList.add('from-folder')
  // Rewrite the style sheet's URL now, so that it loads before the text is shown. Its link element precedes this
  // script.
  relocate()
  addEventListener('DOMContentLoaded', () => {
    relocate()
    const notice = { className: 'folder-notice', textContent: notices[document.documentElement.lang] }
    document.querySelector('main')?.prepend(Object.assign(document.createElement('p'), notice))
    document
      .querySelector(`.VPSidebar a[href="${location.href.split('#')[0]}"]`)
      ?.scrollIntoView({ block: 'center' })
    window.drawDiagrams()
  })
}
