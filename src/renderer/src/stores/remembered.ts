/** What the window remembers across reloads. A browser may refuse to store anything; then nothing is remembered. */

export function remembered(key: string): string | null {
  try {
    return localStorage.getItem(key)
  } catch {
    return null
  }
}

export function remember(key: string, value: string): void {
  try {
    localStorage.setItem(key, value)
  } catch {
    // The choice lasts until the next reload.
  }
}

/** The names in a list that was remembered as JSON. */
export function rememberedNames(key: string): string[] {
  try {
    const names: unknown = JSON.parse(remembered(key) ?? '[]')
    return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : []
  } catch {
    return []
  }
}
