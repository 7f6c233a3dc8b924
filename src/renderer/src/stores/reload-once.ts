/**
 * Returns a function that requests a reload. Calls that arrive together, such as the three when a run starts, cause
 * only one reload. A call during a reload causes another, because the first may have missed the change.
 */
export function reloadOnce(load: () => Promise<void>): () => void {
  let [isStale, isLoading] = [false, false]
  async function reload(): Promise<void> {
    isStale = true
    if (isLoading) return
    isLoading = true
    await Promise.resolve() // Collects the changes of the same tick.
    while (isStale) {
      isStale = false
      await load().catch(() => undefined)
    }
    isLoading = false
  }
  return () => void reload()
}
