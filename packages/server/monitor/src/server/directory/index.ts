// Sign-in by the company's directory. It is a separate entry point, so that only members that use it load the LDAP
// library.
export { Directory } from './directory.ts'
export { peopleWith, withoutPrefix } from './people.ts'
export { DIRECTORY_PREFIX, type DirectorySettings, type ServerStatus } from './settings.ts'
export { watchDirectory } from './watch.ts'
