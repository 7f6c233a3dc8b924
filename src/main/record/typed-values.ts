import { list, member, number, record, text } from '../imports/common/foreign.ts'
import { fieldsOf } from '../imports/common/bodies.ts'
import { basicLogin } from './credentials.ts'
import { leavesOf } from './json-leaves.ts'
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

const PASSWORD = /pass(?:word|wd|phrase)?|^pwd$|^pw$/i
/**
 * Keystrokes in one field belong to the same text if they are at most this many ms apart, and no request sent data in
 * between.
 */
const ONE_TEXT_MS = 20_000

/**
 * The recorder writes what was typed to the field `_typed` of the recording. In a recording of another program, the
 * credentials are those of the first form with a password.
 */
export function typedValues(document: unknown, requests: readonly RecordedRequest[]): TypedValues {
  const entered = list(member(record(document)['log'], '_typed')).map(record)
  if (entered.length === 0) return credentialsIn(requests)
  const inputs = entered.map((one): TypedValue & { type: string; field: string } => ({
    at: number(one['at']) ?? 0,
    name: text(one['name']) ?? '',
    isPassword: one['type'] === 'password',
    value: text(one['value']) ?? '',
    type: text(one['type']) ?? '',
    // Many pages have fields without a name.
    field: text(one['name']) || `${text(one['type'])} ${text(one['field'])}`,
  }))
  const last = inputs.filter(
    (one, i) =>
      one.value !== '' &&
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
  const password = last.find(({ isPassword }) => isPassword) ?? null
  const user =
    password === null || isSignUp(password, requests)
      ? null
      : (last.findLast(({ at, type }) => at < password.at && /^(?:text|email|tel|)$/.test(type)) ?? null)
  const texts = last.filter((one) => one !== user && !one.isPassword)
  // No password was typed in a page. It may have been typed in the browser's own dialog for HTTP Basic.
  return password === null ? { ...basicIn(requests), texts } : { user, password, texts }
}

/** Whether the password was sent twice in one request, as in a sign-up. Each iteration then needs a new name. */
function isSignUp({ at, value }: TypedValue, requests: readonly RecordedRequest[]): boolean {
  for (const { at: sentAt, body } of requests) {
    if (body === null || sentAt < at) continue
    const fields = fieldsOf(body.text)?.map(([, one]) => one) ?? leavesOf(body.text).map((leaf) => leaf.value)
    const count = fields.filter((one) => one === value).length
    if (count > 0) return count > 1
  }
  return false
}

function credentialsIn(requests: readonly RecordedRequest[]): TypedValues {
  for (const { at, body } of requests) {
    const fields = body === null ? [] : (fieldsOf(body.text) ?? jsonFields(body.text))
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
    const login = basicLogin(headers.find(([name]) => /^authorization$/i.test(name))?.[1] ?? '')
    if (login === null) continue
    return {
      user: { at, name: '', isPassword: false, value: login.name },
      password: { at, name: '', isPassword: true, value: login.password },
    }
  }
  return { user: null, password: null }
}

function jsonFields(body: string): (readonly [string, string])[] {
  try {
    return Object.entries(record(JSON.parse(body))).map(([name, value]) => [name, text(value) ?? ''] as const)
  } catch {
    return []
  }
}
