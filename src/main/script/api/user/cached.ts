/** Returns the cached value for a key. On first use, calls `read` to create it. */
export function cached<K, T>(values: Map<K, T>, key: K, read: () => T): T {
  const known = values.get(key)
  if (known !== undefined) return known
  const value = read()
  values.set(key, value)
  return value
}
