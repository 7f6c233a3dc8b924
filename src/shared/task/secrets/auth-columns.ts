import { ofEach } from '../../records.ts'
import { certificateSecrets } from '../data/certificate-rows.ts'
import { variablesOf } from '../expressions/template-text.ts'
import type { TaskSpec } from '../task.ts'
import { withNamedSecrets } from './secret-columns.ts'
import { secretFieldsIn } from './secret-fields.ts'
import { taskAndScenarios } from '../parts.ts'

/** Marks the columns that fill the secrets of an `auth` or of a certificate as secret. Their names need not say so. */
export function withAuthColumns(spec: TaskSpec): TaskSpec {
  if (spec.data === undefined) return spec
  const cells = taskAndScenarios(spec)
    .flatMap(({ auth, steps = [] }) => [auth, ...steps.map((step) => step.auth)])
    .flatMap((auth) => (typeof auth === 'object' ? secretFieldsIn('auth', auth) : []))
    .map(({ value }) => value)
    .concat(taskAndScenarios(spec).flatMap(({ transport }) => certificateSecrets(transport)))
    .flatMap((text) => variablesOf(text))
    .filter((variable) => variable.kind === 'data')
  if (cells.length === 0) return spec
  const data = ofEach(spec.data, (file, name) => {
    const { secret = [] } = withNamedSecrets(file)
    const added = cells.filter((cell) => cell.data === name && !secret.includes(cell.column)).map((cell) => cell.column)
    return added.length === 0 ? file : { ...file, secret: [...new Set([...(file.secret ?? []), ...added])] }
  })
  return { ...spec, data }
}
