import { expect, test } from 'vitest'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { withAuthColumns } from '../../../../src/shared/task/secrets/auth-columns.ts'

test('the columns that fill the secrets of auth become secret, also those of a step in a scenario', () => {
  const keys = { accessKeyId: '{{u.id}}', secretAccessKey: '{{u.sk}}', sessionToken: '{{u.st}}' }
  const request = { url: 'http://s3.test/' }
  const spec = requireTaskSpec({
    data: { u: { csv: 'u.csv', content: 'id,sk,st,p,password\n1,2,3,4,5\n' } },
    auth: { type: 'aws', ...keys, region: 'us-east-1', service: 's3' },
    scenarios: {
      a: { load: { users: 1, duration: '1s' }, request },
      b: {
        load: { users: 1, duration: '1s' },
        steps: [{ request, auth: { type: 'basic', username: '{{u.id}}', password: '{{u.p}}{{u.password}}' } }],
      },
    },
  })
  expect(withAuthColumns(spec).data.u.secret).toEqual(['sk', 'st', 'p'])
})
