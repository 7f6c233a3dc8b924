import { expect, test } from 'vitest'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

test('says how to set an environment variable, also if another has a similar name', () => {
  const request = { url: 'http://localhost/{{env.X_API_KEY}}' }
  expect(parseTaskSpec({ load: { rate: 1, duration: '1s' }, env: { API_KEY: 'a' }, request })).toMatchObject({
    problems: [{ hint: expect.stringMatching(/^Set the environment variable X_API_KEY.*env\.API_KEY/) }],
  })
})
