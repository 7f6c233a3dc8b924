import { describe, expect, test } from 'vitest'
import {
  answersFor,
  expectFields,
  expectText,
  newExpectation,
} from '../../../../src/renderer/src/editor/request/expect-form.ts'
import {
  calledMethod,
  requestForm,
  requestInput,
  setBodyKind,
  withMethod,
  withProtocol,
} from '../../../../src/renderer/src/editor/request/request-form.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

test('keeps CRLF line endings, which a text area cannot hold', () => {
  const both = requestForm({ method: 'GET', url: 'tcp://h:1', headers: {}, send: 'a\r\nb\r\n' })
  expect(both).toMatchObject({ send: 'a\nb\n', lineEnds: 'crlf' })
  expect(requestInput({ ...both, send: 'c\n' })).toMatchObject({ send: 'c\r\n' })
  expect(requestForm({ method: 'GET', url: 'tcp://h:1', headers: {}, send: 'a\r\nb\n' })).toMatchObject({
    send: 'a\r\nb\n',
    lineEnds: 'lf',
  })
})

test('keeps host and TLS when the protocol changes, and removes what it does not support', () => {
  expect(withProtocol('https://h:8443/room?x=1', 'websocket')).toBe('wss://h:8443/room?x=1')
  expect(withProtocol('http://h:80/a', 'tcp')).toBe('tcp://h:80')
  expect(withProtocol('', 'tcp')).toBe('tcp://')
  expect(withProtocol('tcp://', 'http')).toBe('')
  expect(withProtocol('localhost:80', 'http')).toBe('localhost:80')
})

describe('URL of a gRPC call', () => {
  test.each([
    ['grpc://a.example:50051/shop.v1.Cart/Add', 'shop.v1.Cart/Add'],
    ['grpcs://a.example/Cart/Add', 'Cart/Add'],
    ['grpc://a.example:50051/', ''],
    ['http://a.example/Cart/Add', ''],
  ])('%s names %j', (url, method) => expect(calledMethod(url)).toBe(method))

  test.each([
    ['grpc://a.example:50051/shop.v1.Cart/Add', 'grpc://a.example:50051/shop.v1.Cart/Watch'],
    ['grpcs://a.example', 'grpcs://a.example/shop.v1.Cart/Watch'],
    ['', 'grpc://127.0.0.1:50051/shop.v1.Cart/Watch'],
  ])('%j gets another method and keeps its server', (url, changed) =>
    expect(withMethod(url, 'shop.v1.Cart/Watch')).toBe(changed),
  )
})

test('converts an expectation to form fields and back unchanged, and offers only valid defaults', () => {
  for (const text of [
    'any',
    'none',
    'echo',
    'pong',
    'contains "a \\"b\\""',
    'until "\\r\\n"',
    'bytes 7',
    'matches "^\\\\d+$"',
    'events 10',
    'event "done"',
    'chunks 3',
    'end',
    '',
  ])
    expect(expectText(expectFields(text))).toBe(text)
  expect(expectFields('until "\\r\\n"')).toEqual({ answer: 'until', value: String.raw`\r\n` })
  expect(expectFields('bytes x')).toEqual({ answer: 'bytes', value: 'x' })
  for (const protocol of ['websocket', 'tcp'] as const)
    for (const answer of answersFor(protocol)) {
      const expect_ = newExpectation(answer)
      expect(
        parseTaskSpec({
          load: { rate: 1, duration: '1s' },
          request: {
            url: protocol === 'tcp' ? 'tcp://h:1' : 'ws://h',
            send: 'x',
            ...(expect_ === '' ? {} : { expect: expect_ }),
          },
        }).ok,
      ).toBe(true)
    }
})

test('a form is not sent with the content type of the JSON body that it replaced', () => {
  const form = requestForm({
    method: 'POST',
    url: 'http://h/',
    headers: { 'Content-Type': 'application/json', accept: 'application/json' },
    body: '{}',
  })
  setBodyKind(form, 'form')
  expect(requestInput(form)['headers']).toEqual({ accept: 'application/json' })
})
