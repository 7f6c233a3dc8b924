import { onTestFinished, vi } from 'vitest'

/** Gives the test an empty `localStorage` or `sessionStorage`, and returns its items. */
export function stubStorage(name: 'localStorage' | 'sessionStorage', items = new Map<string, string>()) {
  vi.stubGlobal(name, {
    get length() {
      return items.size
    },
    key: (index: number) => [...items.keys()][index] ?? null,
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
    removeItem: (key: string) => void items.delete(key),
  })
  onTestFinished(() => void vi.unstubAllGlobals())
  return items
}
