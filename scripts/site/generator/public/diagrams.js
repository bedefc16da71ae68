// Draws the Mermaid diagrams of a page. Mermaid is large, so only a page with a diagram loads it.
{
  const library = new URL('mermaid.js', document.currentScript.src)
  /**
   * The smallest scale to which a diagram shrinks. If it is still too wide, it scrolls, so that its text stays
   * readable.
   */
  const SCALE_MIN = 0.6
  /** These spacings are smaller than Mermaid's defaults, so that more diagrams fit on a phone's screen. */
  const spacing = {
    flowchart: { nodeSpacing: 20 },
    sequence: { width: 110, actorMargin: 30, diagramMarginX: 20 },
  }
  let loaded
  let count = 0

  const load = () =>
    new Promise((onload, onerror) => {
      document.head.append(Object.assign(document.createElement('script'), { src: library, onload, onerror }))
    }).then(() =>
      window.mermaid.initialize({
        startOnLoad: false,
        theme: 'neutral',
        suppressErrorRendering: true,
        ...spacing,
      }),
    )

  window.drawDiagrams = async () => {
    const blocks = [...document.querySelectorAll('main .diagram:not([data-taken])')]
    if (blocks.length === 0) return
    for (const block of blocks) block.dataset.taken = ''
    loaded ??= load()
    await loaded
    for (const block of blocks) {
      block.innerHTML = (await window.mermaid.render(`diagram-${count++}`, block.textContent)).svg
      const picture = block.querySelector('svg')
      picture.style.minWidth = `${picture.viewBox.baseVal.width * SCALE_MIN}px`
    }
    // Drawing the diagrams has moved the headings below them, so scroll again to the heading that the URL names.
    document.getElementById(decodeURIComponent(location.hash.slice(1)))?.scrollIntoView()
  }
}
