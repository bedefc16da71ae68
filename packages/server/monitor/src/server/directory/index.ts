// Sign-in by the company's directory. It has an entry of its own, because only who has one should load the LDAP library.
export { Directory } from './directory.ts'
export { peopleWith, withoutPrefix } from './people.ts'
export { DIRECTORY_PREFIX, type DirectorySettings, type ServerStatus } from './settings.ts'
export { watchDirectory } from './watch.ts'
