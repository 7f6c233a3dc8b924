import { msg } from '../../messages/en/task.ts'
import { valuesMeta, field, type Refuse } from './task-fields.ts'
import { show } from '../../suggest.ts'
import { isRecord } from '../../records.ts'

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
  draw: valuesMeta(
    'Values of the variables {{draw.name}}: text with variables, which are replaced once per iteration.',
    { customer: '{{int 1 500}}' },
  ),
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
