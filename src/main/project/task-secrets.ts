import { defined, isRecord, ofEach } from '../../shared/records.ts'
import { holdsSecret, secretFieldsIn, secretKindOf, type SecretGroup } from '../../shared/task/secrets/secret-fields.ts'
import { isSecretField, isSecretHeader, isSecretName } from '../../shared/task/secret-names.ts'
import { mapCodeVariables } from '../../shared/task/code-parts.ts'
import { isSecretValue } from '../../shared/task/secrets/code-secrets.ts'
import { maskCode, unmaskedCode } from '../../shared/task/secrets/mask-code.ts'
import { secretVariableName } from '../../shared/task/secrets/system-variables.ts'
import { withNames } from '../../shared/task/monitors/monitor-names.ts'
import { hostPart } from '../../shared/task/request/url-host.ts'
import { MASK } from '../../shared/task/masking.ts'
import type { Fields } from '../task-files/sources/task-source.ts'
import { objectsInList, without, usedEnvNames } from './task-parts.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { mapParts } from '../../shared/task/parts.ts'

/** What belongs to a task, but not into its file. */
export interface TaskSecrets {
  /** Values of `{{env.NAME}}`, or of a script's `__ENV`. */
  env: Record<string, string>
  /** Connection settings that cannot be variables, by scenario; '' is the task. */
  transport: Record<string, Fields>
  /** The secrets that have neither a value nor a use yet, so that nothing else has their names. */
  unset?: string[]
}

export const NO_SECRETS: TaskSecrets = { env: {}, transport: {} }

/** Where both have a value, that of `recent` counts. */
export function joinedSecrets(old: TaskSecrets, recent: TaskSecrets): TaskSecrets {
  const env = { ...old.env, ...recent.env }
  const unset = [...new Set([...(old.unset ?? []), ...(recent.unset ?? [])])].filter((name) => !env[name])
  return { env, transport: { ...old.transport, ...recent.transport }, ...(unset.length > 0 && { unset }) }
}

type Replace = (value: unknown, name: string) => unknown
type ChangeAt = (value: unknown, place: string, name: string) => unknown

/**
 * Takes the secrets out of a task, and puts references in their places. Secrets that the user has written into the file
 * stay there until they are changed.
 * @param written the fields of the file so far.
 */
export function splitSecrets(task: Fields, written: Fields = {}): { task: Fields; secrets: TaskSecrets } {
  const literals = literalsIn(written)
  const given = Object.entries(objectFields(task['env']))
  const kept = given.filter(([name, value]) => String(objectFields(written['env'])[name]) === String(value))
  const env = Object.fromEntries(given.filter((one) => !kept.includes(one)).map(([key, one]) => [key, String(one)]))
  const taken = new Set([...usedEnvNames(task), ...kept.map(([name]) => name)])
  const unset = Object.keys(env).filter((name) => env[name] === '' && !taken.has(name))
  const names = new Map<string, string>()
  const reference: Replace = (typed, field) => {
    const value = typeof typed === 'number' ? String(typed) : typed
    if (typeof value !== 'string' || value === '' || value.includes('{{') || literals.has(value)) return typed
    const base = secretVariableName(
      field
        .toUpperCase()
        .replace(/\W+/g, '_')
        .replace(/^[\d_]+|_+$/g, '')
        .slice(0, 50) || 'SECRET',
    )
    let name = names.get(value) ?? base
    for (let n = 2; taken.has(name) && env[name] !== value; n++) name = `${base}_${n}`
    taken.add(name)
    names.set(value, name)
    env[name] = value
    return `{{env.${name}}}`
  }
  const transport: TaskSecrets['transport'] = {}
  const cleaned = mapParts(without(task, 'env'), (part, place) => {
    const result = mapSecrets(part, reference)
    const keys = keysOf(result).filter(([, value]) => !literals.has(value))
    if (keys.length === 0) return result
    transport[place.join('/')] = Object.fromEntries(keys)
    const rest = without(objectFields(result['transport']), ...keys.map(([name]) => name))
    const visible = defined<Fields>(ofEach(Object.fromEntries(keys), publicPart))
    return { ...result, transport: { ...rest, ...visible } }
  })
  return {
    task: { ...cleaned, ...(kept.length > 0 && { env: Object.fromEntries(kept) }) },
    secrets: { env, transport, ...(unset.length > 0 && { unset }) },
  }
}

