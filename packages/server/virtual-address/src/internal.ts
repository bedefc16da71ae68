// Only for the other packages of this project.
export { missingProgram } from './check.ts'
export { knock } from './linux/knock.ts'
