import { msg } from '../../../messages/en/task.ts'
import { valuesMeta, field, type Refuse } from './task-fields.ts'
import { show } from '../../../suggest.ts'
import { isRecord, ofEach } from '../../../records.ts'
import type { DrawSpec } from '../../draw.ts'
import { msg as flowMsg } from '../../../messages/en/flow.ts'

/** Reads the named values of a task: `vars`, `env` and `draw`. */

const MAX_VALUES = 1000
const MAX_CHARACTERS = 65_536
const META = {
  vars: valuesMeta('Values of the variables {{vars.name}}, the same in every request.', { region: 'eu' }),
  env: valuesMeta(
    'Values of the variables {{env.NAME}}, for secrets. Default: the environment variables where the task is started.',
    { REGION: 'eu' },
  ),
  variables: valuesMeta('Values of {{vars.name}}, {{env.name}} and __ENV.name in an environment.', { region: 'eu' }),
}
const TEXT = { type: ['string', 'number', 'boolean'] }
const DRAW_META = {
  ...valuesMeta(
    'Values of the variables {{draw.name}}: text with variables, which are replaced once per iteration. With { value: TEXT, once: user }, each virtual user draws the value once and keeps it.',
    { customer: '{{int 1 500}}' },
  ),
  additionalProperties: {
    anyOf: [
      TEXT,
      {
        type: 'object',
        properties: {
          value: { ...TEXT, description: 'Text with variables.' },
          once: {
            enum: ['user'],
            description: 'Each virtual user draws the value once, before its login, and keeps it.',
          },
        },
        required: ['value', 'once'],
        additionalProperties: false,
      },
    ],
  },
}

/** Names are limited so that they can follow a dot in a template and end before a space or brace. */
export function isVariableName(name: string): boolean {
  return /^[A-Za-z_][\w-]{0,63}$/.test(name)
}

/**
 * Reads `vars: { name: value }`.
 * @param what name of the object in messages.
 */
export function namedValues(what: keyof typeof META) {
  return field((value, refuse) => readValues(what, value, refuse), META[what])
}

export const drawField = field(readDraw, DRAW_META)

function readDraw(written: unknown, refuse: Refuse): DrawSpec | undefined {
  if (!isRecord(written)) return readValues('draw', written, refuse)
  const templates = ofEach(written, (entry, name) => {
    if (!isRecord(entry)) return entry
    const { value, once, ...others } = entry
    if (value !== undefined && once === 'user' && Object.keys(others).length === 0) return value
    // Without quotes, YAML reads `{{uuid}}` as an object.
    if ((value ?? once) === undefined) return entry
    return refuse(flowMsg('draw.entryInvalid'), flowMsg('draw.oncePerUser', { name }), [name]) ?? ''
  })
  const values = readValues('draw', templates, refuse)
  return values && ofEach(values, (value, name) => (isRecord(written[name]) ? { value, once: 'user' as const } : value))
}

function readValues(what: string, value: unknown, refuse: Refuse): Record<string, string> | undefined {
  if (!isRecord(value))
    return refuse(msg('values.notObject', { name: what, value: show(value) }), msg('values.example', { name: what }))
  const entries = Object.entries(value)
  if (entries.length > MAX_VALUES)
    return refuse(
      msg('values.tooMany', { name: what, most: MAX_VALUES.toLocaleString('en') }),
      msg('values.useDataFile'),
    )
  const values: Record<string, string> = {}
  for (const [name, written] of entries) {
    const text = typeof written === 'number' || typeof written === 'boolean' ? String(written) : written
    if (!isVariableName(name))
      refuse(
        msg('variable.nameInvalid', { name: show(name) }),
        msg('variable.nameExample', { example: suggested(name) }),
        [name],
      )
    else if (typeof text !== 'string' || !text.isWellFormed())
      refuse(msg('field.notText', { name, value: show(text) }), msg('hint.quote'), [name])
    else if (text.length > MAX_CHARACTERS)
      refuse(msg('field.tooLong', { name, most: MAX_CHARACTERS.toLocaleString('en') }), msg('values.useBody'), [name])
    else values[name] = text
  }
  return values
}

function suggested(name: string): string {
  const near = name
    .trim()
    .replace(/[^\w-]+/g, '_')
    .replace(/^(?=[\d-])/, '_')
    .slice(0, 64)
  return near === '' ? 'user_id' : near
}
