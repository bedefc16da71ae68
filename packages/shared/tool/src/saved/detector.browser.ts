/** Loads jschardet in a page when a table needs it. Pages get this module as `#detector`. */
export const loadDetector = () => import('jschardet')