/** Adds the stored connection settings. The login of a proxy applies only while the file names that proxy. */
export function withStoredKeys(task: Fields, { transport }: TaskSecrets): Fields {
  return mapParts(task, (part, place) => {
    if (!Object.hasOwn(transport, place.join('/'))) return part
    const own = objectFields(part['transport'])
    const fitting = Object.entries(transport[place.join('/')]!).filter(
      ([name, value]) => publicPart(String(value), name) === own[name],
    )
    return { ...part, transport: { ...own, ...Object.fromEntries(fitting) } }
  })
}

/** Masks what `maskSpec` masks, in the fields of a file. */
export function withMasks(written: Fields): Fields {
  return mapMaskable(maskCode(written), (value, place, name) => {
    const part = /(?:^|\/)transport\/\w+$/.test(place) ? secretKindOf('transport', name)?.part : undefined
    const isVisible = part === undefined ? /^(?:\{\{[^{}]*\}\})*$/.test(String(value)) : !part.test(String(value))
    return isVisible ? value : MASK
  })
}

/** Replaces each mask by what the file has in the same place. */
export function withoutMasks(task: Fields, written: Fields): Fields {
  const values = new Map<string, unknown>()
  mapMaskable(written, (value, place) => values.set(place, value))
  return mapMaskable(unmaskedCode(task, written), (value, place) =>
    value === MASK ? (values.get(place) ?? value) : value,
  )
}

function mapMaskable(task: Fields, change: ChangeAt): Fields {
  return mapParts(mapMonitorLogins(task, change), (part, place) =>
    ofEach(part, (fields, group) =>
      isRecord(fields) && (group === 'env' || group === 'auth' || group === 'transport')
        ? ofEach(fields, (value, name) =>
            group === 'env' || secretKindOf(group, name) !== undefined
              ? change(value, [...place, group, name].join('/'), name)
              : value,
          )
        : fields,
    ),
  )
}

/** The place of a monitor's secret includes its server, so that a mask does not carry the secret to another one. */
function mapMonitorLogins(task: Fields, change: ChangeAt): Fields {
  const { monitors } = task
  if (!Array.isArray(monitors)) return task
  const places = withNames(objectsInList(monitors).map((one) => ({ ...one, url: hostPart(String(one['url'])) })))
  const mapped = places.map(({ name, url }, i): unknown => {
    const monitor: unknown = monitors[i]
    const replace: Replace = (value, field) => change(value, `monitors/${name}/${url}/${field}`, field)
    return isRecord(monitor) ? mapLogin(monitor, replace) : monitor
  })
  return { ...task, monitors: mapped }
}

function mapLogin(monitor: Fields, replace: Replace): Fields {
  return mapNamed(mapSecrets(monitor, replace), takesVariables('monitor'), replace)
}

function mapMonitor(monitor: unknown, replace: Replace): unknown {
  return isRecord(monitor)
    ? mapRequest(mapLogin(monitor, replace), replace)
    : mapRequest({ url: monitor }, replace)['url']
}

function takesVariables(group: SecretGroup): (name: string) => boolean {
  return (name) => secretKindOf(group, name)?.takesVariables === true
}

/** The secret connection settings for which no reference can stand. */
function keysOf({ transport }: Fields): [name: string, value: string][] {
  return secretFieldsIn('transport', objectFields(transport))
    .filter(({ kind, value }) => !kind.takesVariables && holdsSecret(kind, value))
    .map(({ name, value }) => [name, value])
}

