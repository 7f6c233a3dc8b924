import { msg as flowMsg } from '../../messages/en/flow.ts'
import { msg } from '../../messages/en/task.ts'
import { show } from '../../suggest.ts'
import type { Counter, FlowAction } from '../flow-action.ts'
import { isVariableName } from './names-schema.ts'
import { readThinkTime } from './step-schema.ts'
import type { Refuse } from './task-fields.ts'

/** Reads the parts of a flow that pause, set a value or count. */

const MAX_DIGITS = 30
const EXAMPLES = { set: "{ set: id, value: '{{uuid}}' }", count: '{ count: page, from: 1, by: 1, to: 20 }' }
const NAME = { type: 'string', description: 'Later steps and iterations of the user read the value as {{step.NAME}}.' }
const whole = (description: string): object => ({ type: ['integer', 'string'], description })

/** The JSON Schemas of the fields of each kind. */
export const ACTION_FIELDS: Record<'pause' | 'set' | 'count', Record<string, object>> = {
  pause: {
    pause: {
      type: ['string', 'number'],
      description: '500ms, or 1s-3s for a random length. It can contain variables.',
    },
  },
  set: { set: NAME, value: { type: ['string', 'number', 'boolean'], description: 'A text with variables.' } },
  count: {
    count: NAME,
    from: whole('The first number. Default 1.'),
    by: whole('The increment. Default 1.'),
    to: whole('After this number, the counter begins again.'),
    digits: whole('Shorter numbers get leading zeros.'),
    shared: {
      type: 'boolean',
      description:
        'All users of the scenario count together. If iterations reach it unequally often, several threads or machines leave gaps.',
    },
    rowOf: {
      type: 'string',
      description: 'The number selects the row of this sequential data, so each user can read a whole file.',
    },
  },
}

export function readAction(
  kind: keyof typeof ACTION_FIELDS,
  block: Record<string, unknown>,
  path: (string | number)[],
  refuse: Refuse,
): FlowAction {
  if (kind === 'pause')
    return { pause: readThinkTime(block[kind], (message, hint) => refuse(message, hint, [...path, kind])) ?? '0s' }
  const check = (field: string, isValid: boolean): void => {
    if (isValid) return
    const hint = msg('hint.writePlain', { text: EXAMPLES[kind] })
    refuse(flowMsg('action.invalid', { field, value: show(block[field]) }), hint, [...path, field])
  }
  const name = typeof block[kind] === 'string' ? block[kind].trim() : ''
  check(kind, isVariableName(name))
  if (kind === 'count') return readCounter(name, block, check)
  const { value } = block
  const isText = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
  check('value', isText)
  return { set: name, value: isText ? String(value) : '' }
}

function readCounter(
  count: string,
  block: Record<string, unknown>,
  check: (field: string, isValid: boolean) => void,
): Counter {
  const counter: Counter = { count }
  for (const field of ['from', 'by', 'to', 'digits'] as const) {
    const written = block[field]
    if (written === undefined) continue
    const number =
      typeof written === 'number' || (typeof written === 'string' && written !== '') ? Number(written) : NaN
    const { from = 1, by = 1 } = counter
    const fits = {
      from: true,
      by: number !== 0,
      to: !((number - from) * by < 0),
      digits: number > 0 && number <= MAX_DIGITS,
    }
    check(field, Number.isSafeInteger(number) && fits[field])
    counter[field] = number
  }
  const { shared = false, rowOf } = block
  check('shared', typeof shared === 'boolean')
  check('rowOf', rowOf === undefined || typeof rowOf === 'string')
  return { ...counter, ...(shared === true && { shared }), ...(typeof rowOf === 'string' && { rowOf }) }
}
