import { stringify } from 'yaml'
import type { Environment } from '../../../../shared/environments/environment.ts'
import { taskYaml } from '../../../../shared/task-text/task-yaml.ts'
import { specInput, type TaskForm } from './task-form.ts'
import { parseForm } from './task-value.ts'

/** The forms as YAML. This module is loaded only when a task is edited as text. */
export function textOfForm(form: TaskForm, environments: readonly Environment[]): string {
  const parsed = parseForm(form, environments)
  return parsed.ok ? taskYaml(parsed.value) : stringify(specInput(form), { lineWidth: 0 })
}
