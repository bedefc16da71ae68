/**
 * Lets only the first click of a double click reach a button. After a quick answer, the second one would repeat the
 * action, or press whatever has taken the button's place. Buttons that turn or sort a list may be clicked in a row.
 */
export function ignoreDoubleClicks(): void {
  globalThis.document?.addEventListener('click', dropRepeated, { capture: true })
}

function dropRepeated(event: MouseEvent): void {
  const { detail, target } = event
  if (detail < 2 || !(target instanceof Element) || !target.closest('button:not(.turn, .sort)')) return
  event.preventDefault()
  event.stopPropagation()
}
