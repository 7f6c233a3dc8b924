import type { PlanData } from './variables/data.ts'
import type { PlanElement } from './document/plan.ts'
import type { Survey } from './scripts/survey.ts'
import type { PlanValues } from './variables/values.ts'

/** Some plans keep their host or their load in a CSV file of one row. Registers its values for `PlanValues.beforeRun`. */
export function readSettingsFiles(
  { elements, values, survey }: { elements: readonly PlanElement[]; values: PlanValues; survey: Survey },
  data: PlanData,
): void {
  const files = elements.filter(({ type }) => type === 'CSVDataSet')
  const cells = files.flatMap((file) => data.commonValues(file))
  if (cells.length === 0) return
  const columns = files.flatMap((file) => data.variablesOf(file))
  const written = survey.names(
    elements.filter((one) => !files.includes(one)),
    'writes',
  ).named
  for (const [name, value] of cells) {
    const agreeing = cells.filter((cell) => cell[0] === name && cell[1] === value)
    if (!written.has(name) && agreeing.length === columns.filter((one) => one === name).length)
      values.foreseen.set(name, value)
  }
}
