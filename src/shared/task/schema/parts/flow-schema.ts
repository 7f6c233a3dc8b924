import { msg as flowMsg } from '../../../messages/en/flow.ts'
import { isVariableName } from './names-schema.ts'
import { msg } from '../../../messages/en/task.ts'
import type { Text } from '../../../messages/message.ts'
import { formatCondition, parseCondition } from '../../expressions/condition.ts'
import { DEFAULT_LOOP_LIMIT, MAX_LOOP_LIMIT, stepsIn, transactionsIn } from '../../steps/flow.ts'
import { didYouMean, show } from '../../../suggest.ts'
import { readWeight } from './step-schema.ts'
import { field, readCount, readLine, refuseAs, type Refuse } from './task-fields.ts'
import type { FlowBlock, FlowChoice, FlowPart } from '../../task.ts'
import { isRecord } from '../../../records.ts'
import { fieldOwner } from '../../expressions/field-names.ts'
import { ACTION_FIELDS, readAction } from './action-schema.ts'
import { mapFlowCode } from '../../code.ts'

/** Reads the flow of a task: step names and blocks. `flow-problems.ts` checks it against the steps. */

const MAX_LEVELS = 10
/** Limit for the steps in a flow. A step that is named twice counts twice. */
export const MAX_NAMED_STEPS = 1000
const MAX_CHOICES = 100
export const MAX_TRANSACTIONS = 100
const MAX_REPETITIONS = 1000

/** The fields of each kind of block. The first one determines the kind. */
const BLOCKS = {
  repeat: ['repeat', 'nextRow', 'do'],
  if: ['if', 'do', 'else'],
  choose: ['choose'],
  transaction: ['transaction', 'includePauses', 'do'],
  parallel: ['parallel'],
  until: ['until', 'limit', 'nextRow', 'do'],
  while: ['while', 'limit', 'nextRow', 'do'],
  forEach: ['forEach', 'as', 'limit', 'nextRow', 'do'],
  pause: Object.keys(ACTION_FIELDS.pause),
  set: Object.keys(ACTION_FIELDS.set),
  append: Object.keys(ACTION_FIELDS.append),
  count: Object.keys(ACTION_FIELDS.count),
  put: Object.keys(ACTION_FIELDS.put),
  take: Object.keys(ACTION_FIELDS.take),
  pauseUntil: Object.keys(ACTION_FIELDS.pauseUntil),
  rateLimit: Object.keys(ACTION_FIELDS.rateLimit),
  code: Object.keys(ACTION_FIELDS.code),
} as const
const KINDS = Object.keys(BLOCKS) as (keyof typeof BLOCKS)[]

const readName = readLine(msg('flow.nameOfTransaction'), 100)

type Path = (string | number)[]

const FIELD_SCHEMAS = {
  disabled: { type: 'boolean', description: 'Keep the block in the task, but do not execute it.' },
  repeat: {
    type: ['integer', 'string'],
    pattern: String.raw`^\s*\d+(\s*-\s*\d+)?\s*$`,
    description: 'How often: a number, or a range such as 2-5 for a random one.',
  },
  includePauses: {
    type: 'boolean',
    description: 'Measure from its start to its end, with the pauses. Default: the sum of the response times.',
  },
  weight: { type: ['number', 'string'], exclusiveMinimum: 0, description: 'Relative probability. Default 1.' },
  limit: {
    type: ['integer', 'string'],
    minimum: 1,
    maximum: MAX_LOOP_LIMIT,
    description: `The iteration fails if the loop needs more repetitions. Default ${DEFAULT_LOOP_LIMIT}.`,
  },
  condition: { type: 'string', description: 'The condition of the loop, for example step.state == "done"' },
  nextRow: {
    type: ['array', 'string'],
    items: { type: 'string' },
    description: 'Names of data files. Each round takes a new row of them.',
  },
}

/** The description, the required fields and all fields of each part without steps. */
const ACTIONS: Parameters<typeof objectSchema>[] = [
  ['Waits.', ['pause'], ACTION_FIELDS.pause],
  ['Waits until a time of the run, so that all users act at once.', ['pauseUntil'], ACTION_FIELDS.pauseUntil],
  ['Waits for a turn at a rate limit, without a request.', ['rateLimit'], ACTION_FIELDS.rateLimit],
  ['Sets a value of the virtual user.', ['set', 'value'], ACTION_FIELDS.set],
  ['Adds a value to a list, such as the messages of a conversation.', ['append', 'value'], ACTION_FIELDS.append],
  ['Sets a value to its next number.', ['count'], ACTION_FIELDS.count],
  ['Puts a value into a queue, for another user.', ['put', 'value'], ACTION_FIELDS.put],
  ['Takes the oldest value of a queue.', ['take', 'as'], ACTION_FIELDS.take],
  ['Executes JavaScript without a request.', ['code'], ACTION_FIELDS.code],
]

