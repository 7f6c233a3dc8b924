import {
  mapBodySecrets,
  mapHeaderSecrets,
  mapUrlSecrets,
  MASK,
  type MapSecret,
} from '../../../../shared/task/masking.ts'
import { defaultMonitorName } from '../../../../shared/task/monitors/monitor-names.ts'
import { isSecretParameter } from '../../../../shared/task/secret-names.ts'
import { secretFieldsIn } from '../../../../shared/task/secrets/secret-fields.ts'
import type { AuthForm } from '../connection/auth-form.ts'
import type { Pair } from '../fields/pairs.ts'
import type { BeatForm } from '../request/heartbeat-form.ts'
import type { RequestForm } from '../request/request-form.ts'
import type { ScenarioForm } from '../scenarios/scenario-form.ts'
import { stepName } from '../steps/flow-form.ts'
import type { TaskForm } from './task-form.ts'

/**
 * Keeps the values out of a draft that are secret by their names: in headers, URLs, bodies, variables and logins. One that is
 * saved becomes a pointer to its place in the stored task, so it comes back wherever the user has moved it. One that is not
 * becomes a mask, with which the task is incomplete.
 */

const POINTER = /•••\[([\w%.!~*'()/-]+)\]/g

/** Returns what takes the place of a value. @param place is the same in the forms of the task that the store returns. */
type Change = (value: string, place: string, isOfLogin: boolean) => string

export function withoutNamedSecrets(form: TaskForm, saved: TaskForm): TaskForm {
  const { values, places } = secretsOf(saved)
  return mapSecrets(form, (value, place, isOfLogin) => {
    if (!isSecret(value)) return value
    const known = values.get(place) === value ? place : places.get(value)
    // A mask in a login would get the stored secret, so `withoutAuthSecrets` empties that field.
    return known === undefined ? (isOfLogin ? value : MASK) : `${MASK}[${known}]`
  })
}

export function withNamedSecrets(draft: TaskForm, stored: TaskForm | null): TaskForm {
  const values = stored === null ? undefined : secretsOf(stored).values
  return mapFields(draft, (text) => text.replace(POINTER, (_, place: string) => values?.get(place) ?? MASK))
}

/** The texts of a form whose secrets are all saved. */
export function textsWithSavedSecrets(form: TaskForm, saved: TaskForm): string[] {
  const { places } = secretsOf(saved)
  const texts: string[] = []
  mapFields(form, (text, _, mapIn) => {
    const secrets: string[] = []
    mapIn(text, (value) => (isSecret(value) && secrets.push(value), value))
    if (secrets.length > 0 && secrets.every((value) => places.has(value))) texts.push(text)
    return text
  })
  return texts
}

/** A value with a variable only names a secret. */
function isSecret(value: string): boolean {
  return value !== '' && !value.includes('{{') && value !== MASK && value.replace(POINTER, '') !== ''
}

interface Secrets {
  /** By place. They include the masks and variables that a store has in place of secrets. */
  values: Map<string, string>
  /** By value. */
  places: Map<string, string>
}

const secretsOfForms = new WeakMap<TaskForm, Secrets>()

function secretsOf(saved: TaskForm): Secrets {
  return secretsOfForms.getOrInsertComputed(saved, () => {
    const values = new Map<string, string>()
    mapSecrets(saved, (value, place) => (values.set(place, value), value))
    return { values, places: new Map([...values].map(([place, value]) => [value, place])) }
  })
}

function mapSecrets(form: TaskForm, change: Change): TaskForm {
  const counts = new Map<string, number>()
  return mapFields(form, (text, field, mapIn) =>
    mapIn(text, (value, name) => {
      const place = [...field, name].map((part) => encodeURIComponent(part.trim().toWellFormed())).join('/')
      counts.set(place, (counts.get(place) ?? 0) + 1)
      return change(value, `${place}/${String(counts.get(place))}`, field.at(-1) === 'auth')
    }),
  )
}

/** Returns the new text of a field. @param mapIn replaces the secrets in such a text. */
type ChangeField = (text: string, field: string[], mapIn: (text: string, map: MapSecret) => string) => string

/** Changes the fields that can hold a secret. */
function mapFields(form: TaskForm, change: ChangeField): TaskForm {
  const ofOwner = <Owner extends TaskForm | ScenarioForm>(owner: Owner, name: string): Owner => ({
    ...owner,
    headers: mapHeaders(owner.headers, [name], change),
    vars: mapRows(owner.vars, [name, 'vars'], change),
    draw: mapRows(owner.draw, [name, 'draw'], change),
    auth: mapLogin(owner.auth, [name], change),
    steps: owner.steps.map((step, i) => {
      const at = [name, 'steps', owner.stepwise ? stepName(owner.steps, i) : '']
      return { ...step, request: mapRequest(step.request, at, change), auth: mapLogin(step.auth, at, change) }
    }),
  })
  return {
    ...ofOwner(form, ''),
    scenarios: form.scenarios.map((scenario) => ofOwner(scenario, scenario.name)),
    monitors: form.monitors.map((monitor) => {
      const at = ['', 'monitors', defaultMonitorName(monitor.url.replace(/\/\/.*@/, '//'))]
      return {
        ...monitor,
        url: change(monitor.url, at, mapUrlSecrets),
        headers: mapHeaders(monitor.headers, at, change),
      }
    }),
  }
}

function mapRequest(request: RequestForm, at: string[], change: ChangeField): RequestForm {
  const inBody = (text: string, name: string): string => text && change(text, [...at, name], mapBodySecrets)
  const { url, headers, form, parts, body, send, message, socketio, heartbeat } = request
  const inBeat = (beat: BeatForm, name: string): BeatForm => ({ ...beat, text: beat.text && inBody(beat.text, name) })
  return {
    ...request,
    url: change(url, [...at, 'url'], mapUrlSecrets),
    headers: mapHeaders(headers, at, change),
    form: mapRows(form, [...at, 'form'], change),
    parts: mapRows(parts, [...at, 'parts'], change),
    body: change(body, [...at, 'body'], (text, map) => (isPlain(request) ? text : mapBodySecrets(text, map))),
    send: inBody(send, 'send'),
    message: inBody(message, 'message'),
    socketio: { ...socketio, auth: inBody(socketio.auth, 'connect'), emit: inBody(socketio.emit, 'emit') },
    ...(heartbeat && {
      heartbeat: {
        ...heartbeat,
        message: inBeat(heartbeat.message, 'heartbeat'),
        reply: inBeat(heartbeat.reply, 'reply'),
      },
    }),
  }
}

const plainBodies = new WeakMap<RequestForm, string>()

/** Whether a body has no field with a secret name. This is remembered, because each key that is pressed writes a draft. */
function isPlain(request: RequestForm): boolean {
  const { body } = request
  if (plainBodies.get(request) !== body && mapBodySecrets(body, (value) => `${value} `) === body)
    plainBodies.set(request, body)
  return plainBodies.get(request) === body
}

function mapHeaders(rows: readonly Pair[], at: string[], change: ChangeField): Pair[] {
  return rows.map((row) => ({
    ...row,
    value: change(row.value, [...at, 'headers'], (text, map) => mapHeaderSecrets(row.name.trim(), text, map)),
  }))
}

function mapRows<Row extends Pair>(rows: readonly Row[], at: string[], change: ChangeField): Row[] {
  return rows.map((row) => ({
    ...row,
    value: change(row.value, at, (text, map) => (isSecretParameter(row.name.trim()) ? map(text, row.name) : text)),
  }))
}

function mapLogin<Login extends AuthForm | null>(auth: Login, at: string[], change: ChangeField): Login {
  if (auth === null) return auth
  const changed = secretFieldsIn('auth', auth)
    .filter(({ value }) => value !== '')
    .map(({ name, value }) => [name, change(value, [...at, 'auth'], (text, map) => map(text, name))] as const)
  return { ...auth, ...Object.fromEntries(changed) }
}
