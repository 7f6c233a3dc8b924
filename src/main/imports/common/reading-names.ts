const READING =
  /^(?:search|query|filter|find|list|get|read|fetch|load|count|paginate|lookup|preview|render|validate|check)$/

/** Whether the name of a POST says that it only reads. In `create_list` or `shopping-list`, the word is a noun. */
export function namesReading(name: string): boolean {
  const words = name.match(/[A-Z]?[a-z]+/g) ?? []
  return READING.test(words[0]?.toLowerCase() ?? '') || words.some((word) => /^search$/i.test(word))
}
