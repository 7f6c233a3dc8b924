import { expect, test } from 'vitest'
import { CodeSecrets } from '../../../../src/main/engine/iteration/code-secrets.ts'
import { keepResponseTokens } from '../../../../src/main/engine/iteration/user-tokens.ts'
import { MASK } from '../../../../src/shared/task/masking.ts'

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
