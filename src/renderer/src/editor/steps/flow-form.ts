import type { FlowPart } from '../../../../shared/task/task.ts'

/** The flow as the editor holds it: a JSON text, so that incomplete input is neither lost nor changed. */

/** Writes each part on a line of its own. */
export function flowText(flow: readonly unknown[]): string {
  return flow.length === 0 ? '' : `[\n${flow.map((part) => `  ${JSON.stringify(part)}`).join(',\n')}\n]`
}

/** Returns the input for the parser, which rejects a text that is not valid JSON with a reason. */
export function flowInput(text: string): unknown {
  try {
    return JSON.parse(text) as FlowPart[]
  } catch {
    return text
  }
}

export function renameInFlow(text: string, from: string, to: string): string {
  return changed(text, (flow) => withSteps(flow, (name) => [name === from ? to : name]))
}

export function addToFlow(text: string, name: string): string {
  return changed(text, (flow) => [...flow, name])
}

export function removeFromFlow(text: string, removed: string): string {
  return changed(text, (flow) => withSteps(flow, (name) => (name === removed ? [] : [name])))
}

/** Applies a change to the flow in a JSON text. A text that is not a valid JSON array is returned unchanged. */
function changed(text: string, change: (flow: readonly unknown[]) => unknown[]): string {
  const flow = flowInput(text)
  return Array.isArray(flow) ? flowText(change(flow)) : text
}

/** Replaces the names of steps in a list and in all blocks below it. */
function withSteps(parts: readonly unknown[], change: (name: string) => string[]): unknown[] {
  return parts.flatMap((part) => {
    if (typeof part === 'string') return change(part)
    if (typeof part !== 'object' || part === null) return [part]
    const fields = Object.entries(part).map(([key, value]: [string, unknown]): [string, unknown] => [
      key,
      Array.isArray(value) ? withSteps(value, change) : value,
    ])
    return [Object.fromEntries(fields) as unknown]
  })
}
