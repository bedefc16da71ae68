import { useEffect, useState } from 'preact/hooks'

/** Where the user is: everything that a link must bring back is in the address. */
export interface PageLocation {
  /** Without the base: `connections`. */
  readonly path: string
  readonly query: URLSearchParams
}

const changed = 'tranca:place'

export function placeOf(base: string): PageLocation {
  const { pathname, search } = location
  return { path: pathname.slice(base.length).replace(/^\/+|\/+$/g, ''), query: new URLSearchParams(search) }
}

/** @param replace for what is no step of its own, such as a filter: Back goes to the page before */
export function go(href: string, replace = false): void {
  // A second click on the same link is no step either: Back would seem to do nothing.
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
    // On a telephone the menu is open while the address ends with its name: `:target` does not see what `go` does.
    if (location.hash !== '') location.replace('#')
    go(`${link.pathname}${link.search}`)
    scrollTo(0, 0)
  })
}
