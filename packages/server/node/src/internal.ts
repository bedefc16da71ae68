// The exports of this file are only for the other packages of this project. They are not public API.
export { adminPages } from './admin/pages.ts'
export { waitForRoom } from './admin/wait-for-room.ts'
export { recoverySettings } from './config/common-settings.ts'
export { identityOf, plainSerial } from './environment/identity.ts'
export { revokedIn } from './repair.ts'
export { isToken, keyIdOf, tokenCredential } from './security/credential.ts'
