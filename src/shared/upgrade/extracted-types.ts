import { ofEach } from '../records.ts'
import { formatExtraction, parseExtraction } from '../task/expressions/extraction.ts'
import { lacksRequestParts } from '../task/stored/large-texts.ts'
import type { TaskSpec } from '../task/task.ts'
import { mapTaskAndScenarios, taskAndScenarios } from '../task/parts.ts'

type Part = Pick<Partial<TaskSpec>, 'steps' | 'flow' | 'headers'>

/** In format 1, `{{json step.id}}` took a text from a page or a header for what it looks like. That needs `as json` now. */
export function withFormerExtractedTypes(spec: TaskSpec): TaskSpec {
  // A body that is stored apart cannot be searched.
  const lacksBody = lacksRequestParts(spec)
  const parts: Part[] = taskAndScenarios(spec)
  const texts = JSON.stringify(parts.map(({ steps, flow, headers }) => [steps, flow, headers]))
  if (!lacksBody && !/\{\{\s*json\s+step\./.test(texts)) return spec
  // A flow passes a value on under another name.
  const names = new Set(texts.match(/(?<=\{\{\s*json\s+step\.|"value":"\{\{\s*step\.)[\w-]+(?=\s*\}\})/g))
  const typed = (from: string, name: string): string => {
    const parsed = !name.includes('.') && (lacksBody || names.has(name)) ? parseExtraction(from) : null
    return parsed?.ok === true && parsed.extraction.source !== 'json'
      ? formatExtraction({ ...parsed.extraction, isJson: true })
      : from
  }
  const changed = <T extends Part>(part: T): T => ({
    ...part,
    ...(part.steps && {
      steps: part.steps.map((step) => (step.extract ? { ...step, extract: ofEach(step.extract, typed) } : step)),
    }),
  })
  return mapTaskAndScenarios(spec, changed)
}
