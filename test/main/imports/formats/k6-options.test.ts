import { expect, test } from 'vitest'
import { thresholdOf } from '../../../../src/shared/task/thresholds/threshold-parser.ts'
import { judgeMetric } from '../../../../src/shared/task/thresholds/threshold.ts'
import { ImportNotes } from '../../../../src/main/imports/common/notes.ts'
import { k6Thresholds } from '../../../../src/main/imports/formats/k6-options.ts'

test('thresholds of a script limit its requests, groups, iterations and own metrics', () => {
  const notes = new ImportNotes()
  const { thresholds } = k6Thresholds(
    {
      'http_req_duration{expected_response:true}': ['p(95)<500'],
      'http_req_duration{name:login}': ['max<900'],
      http_req_failed: ['rate<0.01'],
      iteration_duration: ['p(95)<2000'],
      ws_connecting: ['p(95)<300'],
      errors: ['rate<0.1'],
      basket: [{ threshold: 'avg<40', abortOnFail: true }],
      'basket{region:eu}': ['avg<40'],
    },
    notes,
    { file: 'a.js', modules: {} },
  )
  expect(thresholds).toEqual([
    '"http_req_duration{expected_response:true}": p95<500ms',
    'login: max<900ms',
    '"http_req_failed": rate<0.01',
    'iteration_duration: p95<2s',
    '"ws_connecting": p95<300ms',
    'errors: rate<0.1',
    'basket: mean<40ms',
    '"basket{region:eu}": mean<40ms',
  ])
  expect(notes.skipped.map(({ what }) => what)).toEqual([])
})

test('thresholds of a script can filter by tags, and use metrics that are only measured for thresholds', () => {
  const notes = new ImportNotes()
  const { thresholds, abortOnFail } = k6Thresholds(
    {
      'http_reqs{ method: POST, status:"200" }': [{ threshold: 'count == 30', abortOnFail: true }],
      'checks{check:is paid}': [{ threshold: 'rate==1', abortOnFail: true }],
      http_req_blocked: [{ threshold: 'max<100', abortOnFail: true }],
      'http_reqs{method}': ['count>1'],
      group_duration: ['avg <> 3'],
    },
    notes,
    { file: 'a.js', modules: {} },
  )
  expect(thresholds).toEqual([
    '"http_reqs{method:POST,status:200}": count<=30',
    '"http_reqs{method:POST,status:200}": count>=30',
    '"checks{check:is paid}": rate>=1',
    '"http_req_blocked": max<100ms',
  ])
  expect(abortOnFail).toBe(true)
  expect(notes.skipped.map(({ what }) => what)).toEqual(['http_reqs{method}: count>1', 'group_duration: avg<>3'])
})

test('thresholds of a script can have != and limits below zero', () => {
  const written = {
    balance: ['value != 0', 'value==0'],
    offset: ['min > -20', 'p(95)!=1.5', 'avg==-1'],
    sum: ['count>-1'],
  }
  const notes = new ImportNotes()
  const { thresholds } = k6Thresholds(written, notes, { file: 'a.js', modules: {} })
  expect(notes.skipped).toEqual([])
  const metric = { unit: '', stat: () => -1, figure: () => -1 } as const
  expect(thresholds.map((expression) => [expression, judgeMetric(thresholdOf({ expression })!, metric).ok])).toEqual([
    ['balance: value!=0', true],
    ['balance: value<=0', true],
    ['balance: value>=0', false],
    ['offset: min>-20ms', true],
    ['offset: p95!=1.5ms', true],
    ['offset: mean<=-1ms', true],
    ['offset: mean>=-1ms', true],
    ['sum: count>-1', false],
  ])
})

test('thresholds of a script can name a request by its URL, and demand a count other than 0', () => {
  const written = { 'http_req_duration{name:http://a.test/cart}': ['max<100'], orders: ['count != 0'] }
  expect(k6Thresholds(written, new ImportNotes(), { file: 'a.js', modules: {} }).thresholds).toEqual([
    '"http_req_duration{name:http://a.test/cart}": max<100ms',
    'orders: count>0',
  ])
})
