import { createHmac } from 'node:crypto'
import { expect, test } from 'vitest'
import { NTLM_NEGOTIATE, ntlmAnswer, ntlmResponses, readNtlmChallenge } from '../../../src/main/auth/ntlm-messages.ts'
import { ntlmChallenge, readNtlmAnswer } from '../../support/challenge-server.ts'

const hex = (text: string) => Buffer.from(text, 'hex')
/** MS-NLMP §4.2.4.3. */
const CHALLENGE = hex(
  '4e544c4d53535000020000000c000c003800000033828ae20123456789abcdef00000000000000002400240044000000060070170000000f' +
    '53006500720076006500720002000c0044006f006d00610069006e0001000c0053006500720076006500720000000000',
)
const TARGET = { service: 'HTTP/a.test', binding: Buffer.alloc(16, 7) }

test.each([
  { username: 'User', domain: 'Domain' },
  { username: 'Domain\\user', domain: 'Other' },
])('computes the example of MS-NLMP for $username', (names) => {
  const { nonce, details } = readNtlmChallenge(CHALLENGE)
  const own = { nonce: Buffer.alloc(8, 0xaa), time: Buffer.alloc(8), details }
  const { lm, nt, sessionKey } = ntlmResponses({ ...names, password: 'Password' }, nonce, own)
  expect(lm).toEqual(hex('86c35097ac9cec102554764a57cccc19aaaaaaaaaaaaaaaa'))
  expect(nt.subarray(0, 16)).toEqual(hex('68cd0ab851e51c96aabc927bebef6a1c'))
  expect(sessionKey).toEqual(hex('8de40ccadbc14a82f15cb0ad0de95ca3'))
})

test('names the account, the service and the certificate', () => {
  const account = { username: 'ada@corp.test', password: 'p', workstation: 'PC' }
  const answer = readNtlmAnswer(ntlmAnswer(account, readNtlmChallenge(CHALLENGE), TARGET), 'p')
  expect(answer).toMatchObject({ user: 'ada@corp.test', domain: '', workstation: 'PC' })
  expect(answer.blob.includes(Buffer.concat([hex('0a001000'), TARGET.binding]))).toBe(true)
  expect(answer.blob.includes('HTTP/a.test', 0, 'utf16le')).toBe(true)
})

test('protects all three messages if the server sends its time', () => {
  const challenge = ntlmChallenge(Buffer.alloc(8, 1))
  const message = ntlmAnswer({ username: 'ada', password: 'p' }, readNtlmChallenge(challenge), TARGET)
  const { key, proof, blob } = readNtlmAnswer(message, 'p')
  const all = Buffer.concat([NTLM_NEGOTIATE, challenge, Buffer.from(message).fill(0, 72, 88)])
  const sessionKey = createHmac('md5', key).update(proof).digest()
  expect(message.subarray(72, 88)).toEqual(createHmac('md5', sessionKey).update(all).digest())
  expect(blob.includes(hex('0600040002000000'))).toBe(true)
})

test('never throws for a challenge that is cut off or damaged', () => {
  for (let at = 0; at < CHALLENGE.length; at++)
    for (const message of [CHALLENGE.subarray(0, at), Buffer.from(CHALLENGE).fill(0xff, at, at + 1)]) {
      const challenge = readNtlmChallenge(message)
      if (at < 12) expect(challenge).toBeNull()
      if (challenge !== null) ntlmAnswer({ username: 'a', password: 'b' }, challenge, TARGET)
    }
})