export const flowField = field(readFlow, {
  type: 'array',
  minItems: 1,
  items: partSchema(1),
  description: 'The order of the steps, by name, with blocks that repeat, choose or depend on a condition.',
  examples: [['login', { repeat: 3, do: ['browse'] }, { if: 'step.role == "admin"', do: ['admin'] }]],
})

function readFlow(value: unknown, refuse: Refuse): FlowPart[] | undefined {
  const flow = readParts(value, [], refuse)
  if (flow === undefined) return undefined
  if (stepsIn(flow).length > MAX_NAMED_STEPS)
    return refuse(msg('flow.tooManySteps', { most: MAX_NAMED_STEPS }), msg('flow.useRepeat'))
  return transactionsIn(flow).length > MAX_TRANSACTIONS
    ? refuse(msg('flow.tooManyTransactions', { most: MAX_TRANSACTIONS }), msg('flow.sameName'))
    : flow
}

/** @param mayBeEmpty the list may have no parts. */
function readParts(value: unknown, path: Path, refuse: Refuse, mayBeEmpty = false): FlowPart[] | undefined {
  if (!Array.isArray(value))
    return refuse(
      msg('flow.notList', { value: show(value) }),
      path.length === 0 ? msg('flow.example') : msg('flow.writeList'),
      path,
    )
  if (value.length === 0 && !mayBeEmpty) return refuse(msg('flow.emptyList'), msg('flow.addStep'), path)
  return value.flatMap((part: unknown, i) => readPart(part, [...path, i], refuse) ?? [])
}

function readPart(part: unknown, path: Path, refuse: Refuse): FlowPart | undefined {
  if (typeof part === 'string') return part.trim()
  if (typeof part === 'number') return String(part)
  if (!isRecord(part)) return refuse(msg('flow.notPart', { value: show(part) }), msg('flow.example'), path)
  const level = path.filter((key) => key === 'do' || key === 'else').length + 1
  if (level > MAX_LEVELS) return refuse(msg('flow.tooDeep', { most: MAX_LEVELS }), msg('flow.nestLess'), path)
  const { disabled: _, ...fields } = part
  const disabled = isSwitchedOn(part, 'disabled', path, refuse)
  const block = readBlock(fields, path, refuse)
  return block && disabled ? { ...block, disabled } : block
}

function isSwitchedOn(block: Record<string, unknown>, key: string, path: Path, refuse: Refuse): boolean {
  const { [key]: value = false } = block
  const example = msg('hint.writePlain', { text: `${key}: true` })
  if (typeof value !== 'boolean') refuse(flowMsg('disabled.invalid', { value: show(value) }), example, [...path, key])
  return value === true
}

function readBlock(block: Record<string, unknown>, path: Path, refuse: Refuse): FlowBlock | undefined {
  const keys = Object.keys(block)
  const [kind, other] = KINDS.filter((name) => keys.includes(name))
  if (kind === undefined) {
    const word = keys.find((key) => key !== 'do') ?? ''
    return refuse(msg('flow.blockUnknown', { value: show(word === '' ? block : word) }), didYouMean(word, KINDS), path)
  }
  if (other !== undefined) return refuse(msg('flow.twoBlocks', { one: kind, other }), msg('flow.nest'), path)
  refuseUnknown(block, [...BLOCKS[kind], 'disabled'], kind, path, refuse)
  const parts = (key: 'do' | 'else'): FlowPart[] =>
    readParts(block[key], [...path, key], refuse, key === 'do' && block['else'] !== undefined) ?? []
  const condition = (): string => readCondition(block[kind], [...path, kind], refuse) ?? ''
  const rounds = (): { do: FlowPart[] } => ({ ...readNextRow(block, path, refuse), do: parts('do') })
  switch (kind) {
    case 'until':
      return { until: condition(), ...readLimit(block, path, refuse), ...rounds() }
    case 'while':
      return { while: condition(), ...readLimit(block, path, refuse), ...rounds() }
    case 'forEach':
      return { ...readForEach(block, path, refuse), ...readLimit(block, path, refuse), ...rounds() }
    case 'repeat':
      return { repeat: readRepeat(block['repeat'], [...path, 'repeat'], refuse) ?? 1, ...rounds() }
    case 'if':
      return { if: condition(), do: parts('do'), ...(block['else'] === undefined ? {} : { else: parts('else') }) }
    case 'choose':
      return { choose: readChoices(block['choose'], [...path, 'choose'], refuse) ?? [] }
    case 'transaction':
      return {
        transaction:
          readName(block['transaction'], (message, hint) => refuse(message, hint, [...path, 'transaction'])) ?? '',
        ...(isSwitchedOn(block, 'includePauses', path, refuse) && { includePauses: true }),
        do: parts('do'),
      }
    case 'pause':
    case 'set':
    case 'append':
    case 'count':
    case 'put':
    case 'take':
    case 'code':
    case 'pauseUntil':
    case 'rateLimit':
      return readAction(kind, block, path, refuse)
    case 'parallel':
      return { parallel: readNames(block['parallel'], [...path, 'parallel'], refuse) ?? [] }
  }
}

