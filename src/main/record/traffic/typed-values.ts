import { findHeader } from '../../../shared/task/request/header-name.ts'
import { list, member, number, record, text } from '../../imports/common/foreign.ts'
import { parseFormFields } from '../../imports/common/bodies.ts'
import { basicLogin } from './credentials.ts'
import { leafFieldName, leavesOf } from './json-leaves.ts'
import type { RecordedRequest } from './recorded-request.ts'

/** Something that the user has entered in a page. */
export interface TypedValue {
  /** ms since the epoch. */
  at: number
  /** Name of the field. */
  name: string
  isPassword: boolean
  value: string
}

/** What the user has entered: the credentials, and other texts. */
export interface TypedValues {
  user: TypedValue | null
  password: TypedValue | null
  texts: TypedValue[]
}

export const PASSWORD: RegExp = /pass_?(?:wor[dt]|wd|phrase|code)|(?<!by|com)pass(?![a-z])|^pwd$|^pw$/i
/** Fields that can have the same value as a simple password, such as `admin` or `password`. */
export const NOT_PASSWORD = /^(?:user(?:_?name)?|e?mail|login|name|role|db|database|grant_?type|type)$/i
/**
 * Keystrokes in one field belong to the same text if they are at most this many ms apart, and no request sent data in
 * between.
 */
const ONE_TEXT_MS = 20_000

/** A field's content after a keystroke. */
export interface Input extends TypedValue {
  type: string
  /** Tells the field from others. */
  field: string
}

/** Reads the recording's `_typed` field. Recordings from other programs lack it. */
export function inputsOf(document: unknown): Input[] {
  return list(member(record(document)['log'], '_typed'))
    .map(record)
    .map((one) => ({
      at: number(one['at']) ?? 0,
      name: text(one['name']) ?? '',
      isPassword: one['type'] === 'password',
      value: text(one['value']) ?? '',
      type: text(one['type']) ?? '',
      // Many pages have fields without a name.
      field: text(one['name']) || `${text(one['type'])} ${text(one['field'])}`,
    }))
}

/**
 * What the user has entered. Without inputs, the credentials are taken from the first form with a password.
 * @param mistyped the names and passwords of logins that failed.
 */
export function typedValues(
  inputs: readonly Input[],
  requests: readonly RecordedRequest[],
  mistyped: ReadonlySet<string>,
): TypedValues {
  if (inputs.length === 0) return credentialsIn(requests)
  const last = inputs.filter(
    (one, i) =>
      one.value !== '' &&
      !mistyped.has(one.value) &&
      !inputs
        .slice(i + 1)
        .some(
          ({ field, at, value }) =>
            field === one.field &&
            at - one.at < ONE_TEXT_MS &&
            value.length >= one.value.length &&
            !requests.some((request) => request.method !== 'GET' && request.at >= one.at && request.at <= at),
        ),
  )
  // A password may have been corrected, or typed again after a failed login.
  const passwords = last.filter(({ isPassword }) => isPassword)
  const [password = null] = accepted(
    passwords.filter(({ field }) => field === passwords[0]?.field),
    requests,
  )
  const user = password === null || isSignUp(password, requests) ? null : nameFor(password, inputs, last, mistyped)
  const texts = last.filter((one) => one !== user && !one.isPassword)
  // No password was typed in a page. It may have been typed in the browser's own dialog for HTTP Basic.
  return password === null ? { ...basicIn(requests), texts } : { user, password, texts }
}

/** The text that was typed before the password, or its correction after a failed login. @param last the finished inputs. */
function nameFor(
  password: TypedValue,
  inputs: readonly Input[],
  last: readonly Input[],
  mistyped: ReadonlySet<string>,
): TypedValue | null {
  const isBefore = ({ at, type }: Input): boolean => at < password.at && /^(?:text|email|tel|)$/.test(type)
  const first = inputs.findLast(isBefore)
  const isWrong = first !== undefined && mistyped.has(first.value)
  return (
    (isWrong ? last.find(({ field, at }) => field === first.field && at > first.at) : last.findLast(isBefore)) ?? null
  )
}

/** Whether the password was sent twice in one request, as in a sign-up. Each iteration then needs a new name. */
function isSignUp({ at, value }: TypedValue, requests: readonly RecordedRequest[]): boolean {
  for (const request of requests) {
    if (request.at < at) continue
    const count = bodyFields(request).filter(([name, one]) => one === value && !NOT_PASSWORD.test(name)).length
    if (count > 0) return count > 1
  }
  return false
}

function credentialsIn(requests: readonly RecordedRequest[]): TypedValues {
  for (const request of [...requests.filter(isAccepted), ...requests.filter((one) => !isAccepted(one))]) {
    const { at } = request
    const fields = bodyFields(request).filter(([, value]) => value !== 'true' && value !== 'false')
    const place = fields.findIndex(([name, value]) => PASSWORD.test(name) && value !== '')
    if (place < 0) continue
    const [name, value] = fields[place]!
    const before = fields.slice(0, place).findLast(([, other]) => other !== '') ?? fields[place + 1]
    return {
      user: before === undefined ? null : { at, name: before[0], isPassword: false, value: before[1] },
      password: { at, name, isPassword: true, value },
      texts: [],
    }
  }
  return { ...basicIn(requests), texts: [] }
}

/** The credentials of the first header `Authorization: Basic …`. */
function basicIn(requests: readonly RecordedRequest[]): Pick<TypedValues, 'user' | 'password'> {
  for (const { at, headers } of requests) {
    const login = basicLogin(findHeader(headers, 'authorization') ?? '')
    if (login === null) continue
    return {
      user: { at, name: '', isPassword: false, value: login.name },
      password: { at, name: '', isPassword: true, value: login.password },
    }
  }
  return { user: null, password: null }
}

/** The fields of a form, or the values of JSON at any depth. */
function bodyFields({ body }: RecordedRequest): (readonly [name: string, value: string])[] {
  if (body === null) return []
  return (
    parseFormFields(body.text) ??
    leavesOf(body.text).map((leaf) => [leafFieldName(leaf), String(leaf.value ?? '')] as const)
  )
}

function isAccepted({ response }: RecordedRequest): boolean {
  return response.status < 400
}

/** Keeps the typed values that the site accepted, or all of them if no successful request contains any. */
function accepted<T extends TypedValue>(entries: readonly T[], requests: readonly RecordedRequest[]): readonly T[] {
  const sent = new Set(requests.filter(isAccepted).flatMap((request) => bodyFields(request).map(([, value]) => value)))
  const found = entries.filter(({ value }) => sent.has(value))
  return found.length > 0 ? found : entries
}
