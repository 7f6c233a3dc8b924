import { expect, test } from 'vitest'
import { notesOnQuota } from '../../../src/shared/capacity/answer.ts'
import { translate } from '../../../src/shared/locales/translate.ts'

function notes(heldMs, statusCodes) {
  const view = { by: 'rate', unit: 'req/s', bounds: { holds: 47, failsAt: 49 } }
  const summaries = new Map([
    [47, { run: { durationMs: heldMs } }],
    [49, { statusCodes }],
  ])
  return notesOnQuota(view, summaries).map((note) => translate('en', note))
}

test('says that a short level can pass above a quota per minute', () => {
  expect(notes(20_000, { 200: 900, 429: 80 })).toEqual([expect.stringContaining('47 req/s was measured for only 20s')])
})

test('says nothing of quotas after a long level, or without status 429', () => {
  expect([notes(120_000, { 429: 80 }), notes(20_000, { 503: 80 })]).toEqual([[], []])
})
