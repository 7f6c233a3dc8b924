import type { Pair } from '../../../src/renderer/src/editor/fields/pairs.ts'

/**
 * What a user types into forms and texts. Each edit has a number of its own, and types a marker such as `colour_7_`, or a
 * secret such as `hush7hush`. So a search shows where it has gone.
 */
export type Edit =
  | { kind: 'replace'; field: Field }
  /** A variable, next to one of the first two. */
  | { kind: 'add'; after: 'colour' | 'size' }
  /** The first variable that was added. */
  | { kind: 'remove' }
  /** Only in texts. */
  | { kind: 'comment' }
  | { kind: 'secret'; isNew: boolean }
  /** Only in the forms of a task: a secret in the first request. */
  | { kind: 'send'; in: 'header' | 'body' | 'url' }
  /** In a text, an open bracket or an unknown field. In the forms, a name that is used twice, or none. */
  | { kind: 'break'; isGrave: boolean }
  /** Turns all that `break` has typed into variables, and types the secrets of requests that a draft has left out. */
  | { kind: 'mend' }

/** The fields that a document has from the start. */
export type Field = 'title' | 'first' | 'second' | 'colour' | 'size'

export interface Forms {
  all: object
  variables: Pair[]
  secrets: Pair[]
  /** Only a task has these. */
  request?: { url: string; headers: Pair[]; method: string; body: string }
  rename?: (row: Pair, name: string) => void
}

/** The name of the secret that a document has from the start. */
export const TOKEN = 'TOKEN'

export const marker = (word: string, n: number): string => `${word}_${n}_`
export const secret = (n: number): string => `hush${n}hush`
/** The former name in the mask of a renamed secret is none. */
export const markersIn = (text: string, word = '[a-z]+'): string[] =>
  text.replace(/•••\(\w+\)/g, '').match(new RegExp(`${word}_\\d+_`, 'g')) ?? []
export const secretsIn = (text: string): string[] => text.match(/hush\d+hush/g) ?? []
export const secretName = (isNew: boolean, n: number): string => (isNew ? marker('key', n) : TOKEN)

const variableName = (value: string): string => `v${/\d+/.exec(value)![0]}`

/** Changes the forms in place, as their controls do. */
export function editForms({ all, variables, secrets, request }: Forms, edit: Edit, n: number): void {
  switch (edit.kind) {
    case 'replace':
      return replaceIn(all as Record<string, unknown>, edit.field, n)
    case 'add':
      return void variables.push({ name: `v${n}`, value: marker('added', n) })
    case 'remove': {
      const at = variables.findIndex(({ value }) => value.startsWith('added'))
      return void (at >= 0 && variables.splice(at, 1))
    }
    case 'secret': {
      const name = secretName(edit.isNew, n)
      const row = secrets.find((one) => one.name === name)
      return void (row === undefined ? secrets.push({ name, value: secret(n) }) : (row.value = secret(n)))
    }
    case 'send':
      return request && sendSecret(request, edit.in, secret(n))
    case 'break':
      return void variables.push({ name: edit.isGrave ? 'size' : '', value: marker('broken', n) })
    case 'mend':
      for (const row of variables) if (row.value.startsWith('broken')) row.name = variableName(row.value)
      if (request) Object.assign(request, JSON.parse(JSON.stringify(request).replaceAll('•••', secret(n))))
      return
    case 'comment':
  }
}

function sendSecret(request: NonNullable<Forms['request']>, place: 'header' | 'body' | 'url', value: string): void {
  if (place === 'header') request.headers = [{ name: 'X-Api-Key', value }]
  else if (place === 'body') Object.assign(request, { method: 'POST', body: `{"password": "${value}"}` })
  else request.url = request.url.replace(/\?.*|$/, `?access_token=${value}`)
}

function replaceIn(holder: Record<string, unknown>, field: Field, n: number): void {
  for (const [key, value] of Object.entries(holder)) {
    if (typeof value === 'string') holder[key] = replaced(value, field, n)
    else if (typeof value === 'object' && value !== null) replaceIn(value as Record<string, unknown>, field, n)
  }
}

function replaced(text: string, field: Field, n: number): string {
  return markersIn(text, field).reduce((result, old) => result.replace(old, marker(field, n)), text)
}

/** Edits the YAML of a task or of environments line by line, so that it need not be valid. */
export function editText(text: string, edit: Edit, n: number): string {
  switch (edit.kind) {
    case 'replace':
      return replaced(text, edit.field, n)
    case 'add':
      return withLine(text, edit.after, `v${n}: ${marker('added', n)}`)
    case 'remove':
      return text.replace(/^ +v\d+: added.*\n/m, '')
    case 'comment':
      return withLine(text, 'colour', `# ${marker('comment', n)}`)
    case 'secret': {
      const name = secretName(edit.isNew, n)
      const known = new RegExp(`^( +${name}:).*`, 'm')
      if (known.test(text)) return text.replace(known, `$1 ${secret(n)}`)
      return (/^env:$/m.test(text) ? text : `${text}env:\n`).replace(/^env:$/m, `env:\n  ${name}: ${secret(n)}`)
    }
    case 'send':
      return text
    case 'break':
      return text.replace('\n', `\n${marker('broken', n)}: ${edit.isGrave ? '[' : 'true'}\n`)
    case 'mend':
      return markersIn(text, 'broken').reduce(mended, text)
  }
}

function mended(text: string, broken: string): string {
  const line = `${variableName(broken)}: ${broken}`
  if (text.includes(line) || !/^ +colour:/m.test(text)) return text
  return withLine(text.replace(new RegExp(`^.*${broken}.*\n`, 'm'), ''), 'colour', line)
}

function withLine(text: string, after: string, line: string): string {
  return text.replace(new RegExp(`^( +)${after}:.*\n`, 'm'), `$&$1${line}\n`)
}

const SERVER = 'http://127.0.0.1:9'

/** A task in which every field has the number `n`. */
export function taskOf(n: number) {
  const step = (name: Field) => ({ name, request: { url: `${SERVER}/${marker(name, n)}` } })
  return {
    schema: 'stampede.task/1',
    name: marker('title', n),
    vars: { colour: marker('colour', n), size: marker('size', n) },
    env: { [TOKEN]: secret(n) },
    auth: { type: 'bearer', token: `{{env.${TOKEN}}}` },
    steps: [step('first'), step('second')],
    load: { rate: 1, duration: '1s' },
  }
}

export const commandOf = (n: number): string => `curl ${SERVER}/${marker('second', n)} -u ann:${secret(n)}`

export const ENVIRONMENT = 'staging'

export function environmentOf(n: number) {
  const variables = { colour: marker('colour', n), size: marker('size', n), first: marker('first', n) }
  return { name: ENVIRONMENT, target: SERVER, variables, secrets: [TOKEN] }
}

/** An export of Postman that sets one variable of the environment. */
export function postmanEnvironmentOf(n: number): string {
  const values = [{ key: 'colour', value: marker('colour', n), enabled: true }]
  return JSON.stringify({ name: ENVIRONMENT, values, _postman_variable_scope: 'environment' })
}
