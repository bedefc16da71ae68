/** The HTTP of every server of pages: one exchange, its errors, static files, and what keeps foreign pages out. */
export { AttemptCounters, Attempts } from './attempts.ts'
export { certificateFiles } from './certificate-files.ts'
export { Exchange, type Explain } from './exchange.ts'
export { acceptedLanguage, type Language } from './language.ts'
export { hasVersion, type Site, sendPage } from './pages.ts'
export { badField, HttpError, problemOf, statusOf } from './problem.ts'
export { Safety, secure } from './safety.ts'
export { createHttpServer, type Listening, listen, type ServerCredentials } from './server.ts'
