import { formatDuration, parseDuration } from '../../../duration.ts'
import { msg as flowMsg } from '../../../messages/en/flow.ts'
import { msg } from '../../../messages/en/task.ts'
import { show } from '../../../suggest.ts'
import type { Counter, FlowAction } from '../../flow-action.ts'
import { listName } from '../../steps/flow.ts'
import { MAX_THINK_MS } from '../../steps/steps.ts'
import { isVariableName } from './names-schema.ts'
import { LIMIT_NAMES_META, readLimitNames } from './rate-limit-schema.ts'
import { readThinkTime } from './step-schema.ts'
import type { Refuse } from './task-fields.ts'
import { ON_FAILURE, type CodeAction } from '../../code.ts'
import { CODE_SCHEMA, readCode } from './code-schema.ts'

/** Reads the parts of a flow that contain no steps. */

const MAX_DIGITS = 30
const MAX_NAME_CHARACTERS = 100
const DAY_MS = 86_400_000
const EXAMPLES = {
  set: "{ set: id, value: '{{uuid}}' }",
  append: "{ append: step.ids, value: '{{step.id}}' }",
  count: '{ count: page, from: 1, by: 1, to: 20 }',
  put: "{ put: orders, value: '{{step.id}}' }",
  take: '{ take: orders, as: id, wait: 10s }',
  pauseUntil: '{ pauseUntil: 30s, every: 1m }',
  code: '{ code: { file: total.js }, name: total, onFailure: fail-at-end }',
}
const VALUE = { type: ['string', 'number', 'boolean'], description: 'A text with variables.' }
const time = (description: string): object => ({ type: ['string', 'number'], description })
const named = (description: string): object => ({ type: 'string', description })
const whole = (description: string): object => ({ type: ['integer', 'string'], description })

/** The JSON Schemas of the fields of each kind. */
export const ACTION_FIELDS: Record<'pause' | 'rateLimit' | keyof typeof EXAMPLES, Record<string, object>> = {
  pause: {
    pause: {
      type: ['string', 'number'],
      description: '500ms, or 1s-3s for a random length. It can contain variables.',
    },
  },
  rateLimit: { rateLimit: LIMIT_NAMES_META },
  set: { set: named('Sets {{step.NAME}} for the later steps and iterations of the user.'), value: VALUE },
  append: { append: named('Adds the value to this list, for example step.messages.'), value: VALUE },
  code: {
    code: { description: "JavaScript, with Postman's API pm.", ...CODE_SCHEMA },
    name: {
      type: 'string',
      maxLength: MAX_NAME_CHARACTERS,
      description: 'For its tests and errors. Default: code 1, code 2 …',
    },
    onFailure: {
      enum: [...ON_FAILURE],
      description:
        'A failed test or an exception fails the iteration. Only stop, the default, next-iteration and stop-user also end it.',
    },
  },
  put: { put: named('Puts the value into the queue with this name.'), value: VALUE },
  take: {
    take: named('Takes a value from the queue with this name.'),
    as: named('The user reads the taken value as {{step.NAME}}.'),
    wait: time(
      'If no value comes in this time, the user gives up the rest of its iteration. Default 10s, at most 10m.',
    ),
  },
  pauseUntil: {
    pauseUntil: time('Waits until this time since the start of the run, including its warm-up.'),
    every: time('Further moments follow at this interval. Users wait for the next one.'),
  },
  count: {
    count: named('Sets {{step.NAME}} to the next number of a counter.'),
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
  if (kind === 'rateLimit')
    return { rateLimit: readLimitNames(block[kind], (message, hint) => refuse(message, hint, [...path, kind])) ?? [] }
  const check = (field: string, isValid: boolean): void => {
    if (isValid) return
    const hint = msg('hint.writePlain', { text: EXAMPLES[kind] })
    refuse(flowMsg('action.invalid', { field, value: show(block[field]) }), hint, [...path, field])
  }
  if (kind === 'code') {
    const code = readCode(block[kind], (message, hint) => refuse(message, hint, [...path, kind])) ?? ''
    return { code, ...readCodeSettings(block, check) }
  }
  const duration = (field: string, leastMs: number, mostMs: number): string => {
    const written = block[field]
    const ms = typeof written === 'string' || typeof written === 'number' ? parseDuration(written) : null
    check(field, ms !== null && ms >= leastMs && ms <= mostMs)
    return formatDuration(ms ?? 0)
  }
  if (kind === 'pauseUntil')
    return {
      pauseUntil: duration(kind, 1, DAY_MS),
      ...(block['every'] !== undefined && { every: duration('every', 1, DAY_MS) }),
    }
  const name = typeof block[kind] === 'string' ? block[kind].trim() : ''
  check(kind, kind === 'append' ? name.startsWith('step.') && isVariableName(listName(name)) : isVariableName(name))
  if (kind === 'count') return readCounter(name, block, check)
  if (kind === 'take') {
    const as = typeof block['as'] === 'string' ? block['as'].trim() : ''
    check('as', isVariableName(as))
    return { take: name, as, ...(block['wait'] !== undefined && { wait: duration('wait', 0, MAX_THINK_MS) }) }
  }
  const { value } = block
  const isText = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
  check('value', isText)
  const target = kind === 'put' ? { put: name } : kind === 'append' ? { append: name } : { set: name }
  return { ...target, value: isText ? String(value) : '' }
}

function readCodeSettings(
  block: Record<string, unknown>,
  check: (field: string, isValid: boolean) => void,
): Omit<CodeAction, 'code'> {
  const { name: written = '' } = block
  const name = typeof written === 'string' || typeof written === 'number' ? String(written).trim() : null
  const onFailure = ON_FAILURE.find((one) => one === block['onFailure'])
  check('name', name !== null && name.length <= MAX_NAME_CHARACTERS && !/\p{Cc}/u.test(name))
  check('onFailure', onFailure === block['onFailure'])
  return { ...(name && { name }), ...(onFailure && { onFailure }) }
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
