import { targetText } from '../../labels/task-text.ts'
import type { Text } from '../../locales/use-text.ts'
import { holdKind } from '../request/hold-form.ts'
import { conditionText } from '../steps/condition-form.ts'
import { isActionKind, stepName } from '../steps/flow-form.ts'
import { weightOf } from '../steps/step-order.ts'
import { statusText } from '../try/tried-response.ts'
import type { TreeRow } from './tree-rows.ts'
import type { TriedRow } from './tried-path.ts'
import type { Problem } from '../../../../shared/errors.ts'
import { scriptText } from '../code/code-form.ts'

/** The kind of a row, if its name does not tell it, and its name. */
export function rowText(row: TreeRow, t: Text['t']): { kind: string; name: string } {
  const { kind, node, form, scenario } = row
  if (kind === 'scenario') return { kind: '', name: scenario!.name || t('scenarios.unnamed') }
  if (kind === 'transaction') return { kind: '', name: node.value || t('tree.transaction') }
  if (kind === 'iterations' && form.stepOrder === 'weighted') return { kind: t('tree.weighted'), name: '' }
  if (kind === 'step') {
    const target = targetText(form.steps[node.step]!.request)
    const name = form.stepwise ? stepName(form.steps, node.step) : target
    const [method = ''] = target.split(' ')
    return { kind: method, name: name.startsWith(`${method} `) ? name.slice(method.length + 1) : name }
  }
  if (kind === 'code')
    return { kind: t('tree.code'), name: node.value || /.{0,100}/.exec(scriptText(node.code).trim())![0] }
  if (isActionKind(kind)) return { kind: t(`tree.${kind}`), name: node.value }
  if (kind === 'repeat') return { kind: t('tree.repeat'), name: t('tree.times', { times: node.value }) }
  if (kind === 'forEach')
    return { kind: t('tree.forEach'), name: t('tree.itemIn', { item: node.as, list: node.value }) }
  return { kind: t(`tree.${kind}`), name: node.condition?.subject ? conditionText(node.condition) : '' }
}

export function holdText(hold: string, t: Text['t']): string {
  const kind = holdKind({ hold })
  return t('hold.row', { time: kind === 'time' ? hold : t(`hold.${kind}`) })
}

/** How likely a choice is, or a step in the weighted order; empty for other rows. */
export function shareText({ kind, form, node, parent, path }: TreeRow): string {
  if (kind !== 'choice' && !(kind === 'step' && path !== '' && form.stepOrder === 'weighted')) return ''
  const weight = ({ step, value }: typeof node): number =>
    form.steps[step]?.disabled === true ? 0 : weightOf(form.steps[step]?.weight ?? value)
  const total = parent!.node.children.reduce((sum, one) => sum + weight(one), 0)
  return `${String(Number(((100 * weight(node)) / (total || 1)).toFixed(1)))}%`
}

/** What a new block or upload still lacks. The parser's own texts for this speak of the syntax of task files. */
export function lackText({ messages }: Problem, t: Text['t']): string | undefined {
  const key = messages?.message?.key
  if (key === 'condition.noValue' || key === 'loop.listInvalid') return t('tree.chooseVariable')
  if (key === 'body.filesNotRead') return t('body.rowColumn')
  return key === 'flow.emptyList' || key === 'flow.choiceEmpty' ? t('tree.empty') : undefined
}

export function triedText({ kind }: TreeRow, { reached, passes, hasFailed, response }: TriedRow, t: Text['t']): string {
  if (reached === 0) return t('tree.skipped')
  if (response?.code?.isSkipped && !hasFailed) return t('stepCode.skipped')
  const failure = hasFailed ? '✕ ' : ''
  if (kind === 'if')
    return failure + (reached > 1 ? t('tree.trueOf', { passes, reached }) : t(passes > 0 ? 'tree.true' : 'tree.false'))
  if (/^(repeat|until|while|forEach)$/.test(kind)) return `${failure}×${String(passes)}`
  return `${failure}${(response && statusText(response)) ?? (hasFailed ? '' : '✓')}${reached > 1 ? ` ×${String(reached)}` : ''}`
}
