/** Ends the program with an exit code after everything has been printed. */
export class Exit extends Error {
  readonly exitCode: number

  constructor(exitCode: number) {
    super(`exit code ${exitCode}`)
    this.name = 'Exit'
    this.exitCode = exitCode
  }
}
