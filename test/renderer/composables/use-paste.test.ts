import { expect, test } from 'vitest'
import {
  isCommand,
  isImportable,
  lacksEnvironment,
  lacksParts,
  lacksServer,
  withBasePath,
} from '../../../src/renderer/src/composables/use-paste.ts'

test('distinguishes commands and exports of other programs from a URL and from plain text', () => {
  for (const text of [
    'curl -X POST http://h',
    '$ curl.exe http://h',
    '{"log":{"entries":[]}}',
    '  {"info":{"name":"shop"}}',
    'openapi: 3.1.0\ninfo: {}',
    '"swagger": "2.0"',
    'GET http://h/a\nX-A: b',
    'schema: stampede.task/1\nload: { rate: 1 }',
    '# a task\nschema: "stampede.task/1"',
    '<?xml version="1.0" encoding="UTF-8"?>\n<jmeterTestPlan version="1.2">',
    'config:\n  target: http://shop.test\nscenarios:\n  - flow: []',
    "import http from 'k6/http'\nexport default () => http.get('http://h')",
  ])
    expect(isImportable(text), text).toBe(true)
  for (const text of [
    'http://h/?q={{users.id}}',
    'api.example.com/orders',
    'tcp://127.0.0.1:6379',
    'GET',
    '{{accounts.username}}',
    '{{vars.base}}/a',
    '[::1]:8080/a',
    'what is curl',
    '',
  ])
    expect(isImportable(text), text).toBe(false)
  expect(isCommand('{"a":1}')).toBe(false)
})

test.each([
  ['openapi', 'no-host', { parts: true, server: true, environment: false }],
  ['postman', 'unknown-host', { parts: true, server: true, environment: true }],
  ['postman', 'no-value', { parts: true, server: false, environment: true }],
  ['jmeter', 'no-value', { parts: false, server: false, environment: false }],
  ['postman', 'check', { parts: false, server: false, environment: false }],
])('an import from %s with the note %s asks for %o', (format, note, asked) => {
  const imported = { format, skipped: [{ sentence: { key: `imports.skipped.${note}` } }] } as never
  expect({
    parts: lacksParts(imported),
    server: lacksServer(imported),
    environment: lacksEnvironment(imported),
  }).toEqual(asked)
})

test('the server that an OpenAPI document lacks gets its base path, unless it has a path of its own', () => {
  const skipped = [{ what: '/v1', sentence: { key: 'imports.skipped.no-host' } }]
  const given = ['http://h:1', 'http://h/', 'http://h/v2']
  expect(given.map((one) => withBasePath(one, { format: 'openapi', skipped } as never))).toEqual([
    'http://h:1/v1',
    'http://h/v1',
    'http://h/v2',
  ])
})
