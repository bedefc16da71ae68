import { useEffect, useState } from 'preact/hooks'

/** The user's place in the pages. The address holds everything that a link must restore. */
export interface PageLocation {
  /** The path without the base, such as `connections`. */
  readonly path: string
  readonly query: URLSearchParams
}

const changed = 'tranca:place'

export function placeOf(base: string): PageLocation {
  const { pathname, search } = location
  return { path: pathname.slice(base.length).replace(/^\/+|\/+$/g, ''), query: new URLSearchParams(search) }
}

/**
 * Goes to an address without loading the page.
 *
 * @param replace true for a change that Back should skip, such as a filter
 */
export function go(href: string, replace = false): void {
  // A second click on the same link adds no history entry, because Back would then seem to do nothing.
  if (replace || href === `${location.pathname}${location.search}`) history.replaceState(null, '', href)
  else history.pushState(null, '', href)
  dispatchEvent(new Event(changed))
}

/** Changes some parameters of the address; an empty value removes one. */
export function changeQuery(changes: Readonly<Record<string, string>>, replace = false): void {
  const url = new URL(location.href)
  for (const [name, value] of Object.entries(changes)) {
    if (value === '') url.searchParams.delete(name)
    else url.searchParams.set(name, value)
  }
  go(`${url.pathname}${url.search}`, replace)
}

/** The place, kept up to date. Links of the page then need no load: see {@link followLinks}. */
export function usePlace(base: string): PageLocation {
  const [place, setPlace] = useState(() => placeOf(base))
  useEffect(() => {
    const look = () => setPlace(placeOf(base))
    addEventListener('popstate', look)
    addEventListener(changed, look)
    return () => {
      removeEventListener('popstate', look)
      removeEventListener(changed, look)
    }
  }, [base])
  return place
}

/** Ordinary links below `base` change the place without a load. Those with a modifier key or a target stay as they are. */
export function followLinks(base: string): void {
  document.addEventListener('click', (event) => {
    const link = (event.target as Element | null)?.closest?.('a')
    if (!link || event.defaultPrevented || event.button !== 0) return
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return
    if (link.target !== '' || link.hasAttribute('download') || link.origin !== location.origin) return
    if (!link.pathname.startsWith(base) || link.getAttribute('href')?.startsWith('#')) return
    event.preventDefault()
    // A telephone's menu is open while the address has its fragment. `:target` ignores `go`, so the fragment is cleared
    // here.
    if (location.hash !== '') location.replace('#')
    go(`${link.pathname}${link.search}`)
    scrollTo(0, 0)
  })
}
