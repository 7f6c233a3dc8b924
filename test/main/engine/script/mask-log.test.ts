import { expect, test } from 'vitest'
import { keptLog, limitedLog } from '../../../../src/main/engine/script/limited-log.ts'

/** The line as it is stored, and as a node shows it. */
function logged(text: string): string[] {
  const shown: string[] = []
  const { log, kept } = keptLog(
    String,
    limitedLog(String, (line) => shown.push(line)),
  )
  log('info', text)
  return [kept.drain().scriptLog!.lines[0]!.text, ...shown]
}

test.each([
  ['{"token":"§","user":"ada"}', 'a1b2c3'],
  ['{"body":"{\\"access_token\\":\\"§\\"}"}', 'a1b2c3d4e5'],
  ["{ password: '§' }", 'my p4ss'],
  ['{"Authorization":["Bearer §"]}', 'abcdefgh'],
  ['Authorization: Basic §', 'YWRhOnB3=='],
  ['Authorization: §', 'Token a1b2c3d4'],
  ['sending Bearer § now', 'a1b2-c3d4'],
  ['got §', 'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2ln'],
  ['login: token=§ user=ada', 'a1b2c3d4'],
  ['GET /a?page=2&api_key=§&b=1', 'abc123'],
  ['token §', 'tok-4711-abc'],
  ['token §', 'YWRhOnB3Zg=='],
  ['my token is §', 'tok-4711-abc'],
  ['Cookie: §', 'a=1; sid=a1b2c3d4'],
  ['{"Set-Cookie":"§"}', 'sid=a1b2c3d4; Path=/'],
  ['[{"name":"sessionid","value":"§"}]', 'a1b2c3d4'],
  ['密码：§', 'hunter2'],
])('masks the secret in %s', (line, secret) => {
  expect(logged(line.replace('§', secret))).toEqual(Array(2).fill(line.replace('§', '•••')))
})

test.each([
  'token expired',
  'token: undefined',
  'token status=401',
  'Basic authentication failed',
  '{"password":"is too short","token_type":"Bearer","max_tokens":100000}',
  'order 4711-abcdef took 12 ms',
])('keeps %s', (line) => expect(logged(line)).toEqual([line, line]))
