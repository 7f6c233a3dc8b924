import type { FoundRequest } from '../common/assemble.ts'

/** A variable by itself, or after a space as an argument of `raw` or `base64`. */
const USED = /(?:\{\{|( ))(step|draw)\.([\w-]+)(?= |\}\})/g

/**
 * Leaves out extracted values that no later request or check uses, so that a step does not fail without them. A drawn value that
 * is used only once is inlined there.
 */
export function withUsedValues(
  found: readonly FoundRequest[],
  drawn: Readonly<Record<string, string>>,
): { requests: FoundRequest[]; draw: Record<string, string> } {
  const needed = new Set<string>()
  const uses = new Map<string, number>()
  const count = (written: string, isNamed = false): void => {
    for (const [, space, kind, name] of written.matchAll(USED))
      if (kind === 'step') needed.add(name!)
      // Uses as an argument or in another drawn value need a name. They count twice, so that the value is not inlined.
      else uses.set(name!, (uses.get(name!) ?? 0) + (isNamed || space !== undefined ? 2 : 1))
  }
  const kept = [...found]
    .reverse()
    .map(({ extract = {}, ...one }) => {
      const used = Object.entries(extract).filter(([name]) => needed.has(name))
      for (const [name, expression] of used) if (!expression.endsWith(' or keep')) needed.delete(name)
      count(JSON.stringify(used), true)
      count(JSON.stringify(one.request))
      count(JSON.stringify(one.checks ?? []), true)
      return used.length === 0 ? one : { ...one, extract: Object.fromEntries(used) }
    })
    .reverse()
  for (const [name, template] of Object.entries(drawn).reverse()) if (uses.has(name)) count(template, true)
  const inPlace = new Map(Object.entries(drawn).filter(([name]) => uses.get(name) === 1))
  const draw = Object.entries(drawn).filter(([name]) => (uses.get(name) ?? 0) > 1)
  return { requests: kept.map((one) => withDrawn(one, inPlace)), draw: Object.fromEntries(draw) }
}

function withDrawn(found: FoundRequest, templates: ReadonlyMap<string, string>): FoundRequest {
  const written = JSON.stringify(found.request).replace(/\{\{draw\.([\w-]+)\}\}/g, (whole, name: string) => {
    const template = templates.get(name)
    return template === undefined ? whole : JSON.stringify(template).slice(1, -1)
  })
  return { ...found, request: JSON.parse(written) as FoundRequest['request'] }
}
