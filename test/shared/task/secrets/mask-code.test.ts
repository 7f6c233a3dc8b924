import { describe, expect, test } from 'vitest'
import { scrubberOf } from '../../../../src/main/engine/request/scrubber.ts'
import { secretLiterals } from '../../../../src/shared/task/secrets/code-secrets.ts'
import {
  archivedSpec,
  maskProblems,
  maskSpec,
  shareableSpec,
  unmasked,
} from '../../../../src/shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { accepted } from '../parse-spec.ts'

const load = { users: 1, duration: '1s' }
const request = { url: 'http://shop.test/' }
const PEM = '-----BEGIN PRIVATE KEY-----\nSECRET7\nabcd\n-----END PRIVATE KEY-----'
const ACCOUNTS = ["{ user: 'ada',\n  password: 'SECRET1' },", "{ user: 'bob',\n  password: 'SECRET2' },"]
const spec = accepted({
  code: {
    shared: { file: 'a.js', text: `const pem = \`${PEM}\`\nconst users = [\n${ACCOUNTS.join('\n')}\n]` },
    variables: { globals: { apiKey: 'SECRET3-long', pin_password: 7654321, token: '{{env.T}}', region: 'eu' } },
  },
  env: { T: 'x' },
  scenarios: {
    a: {
      load,
      code: { variables: { environment: { secret: { value: 'SECRET4-long', type: 'string' } } } },
      steps: [
        { name: 'one', request, before: "pm.environment.set('password', 'SECRET5')" },
        { name: 'two', request, before: "pm.environment.set('password', 'SECRET6')" },
      ],
    },
  },
})
const shown = maskSpec(spec)
const saved = (edited: object, stored = spec): TaskSpec => accepted(unmasked(edited, stored))
const withShared = (task: TaskSpec, change: (text: string) => string): TaskSpec => {
  const shared = task.code!.shared as { file: string; text: string }
  return { ...task, code: { ...task.code, shared: { ...shared, text: change(shared.text) } } }
}

test.each([
  ["const clientSecret = 'a\\'b-12345'", "a\\'b-12345"],
  ['const AES_KEY = "0123"', '0123'],
  ["({ 'x-api-key': `abc` })", 'abc'],
  ["postman.setGlobalVariable('access token', 'abcdefgh')", 'abcdefgh'],
  ["headers.add({ key: 'Authorization', value: 'Bearer abc' })", 'Bearer abc'],
  ["send('Bearer abcdefghijklmnopqrstuvwxyz')", 'abcdefghijklmnopqrstuvwxyz'],
  ['const body = \'{"password":"abc"}\'', 'abc'],
  ["const tokenUrl = 'abcdefghij', tokenName = 'access_token', token = ''", undefined],
  ["if (token === 'abcdefghij') pm.environment.get('password')", undefined],
  ["({ key: 'X-Signature', value: sign('abcdefghij'), Authorization: 'Bearer ' + token })", undefined],
  ["const token = `Bearer ${other}`, secret = '{{secret}}'", undefined],
])('the secret in %s', (text, value) => {
  expect(secretLiterals(text).map((one) => one.value)).toEqual(value === undefined ? [] : [value])
})

test('screens, archives and reports show no secret of code', () => {
  for (const one of [shown, archivedSpec(spec), shareableSpec(spec)]) {
    expect(JSON.stringify(one)).not.toMatch(/SECRET|7654321/)
    expect(one.code!.variables!.globals).toMatchObject({ token: '{{env.T}}', region: 'eu' })
  }
  expect(shown.code!.shared).toMatchObject({ text: expect.stringMatching(/^(?:.*\n){5}\{ user: 'ada'/) })
  expect(JSON.stringify(shareableSpec(spec))).not.toContain('ada')
  expect(JSON.stringify(archivedSpec(spec))).not.toContain('•••#')
  expect(maskSpec(shown)).toEqual(shown)
})

test('a secret literal is also removed from responses', () => {
  const task = accepted({ load, steps: [{ request, before: "const appSecret = 'my-own-secret'" }] })
  expect(scrubberOf(task)('wrong key my-own-secret')).toBe('wrong key •••')
})

describe('a masked task that is saved again', () => {
  test('keeps its values', () => {
    expect(saved(shown)).toEqual(spec)
    expect(maskProblems(spec)).toEqual([])
  })

  test('also after its code was edited', () => {
    const swap = (text: string): string => {
      const lines = text.split('\n')
      return ['// new', ...lines.slice(0, 5), ...lines.slice(7, 9), ...lines.slice(5, 7), ']'].join('\n')
    }
    expect(saved(withShared(shown, swap))).toEqual(withShared(spec, swap))
  })

  test('also after its steps were moved', () => {
    const steps = shown.scenarios!['a']!.steps!.toReversed()
    const { scenarios } = saved({ ...shown, scenarios: { a: { ...shown.scenarios!['a'], steps } } })
    expect(scenarios!['a']!.steps).toEqual(spec.scenarios!['a']!.steps!.toReversed())
  })

  test('also twice, after a second value of a name was typed', () => {
    const typed = (task: TaskSpec) => withShared(task, (text) => `${text}\nconst other = \`${PEM.replace('7', '8')}\``)
    expect(saved(typed(shown), saved(typed(shown)))).toEqual(typed(spec))
  })

  test('is refused if a mask has no clear value', () => {
    const steps = [{ request, before: "const password = '•••'" }]
    const renamed = withShared(shown, (text) => text.replace('password', 'word'))
    expect(maskProblems(saved({ ...renamed, request, scenarios: { a: { load: shown.load, steps } } }))).toMatchObject([
      { path: 'code.shared' },
      { path: 'scenarios.a.steps[0].before' },
    ])
    expect(maskProblems(shown).map(({ path }) => path)).toContain('code.variables.globals.apiKey')
  })
})

test.each([
  "__P('db.password', 'hunter22')",
  "vars.put('password', 'hunter22')",
  "props.getProperty('pwd', 'hunter22')",
  "__env('PASSWORD', '', 'hunter22')",
])('finds the secret in %s', (code) => {
  expect(secretLiterals(code)).toMatchObject([{ value: 'hunter22' }])
})
