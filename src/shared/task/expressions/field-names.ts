/** A name such as `item.price.net` or `item.tags.0` is a field of the extracted value `item`, which holds JSON. */

export function isField(name: string): boolean {
  return name.includes('.')
}

/** The name of the extracted value that a field belongs to. Any other name is returned as it is. */
export function fieldOwner(name: string): string {
  return name.split('.', 1)[0]!
}

/** The fields that `extract` defines for the matches of a selector or a regular expression. */
export function fieldsDefined(extract: Readonly<Record<string, string>>, owner: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(extract).flatMap(([name, text]) =>
      name.startsWith(`${owner}.`) ? [[name.slice(owner.length + 1), text]] : [],
    ),
  )
}
