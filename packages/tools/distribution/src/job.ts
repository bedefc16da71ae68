/** What each part of a release is made from, and where it goes. */
export interface Job {
  /** The repository, installed and built. */
  readonly home: string
  /** The folder of the release. */
  readonly target: string
  /** An empty folder, which is removed afterwards. */
  readonly work: string
}
