// Only for the other packages of this project.
export { laterRevocations } from './recovery/revocations.ts'