function readLimit({ limit }: Record<string, unknown>, path: Path, refuse: Refuse): { limit?: number } {
  if (limit === undefined) return {}
  return {
    limit: readCount(1, MAX_LOOP_LIMIT)(limit, (message, hint) => refuse(message, hint, [...path, 'limit'])) ?? 1,
  }
}

/** One name may be written without a list. */
function readNextRow({ nextRow = [] }: Record<string, unknown>, path: Path, refuse: Refuse): { nextRow?: string[] } {
  const names: unknown[] = [nextRow].flat()
  if (names.every((name) => typeof name === 'string')) return names.length === 0 ? {} : { nextRow: [...new Set(names)] }
  refuse(flowMsg('nextRow.unknown', { value: show(nextRow) }), flowMsg('nextRow.example'), [...path, 'nextRow'])
  return {}
}

/** As in conditions, the list may be written with braces. */
function readForEach(
  { forEach, as }: Record<string, unknown>,
  path: Path,
  refuse: Refuse,
): { forEach: string; as: string } {
  const written =
    typeof forEach === 'string'
      ? forEach
          .trim()
          .replace(/^\{\{(.*)\}\}$/, '$1')
          .trim()
      : ''
  const list = /^step\.(.+)$/.exec(written)?.[1] ?? ''
  const name = typeof as === 'string' ? as : ''
  const example = flowMsg('loop.example')
  if (!isVariableName(fieldOwner(list)) || !/^[^\s.]+(?:\.[^\s.]+)*$/.test(list))
    refuse(flowMsg('loop.listInvalid', { value: show(forEach) }), example, [...path, 'forEach'])
  if (!isVariableName(name) || name === fieldOwner(list)) refuse(flowMsg('loop.nameInvalid'), example, [...path, 'as'])
  return { forEach: written, as: name }
}

/** Reads a list of steps without blocks. */
function readNames(value: unknown, path: Path, refuse: Refuse): string[] | undefined {
  const parts = readParts(value, path, refuse) ?? []
  const block = parts.findIndex((part) => typeof part !== 'string')
  return block < 0
    ? (parts as string[])
    : refuse(
        msg('flow.notStep', { value: show(mapFlowCode(parts, () => ({ code: '…' }))[block]) }),
        msg('flow.parallelExample'),
        [...path, block],
      )
}

function refuseUnknown(
  object: Record<string, unknown>,
  known: readonly string[],
  place: Text,
  path: Path,
  refuse: Refuse,
): void {
  for (const key of Object.keys(object))
    if (!known.includes(key)) refuse(msg('field.unknown', { key, place }), didYouMean(key, known), [...path, key])
}

/** Returns a number, or a range such as `2-5`. */
function readRepeat(value: unknown, path: Path, refuse: Refuse): number | string | undefined {
  const example = msg('flow.repeatExample', { most: MAX_REPETITIONS })
  const match =
    typeof value === 'string' || typeof value === 'number'
      ? /^(\d+)(?:\s*-\s*(\d+))?$/.exec(String(value).trim())
      : null
  const min = Number(match?.[1])
  const max = Number(match?.[2] ?? min)
  if (match === null || max > MAX_REPETITIONS || Math.max(min, max) === 0)
    return refuse(msg('flow.repeatInvalid', { value: show(value) }), example, path)
  if (min > max) return refuse(msg('flow.repeatReversed', { range: `${min}-${max}` }), example, path)
  return min === max ? min : `${min}-${max}`
}

