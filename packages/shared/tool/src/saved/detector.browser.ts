/** Pages get this module as `#detector`. They download the library when a table needs it. */
export const loadDetector = () => import('jschardet')
