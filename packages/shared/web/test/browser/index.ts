/** For tests of pages in a real browser. */
export { openBrowser } from './browser.ts'
export { checkAccess, checkTables, checkWidth, type Opening, openPage } from './page.ts'
export { smallPicture } from './small-picture.ts'
