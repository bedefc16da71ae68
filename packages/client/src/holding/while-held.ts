/** Runs `work`, and then always releases the held resource, such as a lock or a license. */
export async function whileHeld<H extends { release(): Promise<unknown> }, T>(
  held: H,
  work: (held: H) => T | Promise<T>,
): Promise<T> {
  let result: T
  try {
    result = await work(held)
  } catch (error) {
    // Ignore an error of the release. The caller must get the error of `work`, even if the resource was lost in the
    // meantime.
    await held.release().catch(() => undefined)
    throw error
  }
  await held.release()
  return result
}
