/** Whether a value is an object with fields: neither null nor an array. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Returns a copy without the fields that are undefined. */
export function defined<T extends object>(fields: { [K in keyof T]?: T[K] | undefined }): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T
}

/** Returns the name of the first field that is set but is not one of the known ones. */
export function otherField(object: object, known: ReadonlySet<string>): string | undefined {
  return Object.entries(object).find(([name, value]) => value !== undefined && !known.has(name))?.[0]
}

export function ofEach<T, U>(values: Record<string, T>, change: (value: T, name: string) => U): Record<string, U> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value, name)]))
}

/** Applies a change to all texts in a value. `name` is that of the field that holds the text. A key with variables is a text too. */
export function mapStrings<T>(value: T, change: (text: string, name: string) => string, name = ''): T {
  if (typeof value === 'string') return change(value, name) as T
  if (Array.isArray(value)) return value.map((item: unknown) => mapStrings(item, change, name)) as T
  if (!isRecord(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [
      key.includes('{{') ? change(key, name) : key,
      mapStrings(part, change, key),
    ]),
  ) as T
}
