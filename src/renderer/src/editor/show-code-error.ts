import type { CodeError } from '../labels/code-error.ts'
import { scriptText, type ScriptField, type Scripts } from './code/code-form.ts'
import type { Draft } from './draft/draft.ts'
import { ownerOf } from './step-code/code-edits.ts'
import { codePartAt, nameInPart } from './step-code/code-selection.ts'
import { flowInput, stepName } from './steps/flow-form.ts'
import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { enabledSteps, writtenPath, type WrittenPaths } from '../../../shared/task/steps/enabled-steps.ts'
import { treeRows } from './tree/tree-rows.ts'

type Shown = Pick<Draft, 'form' | 'place' | 'scenario' | 'workload' | 'selected' | 'page' | 'tab' | 'selectScenario'> &
  Pick<Draft, 'codePart' | 'codeSide' | 'markedLine'>

/** Opens the script of an error, and marks its line. Returns false if the task no longer has that script. */
export function showCodeError(draft: Shown, error: CodeError): boolean {
  const place = draft.form.scenarios.findIndex(({ name }) => name.trim() === error.scenario)
  if (place >= 0 && place !== draft.place) draft.selectScenario(place)
  const moduleName = nameInPart(codePartAt(error.path), 'modules')
  const field = moduleName ?? error.path.replace(/^.*\./s, '')
  const holder = error.path.startsWith('steps')
    ? openStep(draft, error.step, field)
    : error.path.startsWith('flow')
      ? openBlock(draft, error.path)
      : openPart(draft, error.path, field)
  const code = (holder as Scripts<string> | undefined)?.[field]
  if (holder === undefined || typeof (typeof code === 'object' ? code.text : code) !== 'string') return false
  const { line, message } = error
  draft.markedLine = { holder, field, text: scriptText(code), line, message, wantsFocus: true }
  return true
}

function openStep(draft: Shown, name: string | undefined, codeSide: string): object | undefined {
  const { steps } = draft.workload
  const index = steps.findIndex((_, i) => stepName(steps, i) === name)
  if (index >= 0) Object.assign(draft, { selected: index, page: 'request', tab: 'code', codeSide })
  return steps[index]
}

/** @param path counts only the enabled parts. */
function openBlock(draft: Shown, path: string): object | undefined {
  const { steps, flow } = draft.workload
  const named = steps.map(({ disabled }, i) => ({ name: stepName(steps, i), disabled }) as StepSpec)
  const paths: WrittenPaths = new Map()
  enabledSteps({ steps: named, flow: flowInput(flow, steps) as FlowPart[] }, paths)
  const written = writtenPath(path, paths)
  draft.page = 'request'
  return treeRows(draft.form).find((row) => row.place === draft.place && `${row.path}.code` === written)?.node
}

function openPart(draft: Shown, path: string, field: string): object | undefined {
  const key = codePartAt(path)
  const list = (['groups', 'modules'] as const).find((one) => nameInPart(key, one) !== null)
  const owner = ownerOf(draft.form, draft.scenario, list ?? (field as ScriptField))
  Object.assign(draft, { page: 'sharedCode', codePart: { key, isOwn: owner !== draft.form } })
  if (list === 'groups') return owner.code.groups?.[nameInPart(key, list)!]
  return list === 'modules' ? owner.code.modules : owner.code
}
