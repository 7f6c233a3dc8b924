import { expect, test } from 'vitest'
import { CodeSecrets, secretsKeeper } from '../../../../../src/main/engine/iteration/state/code-secrets.ts'
import { keepResponseTokens, keepSentTokens } from '../../../../../src/main/engine/iteration/state/user-tokens.ts'
import { MASK } from '../../../../../src/shared/task/masking.ts'

const TOKEN = 'Zx81kkQ93mmT7aaB42ccD'

function newUser() {
  const codeSecrets = new CodeSecrets()
  const receive = (source: string, body: object, isLogin = false): void =>
    keepResponseTokens(
      { codeSecrets },
      source,
      { status: 200, head: null, body: Buffer.from(JSON.stringify(body)) },
      isLogin,
    )
  return { codeSecrets, receive }
}

test('the token of a login stays masked after lists with page tokens from the same URL', () => {
  const { codeSecrets, receive } = newUser()
  receive('POST /graphql', { data: { login: { token: TOKEN } } })
  for (let page = 0; page < 5; page++) receive('POST /graphql', { nextToken: `page-number-${page}` })
  expect(codeSecrets.maskIn(TOKEN)).toBe(MASK)
})

test('many steps with page tokens displace neither the token of the login nor a secret variable', () => {
  const { codeSecrets, receive } = newUser()
  receive('login', { key: TOKEN }, true)
  codeSecrets.set('password', 'correct-horse')
  for (let step = 0; step < 100; step++) receive(`list ${step}`, { nextToken: `page-number-${step}` })
  expect(codeSecrets.maskIn(`${TOKEN} correct-horse`)).toBe(`${MASK} ${MASK}`)
  expect(codeSecrets.all.length).toBeLessThan(100)
})

function displaceAll({ receive }) {
  for (let n = 0; n < 200; n++) receive(n % 2 ? 'login' : `step ${n}`, { [`a${n}Token`]: `other-token-${n}` }, true)
  for (let n = 0; n < 3; n++) receive('login', { token: `later-token-${n}` }, true)
}

test.each([
  ['a header', '/', [['Authorization', `Bearer ${TOKEN}`]], null],
  ['a cookie', '/', [['Cookie', `lang=en; sid=${TOKEN}`]], null],
  ['the query', `/?flag&page=2&access_token=${TOKEN}&size=3`, [], null],
  ['a body', '/', [], Buffer.from(`{"token":"${TOKEN}"}`)],
])('a token that is sent in %s stays masked after any number of responses', (_, path, headers, body) => {
  const user = newUser()
  user.receive('login', { token: TOKEN }, true)
  keepSentTokens(user, path, { headers, body })
  displaceAll(user)
  expect(user.codeSecrets.maskIn(`${TOKEN} page=2`)).toBe(`${MASK} page=2`)
})

test.each(['step', 'vars'])('so does one that code has set for {{%s.t}} in a secret header', (group) => {
  const user = newUser()
  const keep = secretsKeeper({
    steps: [{ name: 'a', request: { url: 'http://a.test/', headers: { Authorization: `Bearer {{${group}.t}}` } } }],
  })
  keep({ user }, 't', TOKEN)
  for (let n = 0; n < 100; n++) keep({ user }, `token${n}`, `other-token-${n}`)
  displaceAll(user)
  expect(user.codeSecrets.maskIn(TOKEN)).toBe(MASK)
})

test('a user remembers a bounded number of credentials', () => {
  const user = newUser()
  for (let n = 0; n < 1000; n++) keepSentTokens(user, `/?token${n}=credential-${n}`, { headers: [], body: null })
  expect(user.codeSecrets.all.length).toBeLessThanOrEqual(32)
  expect(user.codeSecrets.all).toContain('credential-999')
})
