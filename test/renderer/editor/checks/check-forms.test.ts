import { expect, test } from 'vitest'
import { checkRow, checkText, newCheck } from '../../../../src/renderer/src/editor/checks/check-form.ts'
import { newThreshold, thresholdRow, thresholdText } from '../../../../src/renderer/src/editor/checks/threshold-form.ts'

test('keeps checks unchanged in their fields', () => {
  for (const text of [
    'status == 200',
    'status in 200-299,304',
    'body contains "a \\"b\\""',
    'body not contains "x"',
    'header etag exists',
    'header content-type contains "json"',
    '$.ok == true',
    '$.items[0].sku == "A-1"',
    '$.n > 10',
    '$.items[*].name matches "^a"',
    '$.etag not exists',
    'size < 10kb',
    'duration < 500ms',
    'stream.firstText < 1s',
    'stream.tokensPerSecond > 20.5',
    'body == "+PONG\\r\\n"',
  ]) {
    expect(checkText(checkRow(text)).replaceAll(', ', ',')).toBe(text)
  }
  for (const text of ['nonsense here', 'css "a" @href exists', '$.a[1:] == 1'])
    expect(checkText(checkRow(text))).toBe(text)
  expect(checkText({ ...newCheck('duration'), value: '250' })).toBe('duration < 250ms')
})

test('keeps thresholds unchanged in their fields', () => {
  for (const text of [
    'p99<200ms',
    'p99.9<=1.5s',
    'max<2s',
    'service.p99<100ms',
    'lag.p99<500us',
    'errors<1%',
    'rate>=95%',
    'checks>99.5%',
    'min>1ms',
    'requests>1000',
    'dropped<10',
    'firstByte.p95<100ms',
    'login: requests>=50/s',
    'login: p95<300ms',
    'requests{status:5xx}<1%',
    'login: p95{status:2xx}<200ms',
    '"Log in: step 1": errors<1%',
  ]) {
    expect(thresholdText(thresholdRow(text))).toBe(text)
  }
  expect(thresholdText(newThreshold('rate'))).toBe('rate>=95%')
  expect(thresholdText(newThreshold('requests'))).toBe('requests>=50/s')
})

test('a check with variables has fields like any other, and keeps its text', () => {
  const texts = ['body contains "{{draw.title}}"', '$.id == {{step.id}}', '$.a == "{{draw.a}} b"']
  expect(texts.map((text) => checkRow(text).subject)).toEqual(['body', 'json', 'json'])
  expect(texts.map((text) => checkText(checkRow(text)))).toEqual(texts)
})
