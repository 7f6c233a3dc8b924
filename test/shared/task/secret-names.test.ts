import { expect, test } from 'vitest'
import { scrubberOf } from '../../../src/main/engine/request/scrubber.ts'
import { specDifferences } from '../../../src/shared/compare/spec-differences.ts'
import { maskBody, maskHead, maskHeader, maskResponseBody, maskUrl } from '../../../src/shared/task/masking.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const VALUE = 'correct-horse'

const withColumn = (name: string, user: string) =>
  requireTaskSpec({
    load: { rate: 1, duration: '1s' },
    request: { url: 'http://localhost/{{users.name}}' },
    data: { users: { csv: 'users.csv', content: `name,${name}\n${user},${VALUE}\n` } },
  })

const everywhere = (name: string): string[] => [
  maskHeader(name, VALUE),
  maskHead(`HTTP/1.1 200 OK\r\n${name}: ${VALUE}`, 100),
  maskUrl(`http://localhost/?${name}=${VALUE}`),
  maskBody(`{"${name}":"${VALUE}"}`),
  maskResponseBody(`{"${name}":"${VALUE}"}`),
  scrubberOf(withColumn(name, 'ann'))(`wrong: ${VALUE}`),
  JSON.stringify(specDifferences([withColumn(name, 'ann'), withColumn(name, 'bob')])),
]

test.each(['pwd', 'passwd', 'Password', 'user_pass', 'pw', 'passphrase', 'accessKey', 'signature', 'token', '密码'])(
  '%s is masked everywhere',
  (name) => expect(everywhere(name).filter((text) => text.includes(VALUE))).toEqual([]),
)

test.each(['passenger', 'bypass', 'keyword', 'author'])('%s is masked nowhere', (name) =>
  expect(everywhere(name).filter((text) => !text.includes(VALUE))).toEqual([]),
)
