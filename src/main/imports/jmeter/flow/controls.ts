import { textParts } from '../../../java/jmeter-text.ts'
import { MAX_LOOP_LIMIT } from '../../../../shared/task/steps/flow.ts'
import { listOfLoop } from '../variables/for-each.ts'
import { exitOf, LOOP } from '../elements/loop-ends.ts'
import type { PlanValues } from '../variables/values.ts'
import type { Controller } from './thread-tree.ts'
import { constantOf } from '../code/constants.ts'

/** How a controller executes its children, with everything decided that is known before the run. */
export type Control =
  /** `note`: why its condition is never tested. */
  | { does: 'all' | 'endless' | 'nothing'; note?: 'text-condition' }
  | { does: 'transaction' | 'parallel' | 'once' | 'dropped' | 'interleave' | 'shuffle' | 'locked' }
  | { does: 'repeat'; min: number; max: number }
  /** `text` is evaluated during the run. For `times`, it is the number of rounds, and for `timed` that of seconds. */
  | { does: 'if' | 'while' | 'switch' | 'times' | 'timed'; text: string }
  | { does: 'forEach'; list: string; as: string }
  | { does: 'choose'; weights: number[] }
  | { does: 'percent' | 'total'; amount: number; isShared: boolean }

/** How often something is executed. */
export interface Runs {
  min: number
  max: number
  mean: number
}

const PLAIN: Readonly<Record<string, Control>> = {
  TransactionController: { does: 'transaction' },
  OnceOnlyController: { does: 'once' },
  Dropped: { does: 'dropped' },
  InterleaveControl: { does: 'interleave' },
  RandomOrderController: { does: 'shuffle' },
  ParallelSampler: { does: 'parallel' },
  ParallelController: { does: 'parallel' },
  CriticalSectionController: { does: 'locked' },
}

export function controlOf(node: Controller, values: PlanValues): Control {
  const control = writtenControl(node, values)
  const { type, properties } = node.element
  if (!/^(?:repeat|endless)$/.test(control.does) || !values.hasCode || !canBreak(node)) return control
  return type === 'LoopController'
    ? { does: 'times', text: properties.text(`${type}.loops`).trim() }
    : { does: 'while', text: properties.text(`${type}.condition`).trim() }
}

function canBreak({ branches }: Controller): boolean {
  return branches
    .flatMap(({ nodes }) => nodes)
    .some((node) =>
      node.kind === 'controller'
        ? !LOOP.test(node.element.type) && canBreak(node)
        : node.kind === 'code' && exitOf(node.element) === 'break',
    )
}