function readCondition(value: unknown, path: Path, refuse: Refuse): string | undefined {
  if (typeof value !== 'string') return refuse(msg('flow.notText'), msg('flow.conditionExample'), path)
  const parsed = parseCondition(value)
  return parsed.ok ? formatCondition(parsed.condition) : refuseAs(refuse, parsed.problem, path)
}

function readChoices(value: unknown, path: Path, refuse: Refuse): FlowChoice[] | undefined {
  if (!Array.isArray(value) || value.length === 0)
    return refuse(msg('flow.notList', { value: show(value) }), msg('flow.chooseExample'), path)
  if (value.length > MAX_CHOICES)
    return refuse(msg('flow.tooManyChoices', { most: MAX_CHOICES }), msg('flow.fewerChoices'), path)
  const choices = value.flatMap((choice: unknown, i) => readChoice(choice, [...path, i], refuse) ?? [])
  return choices.every((choice) => choice.do.length === 0) && choices.length === value.length
    ? refuse(msg('flow.choiceEmpty'), msg('flow.chooseExample'), path)
    : choices
}

function readChoice(choice: unknown, path: Path, refuse: Refuse): FlowChoice | undefined {
  if (!isRecord(choice))
    return refuse(msg('flow.choiceInvalid', { value: show(choice) }), msg('flow.chooseExample'), path)
  refuseUnknown(choice, ['weight', 'do'], 'choose', path, refuse)
  const weight =
    choice['weight'] === undefined
      ? undefined
      : readWeight(choice['weight'], (message, hint) => refuse(message, hint, [...path, 'weight']))
  return {
    ...(weight === undefined ? {} : { weight }),
    do: readParts(choice['do'], [...path, 'do'], refuse, true) ?? [],
  }
}

/** The JSON Schema of a part. Blocks below `levels` are not described, because the schema cannot refer to itself. */
function partSchema(levels: number): Record<string, unknown> {
  const name = { type: 'string', description: 'Name of a step.' }
  if (levels === 0) return { type: ['string', 'object'] }
  const parts = { type: 'array', items: partSchema(levels - 1), description: 'The steps and blocks to execute.' }
  const { weight, limit, condition, nextRow, repeat, disabled, includePauses } = FIELD_SCHEMAS
  const block: typeof objectSchema = (description, required, properties) =>
    objectSchema(description, required, { ...properties, disabled })
  return {
    anyOf: [
      name,
      block('Executes its parts several times.', ['repeat', 'do'], { repeat, nextRow, do: parts }),
      block('Repeats its parts until the condition is true.', ['until', 'do'], {
        until: condition,
        limit,
        nextRow,
        do: parts,
      }),
      block('Repeats its parts while the condition is true.', ['while', 'do'], {
        while: condition,
        limit,
        nextRow,
        do: parts,
      }),
      block('Executes its parts for each value of an extracted list.', ['forEach', 'as', 'do'], {
        forEach: { type: 'string', description: 'The list, for example step.ids.' },
        as: { type: 'string', description: 'Steps use the current value as {{step.NAME}}.' },
        limit,
        nextRow,
        do: parts,
      }),
      block('Executes its parts if an extracted value fulfils the condition.', ['if', 'do'], {
        if: { type: 'string', description: 'The condition, for example step.role == "admin"' },
        do: parts,
        else: { ...parts, description: 'Executed instead of do if the condition is not met.' },
      }),
      block('Executes its parts once, and measures them as one.', ['transaction', 'do'], {
        transaction: { type: 'string', maxLength: 100, description: 'Its name in the results.' },
        includePauses,
        do: parts,
      }),
      block('Sends the requests of several steps at once, and continues when all are done.', ['parallel'], {
        parallel: { type: 'array', minItems: 1, items: name, description: 'Steps that are sent at once.' },
      }),
      ...ACTIONS.map((action) => block(...action)),
      block('Executes one of several lists, chosen by weight.', ['choose'], {
        choose: {
          type: 'array',
          minItems: 1,
          items: objectSchema('One choice.', ['do'], { weight, do: parts }),
          description: 'One of these is executed, chosen at random by weight.',
        },
      }),
    ],
  }
}

function objectSchema(description: string, required: string[], properties: Record<string, unknown>): object {
  return { type: 'object', description, required, properties, additionalProperties: false }
}