/** What the file gets of such a setting. */
function publicPart(value: string, name: string): string | undefined {
  const part = secretKindOf('transport', name)?.part
  return part && value.replace(part, '')
}

function literalsIn(written: Fields): Set<string> {
  const found = new Set<string>()
  mapParts(written, (part) => {
    for (const [, value] of keysOf(part)) found.add(value)
    return mapSecrets(part, (value) => {
      found.add(String(value))
      return value
    })
  })
  return found
}

function mapSecrets(part: Fields, replace: Replace): Fields {
  const { auth, transport, request, headers, monitors } = part
  const inAuth: Replace = (value, name) => replace(value, name === 'value' ? 'API_KEY' : name)
  const { code } = mapCodeVariables({ code: part['code'] }, (value, { name }) =>
    typeof value === 'string' && isSecretValue(name, value) ? replace(value, name) : value,
  )
  return {
    ...part,
    ...(code !== undefined && { code }),
    ...(isRecord(auth) && { auth: mapNamed(auth, takesVariables('auth'), inAuth) }),
    ...(isRecord(transport) && { transport: mapNamed(transport, takesVariables('transport'), replace) }),
    ...(isRecord(headers) && { headers: mapNamed(headers, isSecretHeader, replace) }),
    ...(isRecord(request) && { request: mapRequest(request, replace) }),
    ...(Array.isArray(monitors) && {
      monitors: monitors.map((one) => mapMonitor(one, (value, name) => replace(value, `MONITOR_${name}`))),
    }),
  }
}

/** These match only values without escapes, which a variable sends unchanged. Groups: start, name, value. */
const PARAMETER = /((?:^|[?&])([\w.[\]-]{1,100})=)([\w.~-]+)(?=$|[&#])/g
const JSON_FIELD = /("([^"\\]{1,100})"\s*:\s*")([^"\\]+)(?=")/g
const XML_FIELD = /(<(?:\w{1,30}:)?([\w.-]{1,100})(?:\s[^<>]{0,300})?>)([^<>&"'\s]+)(?=<\/)/g

/** The fields of a request that can hold named values. */
export const REQUEST_TEXTS: readonly string[] = ['url', 'form', 'body', 'send', 'message', 'socketio', 'heartbeat']
/** Those of them that have such fields in turn. */
const NESTED_TEXTS = new Map([
  ['socketio', ['auth', 'emit']],
  ['heartbeat', ['send', 'reply']],
  ['reply', ['send']],
])

function mapRequest(request: Fields, replace: Replace, texts = REQUEST_TEXTS): Fields {
  const field: Replace = (value, name) => (isSecretField(name, String(value)) ? replace(value, name) : value)
  const inText = (text: string, pattern: RegExp): string =>
    text.replace(pattern, (_, start: string, name: string, value: string) => start + String(field(value, name)))
  return ofEach(request, (value, key) => {
    if (key === 'headers' && isRecord(value)) return mapNamed(value, isSecretHeader, replace)
    if (key === 'multipart')
      return objectsInList(value).map((one) =>
        'value' in one ? { ...one, value: field(one['value'], String(one['name'])) } : one,
      )
    if (!texts.includes(key)) return value
    if (isRecord(value) && NESTED_TEXTS.has(key)) return mapRequest(value, replace, NESTED_TEXTS.get(key))
    if (isRecord(value)) return mapNamed(value, isSecretName, field)
    return typeof value === 'string' ? [PARAMETER, JSON_FIELD, XML_FIELD].reduce(inText, value) : value
  })
}

function mapNamed(fields: Fields, isSecret: (name: string) => boolean, replace: Replace): Fields {
  return ofEach(fields, (value, name) => {
    if (!isSecret(name)) return value
    return Array.isArray(value) ? value.map((one) => replace(one, name)) : replace(value, name)
  })
}
