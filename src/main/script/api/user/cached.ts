/** Returns the value for a key, which is created when it is first needed. */
export function cached<K, T>(values: Map<K, T>, key: K, read: () => T): T {
  const known = values.get(key)
  if (known !== undefined) return known
  const value = read()
  values.set(key, value)
  return value
}
