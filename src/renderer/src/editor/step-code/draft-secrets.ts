import { mapScripts, scriptsIn } from '../../../../shared/task/code-parts.ts'
import type { VariableScope } from '../../../../shared/task/code.ts'
import { MASK } from '../../../../shared/task/masking.ts'
import { isSecretValue } from '../../../../shared/task/secrets/code-secrets.ts'
import { maskCode } from '../../../../shared/task/secrets/mask-code.ts'
import { isSame } from '../../../../shared/plain-input.ts'
import { ofEach } from '../../../../shared/records.ts'
import type { CodeForm, VariableRow } from '../code/code-form.ts'
import type { StepForm } from '../steps/step-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { codeNodes, type FlowForm, type FlowNode } from '../steps/flow-form.ts'

/** Keeps the secrets that were typed into code out of the drafts in the browser. */

/** A task or one of its scenarios. */
interface WithCodeForm {
  code: CodeForm
  steps: StepForm[]
  flow: FlowForm
}

type Scripts = Omit<WithCodeForm, 'flow'> & { flow: FlowNode[] }

export function withoutCodeSecrets({ code, steps, flow }: WithCodeForm): WithCodeForm {
  const hidden = (row: VariableRow): VariableRow => (isSecretValue(row.name, row.value) ? { ...row, value: MASK } : row)
  return inTree(flow, maskCode(listed({ code: mapRows(code, hidden), steps, flow })))
}

/** @param known the form with its secrets. Masks for which it has no value stay, as in a task that was just opened. */
export function withCodeSecrets(
  { code, steps, flow }: WithCodeForm,
  known: WithCodeForm | null | undefined,
): WithCodeForm {
  if (!known) return { code, steps, flow }
  const scripts = scriptsIn(listed(known))
  const masked = scriptsIn(listed(withoutCodeSecrets(known)))
  const restored = (row: VariableRow, scope: VariableScope): VariableRow => {
    const former = row.value === MASK ? known.code.variables?.[scope]?.find(({ name }) => name === row.name) : row
    return { ...row, value: former?.value ?? MASK }
  }
  const changed = mapScripts(listed({ code: mapRows(code, restored), steps, flow }), (script, { path }) => {
    const index = masked.findIndex((one) => one.path === path && isSame(one.code, script))
    return scripts[index]?.code ?? script
  })
  return inTree(flow, changed)
}

function listed({ code, steps, flow }: WithCodeForm): Scripts {
  return { code, steps, flow: codeNodes(flow) }
}

/** The inverse of {@link listed}. */
function inTree(tree: FlowForm, { flow: nodes, ...others }: Scripts): WithCodeForm {
  const flow = nodes.length === 0 ? tree : deepCopy(tree)
  for (const [i, node] of codeNodes(flow).entries()) node.code = nodes[i]!.code!
  return { ...others, flow }
}

function mapRows(code: CodeForm, change: (row: VariableRow, scope: VariableScope) => VariableRow): CodeForm {
  if (code.variables === undefined) return code
  return {
    ...code,
    variables: ofEach(code.variables, (rows, scope) => rows.map((row) => change(row, scope as VariableScope))),
  }
}