function writtenControl(node: Controller, values: PlanValues): Control {
  const { element, branches } = node
  const { type, properties } = element
  const setting = (name: string): string => properties.text(`${type}.${name}`).trim()
  if (branches.length === 0) return { does: 'nothing' }
  switch (type) {
    case 'LoopController':
      return loopControl(setting('loops'), values)
    case 'IfController':
    case 'WhileController': {
      const isLoop = type === 'WhileController'
      // Outside of a function, a comparison is then only text, which is neither `true` nor `false`.
      const isText = isLoop || properties.flag('IfController.useExpression')
      if (isText && textParts(setting('condition')).some((part) => typeof part === 'string' && /[=<>"']/.test(part)))
        return { does: isLoop ? 'endless' : 'nothing', note: 'text-condition' }
      return conditionControl(setting('condition'), isLoop, isText, values)
    }
    case 'RunTime':
      // JMeter reads anything but a whole number as 0.
      return /^0*[1-9]\d*$/.test(values.fixed(setting('seconds')) ?? '1')
        ? { does: 'timed', text: setting('seconds') }
        : { does: 'nothing' }
    case 'ForeachController':
      return { does: 'forEach', list: values.hasCode ? '' : listOfLoop(element, values)!, as: setting('returnVal') }
    case 'SwitchController':
      return switchControl(node, setting('value'), values)
    case 'RandomController':
      return { does: 'choose', weights: branches.map(() => 1) }
    case 'WeightedSwitchController': {
      const weights = new Map(properties.rows('weights').map(([name = '', weight = '']) => [name.trim(), weight]))
      return { does: 'choose', weights: branches.map(({ name }) => values.loadNumber(weights.get(name) ?? '', 0)) }
    }
    case 'ThroughputController': {
      properties.ignore(`${type}.percentThroughput`)
      const isTotal = setting('style') === '0'
      const amount = isTotal
        ? values.loadNumber(setting('maxThroughput'), 1)
        : values.loadNumber(setting('percentThroughput'), 100)
      if (amount <= 0 || (!isTotal && amount >= 100)) return { does: amount <= 0 ? 'nothing' : 'all' }
      return { does: isTotal ? 'total' : 'percent', amount, isShared: !properties.flag(`${type}.perThread`) }
    }
  }
  return Object.hasOwn(PLAIN, type) ? PLAIN[type]! : { does: 'all' }
}

/** How often a controller begins, for each time that it is reached. A loop without a count is taken to run once. */
export function runsOf(control: Control): Runs {
  switch (control.does) {
    case 'repeat':
      return { min: control.min, max: control.max, mean: (control.min + control.max) / 2 }
    case 'while':
    case 'times':
    case 'timed':
    case 'forEach':
      return { min: 0, max: MAX_LOOP_LIMIT, mean: 1 }
    case 'if':
      return { min: 0, max: 1, mean: 1 }
    case 'percent':
      return { min: 0, max: 1, mean: control.amount / 100 }
    case 'once':
    case 'dropped':
    case 'total':
      return { min: 0, max: 1, mean: 0 }
    default:
      return { min: 1, max: 1, mean: 1 }
  }
}

/**
 * Code evaluates each condition whose value is not known before the run. Only the text `false` ends a loop.
 * @param isText otherwise it is JavaScript.
 */
function conditionControl(text: string, isLoop: boolean, isText: boolean, values: PlanValues): Control {
  const fixed = isText
    ? values.fixed(text)?.trim().toLowerCase()
    : (constantOf(text, { language: 'javascript', fixed: (one) => values.fixed(one) }) ?? undefined)
  if (!isLoop) return fixed === undefined ? { does: 'if', text } : { does: fixed === 'true' ? 'all' : 'nothing' }
  if (fixed === undefined || fixed === '' || fixed === 'last') return { does: 'while', text }
  return { does: fixed === 'false' ? 'nothing' : 'endless' }
}

function loopControl(text: string, values: PlanValues): Control {
  const range = values.range(text)
  if (range !== null && range.min >= 0 && range.max > 0) return { does: 'repeat', ...range }
  if (values.hasCode ? values.isComputed(text) : values.namesIn(text).some((name) => values.isChanging(name)))
    return { does: 'times', text }
  const loops = Math.round(values.loadNumber(text, 1))
  return loops > 0 ? { does: 'repeat', min: loops, max: loops } : { does: loops === 0 ? 'nothing' : 'endless' }
}

function switchControl({ branches }: Controller, text: string, values: PlanValues): Control {
  const fixed = values.fixed(text)?.trim()
  const range =
    fixed !== undefined && /^\d*$/.test(fixed) ? { min: Number(fixed), max: Number(fixed) } : values.range(text)
  if (range !== null) {
    const weights = branches.map((_, i) => Number(i > 0 && i >= range.min && i <= range.max))
    // A number that is too large selects the first child.
    return { does: 'choose', weights: weights.with(0, range.max - range.min + 1 - weights.filter(Boolean).length) }
  }
  if (fixed === undefined) return { does: 'switch', text }
  const selected =
    branches.find(({ name }) => name === fixed) ?? branches.findLast(({ name }) => /^default$/i.test(name))
  return { does: 'choose', weights: branches.map((branch) => Number(branch === selected)) }
}
