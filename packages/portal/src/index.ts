/** The vendor's service: its store, its rules, and the server of portal and protocol. */
export { codeAt, stepAt } from './people/second-factor.ts'
export { type PortalServer, type ServerOptions, startServer } from './server/server.ts'
export type { Service, Settings } from './service.ts'
export { attachedArguments, findPrograms, runProgram, type SystemUser, userFor } from './store/programs.ts'
export { openStore, type Store } from './store/store.ts'
