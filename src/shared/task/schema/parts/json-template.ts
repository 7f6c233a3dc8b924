/** Writes a value from a YAML or JSON file as JSON text that may contain variables. */
export function jsonTemplate(value: unknown): string {
  // Quotes within braces belong to the variable, not to the JSON text.
  return JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? String(one) : one)).replace(
    /\{\{[^{}]*\}\}/g,
    (variable) => variable.replaceAll('\\"', '"'),
  )
}
