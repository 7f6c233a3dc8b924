import { expect, test } from 'vitest'
import { defaultCheckOf } from '../../../src/shared/task/expressions/check.ts'

test.each([
  'status == 404',
  'status == {{vars.wanted}}',
  'status in 200,404',
  'status in 100-599',
  'status < 500',
  'status <= 599',
  'status >= 400',
  'status > 399',
])('%s names the statuses that it accepts', (check) => {
  expect(defaultCheckOf({ checks: ['status != 429', check] })).toBeNull()
})

test.each(['status != 429', 'status != 200', 'status >= 200', 'status > 200', 'status < 999', 'body contains "404"'])(
  '%s leaves the default check in place',
  (check) => expect(defaultCheckOf({ checks: [check] })).toBe('status < 400'),
)

test.each([
  ['grpc-status != UNAVAILABLE', 'grpc-status == OK'],
  ['grpc-status != OK', null],
  ['grpc-status in OK,NOT_FOUND', null],
])('a call with %s has the default check %s', (check, wanted) => {
  expect(defaultCheckOf({ checks: [check], request: { url: 'grpc://a.example/a.B/C' } })).toBe(wanted)
})
