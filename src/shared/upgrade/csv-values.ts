import { ofEach } from '../records.ts'
import { lacksRequestParts } from '../task/stored/large-texts.ts'
import type { TaskSpec } from '../task/task.ts'

/**
 * In format 1, a CSV file that is read in place lost the spaces around its values, and `{{json users.age}}` took a cell
 * for what it looks like. Both are options now.
 */
export function withFormerCsvValues(spec: TaskSpec): TaskSpec {
  if (spec.data === undefined) return spec
  const texts = JSON.stringify({ ...spec, data: undefined, script: undefined })
  // A body that is stored apart cannot be searched.
  const lacksBody = lacksRequestParts(spec)
  const inJson = new Set(texts.match(/(?<=\{\{\s*json\s+)[\w-]+(?=\.)/g))
  const data = ofEach(spec.data, (file, name) =>
    file.csv === undefined || name.includes('.')
      ? file
      : {
          ...file,
          ...((lacksBody || inJson.has(name)) && { cast: true }),
          ...(file.content === undefined &&
            file.hash !== undefined &&
            /^(?:[/\\]|\w:)/.test(file.csv) && { trim: true }),
        },
  )
  return { ...spec, data }
}
