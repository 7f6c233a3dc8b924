import { expect, test } from 'vitest'
import { MASK, maskProblems, maskSpec, maskStored, unmasked } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const KEY = btoa('-----BEGIN EC PRIVATE KEY-----\nsesame\n-----END EC PRIVATE KEY-----')
const load = { connections: 1, requests: 1 }

function taskWith(token: string, options = {}) {
  return requireTaskSpec({
    script: {
      file: 'a.js',
      modules: { 'a.js': '' },
      files: { 'a.key': KEY, 'a.csv': btoa('name') },
      env: { TOKEN: token },
      options: { userAgent: `k6 ${token}`, batch: 2, ...options },
    },
    scenarios: { a: { load, script: { env: { OWN: token } } }, b: { load } },
  })
}

test('the secrets of a script are masked, and restored from the stored task', () => {
  const stored = taskWith('sesame')
  const shown = requireTaskSpec(maskSpec(stored))
  expect(maskProblems(shown).map(({ path }) => path)).toEqual([
    'script.env.TOKEN',
    'script.files.a.key',
    'script.options.userAgent',
    'scenarios.a.script.env.OWN',
  ])
  expect(unmasked(shown, stored)).toEqual(stored)
})

test('options that can contain secrets and that a run does not read are left out', () => {
  const secret = { token: 'sesame' }
  const options = { tlsAuth: [secret], cloud: secret, own: secret, scenarios: { a: { vus: 1, env: secret } } }
  expect(maskSpec(taskWith('sesame', options)).script?.options).toEqual({
    userAgent: MASK,
    batch: 2,
    scenarios: { a: { vus: 1 } },
  })
})

test('tags are masked only if they contain a secret, and are restored', () => {
  const tags = { key: 'is open-sesame', stage: 'test' }
  const stored = taskWith('open-sesame', { tags, scenarios: { a: { tags } } })
  const shown = maskSpec(stored)
  const masked = { key: MASK, stage: 'test' }
  expect(shown.script?.options).toMatchObject({ tags: masked, scenarios: { a: { tags: masked } } })
  expect(maskProblems(shown).map(({ path }) => path)).toContain('script.options.scenarios.a.tags.key')
  expect(unmasked(shown, stored)).toEqual(stored)
})

test.each([encodeURIComponent, (text) => btoa(`ada:${text}`)])(
  'encoded secrets in options are masked (%#)',
  (encode) => {
    const encoded = encode('open sesame/7')
    const stored = taskWith('open sesame/7', { tags: { key: encoded }, userAgent: encoded })
    expect(maskSpec(stored).script?.options).toMatchObject({ tags: { key: MASK }, userAgent: MASK })
  },
)

test('a user agent is masked even if its secret is short', () => {
  expect(maskSpec(taskWith('x7')).script?.options).toMatchObject({ userAgent: MASK })
  expect(maskSpec(taskWith('')).script?.options).toMatchObject({ userAgent: 'k6 ' })
})

test('maskStored masks the secrets that are stored, and keeps new ones', () => {
  const stored = taskWith('sesame')
  expect(maskStored(stored, stored)).toEqual(maskSpec(stored))
  const edited = taskWith('new')
  const shown = maskStored(edited, stored)
  expect(JSON.stringify(shown)).not.toContain(KEY)
  expect(unmasked(shown, stored)).toEqual(edited)
})
