import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { explainRedis } from '../../../../../src/main/backend/redis/link/failures.ts'
import { script } from '../../../../../src/main/backend/redis/link/script.ts'

test.each([
  'Reached the max retries per request limit (which is 0). Refer to "maxRetriesPerRequest" option for details.',
  "Stream isn't writeable and enableOfflineQueue options is false",
  'Connection is closed.',
  'Command aborted due to connection close',
])('reports an interrupted command as "not connected": %s', (message) => {
  expect(explainRedis(new Error(message), 'redis://10.0.0.5')).toMatchObject({
    code: 'store-unavailable',
    message: 'Redis at redis://10.0.0.5 is not connected.',
  })
})

const { source, sha } = script('sample', "\nredis.call('XADD', P .. 'a', '*', 'b', 'c')\nreturn 1")
const line = source.split('\n').findIndex((text) => text.includes('XADD')) + 1

function explained(message: string, name = 'evalsha', args = [sha]): string {
  const error = Object.assign(new Error(message), { command: { name, args } })
  explainRedis(error, 'redis://a') // an error at the start is explained twice
  return explainRedis(error, 'redis://a', true).message
}

test.each([
  `ERR Error running script (call to f_${sha}): @user_script:${line}: @user_script: ${line}: The user executing the script can't run this command or subcommand`,
  `ERR The user executing the script can't run this command or subcommand script: ${sha}, on @user_script:${line}.`,
  `ERR ACL failure in script: User me has no permissions to run the 'xadd' command script: on @user_script:${line}.`,
  `ERR This Redis command is not allowed from script script: ${sha}, on @user_script:${line}.`,
  `ERR Unknown Redis command called from script script: ${sha}, on @user_script:${line}.`,
])('names the command that a script may not execute: %s', (message) => {
  const sentence = 'Redis at redis://a refuses XADD, which the cluster needs.'
  expect([explained(message), explained(message, 'eval', [source])]).toEqual([sentence, sentence])
})

test.each([
  ["ERR unsupported command 'evalsha'", 'refuses EVALSHA,'],
  ["NOPERM User me has no permissions to run the 'pubsub|numsub' command", 'refuses PUBSUB NUMSUB,'],
  [
    'ERR bad lua script for redis cluster, all the keys that the script uses should be passed using the KEYS array',
    'do not name all their keys',
  ],
  [
    `ERR ACL failure in script: No permissions to access a key script: ${sha}, on @user_script:${line}.`,
    'does not let this user access',
  ],
  [`OOM command not allowed when used memory > 'maxmemory'. script: ${sha}, on @user_script:${line}.`, 'is full'],
  [`ERR syntax error script: ${sha}, on @user_script:${line}.`, 'near the command XADD: syntax error.'],
])('explains %s', (message, sentence) => {
  expect(explained(message)).toContain(sentence)
  expect(explained(message)).not.toMatch(/user_script|ERR/)
})

test('errors and their causes contain no password', () => {
  const refused = () =>
    Object.assign(new Error('WRONGPASS invalid username-password pair'), {
      command: { name: 'hello', args: [3, 'AUTH', 'me', 'hunter2'] },
    })
  for (const error of [
    refused(),
    Object.assign(new Error('Failed to refresh slots cache.'), { lastNodeError: refused() }),
  ]) {
    expect(inspect(explainRedis(error, 'redis://a'), { depth: 10 })).not.toContain('hunter2')
  }
})
