// Only for the other packages of this project.
export { clusterOfAuthority, hostsIn } from './trust.ts'
