import { expect, test } from 'vitest'
import { linesOfNodes } from '../../../../src/main/app/request-log/node-lines.ts'
import { missingLinesTexts } from '../../../../src/shared/results/logged-lines.ts'

/** The worker has sent 100 of 200 requests, and 10 more in the warm-up. 20 of all have failed. */
function worker({ file = {}, node = {}, senders = [] }): object {
  const summary = {
    nodes: [{ id: 'w', name: 'w1', started: 50, requests: 100, warmupRequests: 10, lostAtMs: null, ...node }],
    ledger: { started: 100 },
    requests: { sent: 200 },
    errors: [{ count: 20 }],
  }
  const received = senders.map(({ state = 'complete', lines, dropped = {}, written, holdUp = 'slow-link' }) => ({
    report: { nodeId: 'w', name: 'w1', state, files: [{ lines, dropped }] },
    counts: [{ written, leftOut: {} }],
    holdUp,
  }))
  const own = { id: 'l', name: 'laptop', counts: [{ written: 100, leftOut: {} }] }
  const evidence = { summary, own, received } as never
  const nodes = linesOfNodes({ format: 'csv', failedOnly: false, closedBy: () => null, ...file }, 0, evidence)
  const { lines, missing, isExact } = nodes[1]!
  return { lines, missing, isExact, texts: missingLinesTexts([{ file: 'log.csv', nodes }]).join(' ') }
}

test('each attempt of a request is a line', () => {
  expect(worker({ node: { repeats: 7 } })).toMatchObject({ missing: { redis: 117 }, isExact: true })
})

test('the lines of a restarted worker belong to one node', () => {
  const row = { name: 'w1', started: 5, lostAtMs: null }
  const nodes = [
    { ...row, id: 'w', requests: 21 },
    { ...row, id: 'w.2', name: 'w1 (2)', requests: 81 },
  ]
  const received = [21, 81].map((lines) => ({
    report: { nodeId: 'w', name: 'w1', state: 'complete', files: [{ lines, dropped: {} }] },
    counts: [{ written: lines, leftOut: {} }],
  }))
  const own = { id: 'l', name: 'laptop', counts: [{ written: 0, leftOut: {} }] }
  const summary = { nodes, ledger: { started: 10 }, requests: { sent: 102 }, errors: [] }
  const evidence = { summary, own, received } as never
  expect(linesOfNodes({ format: 'csv', failedOnly: false, closedBy: () => null }, 0, evidence).slice(1)).toEqual([
    { id: 'w', name: 'w1', lines: 102, missing: {}, isExact: true },
  ])
})

const killed = { state: 'sending', holdUp: 'node-lost' }

test.each([
  ['sends all', { senders: [{ lines: 112, written: 112 }] }, 112, {}, true],
  [
    'drops some, and is cut off at the end',
    { senders: [{ lines: 110, dropped: { redis: 30 }, written: 60 }] },
    60,
    { redis: 30, 'slow-link': 20 },
    true,
  ],
  [
    'logs beyond the limit',
    { file: { closedBy: () => 'limit' }, senders: [{ lines: 110, written: 60 }] },
    60,
    { limit: 50 },
    true,
  ],
  ['is killed', { senders: [{ ...killed, lines: 100, written: 90 }] }, 90, { 'node-lost': 20 }, false],
  ['is killed after a report', { senders: [{ ...killed, lines: 115, written: 115 }] }, 115, { 'node-lost': 0 }, false],
  ['has not found the order', {}, 0, { redis: 110 }, true],
  ['sends nothing, while only failures count', { file: { failedOnly: true } }, 0, { redis: 10 }, false],
])('the lines of a worker that %s are accounted for', (_, given, lines, missing, isExact) => {
  expect(worker(given)).toEqual({ lines, missing, isExact, texts: expect.any(String) })
})

test('the warning does not give the number of a lost worker as exact', () => {
  expect(worker({ senders: [{ ...killed, lines: 100, written: 90 }] })).toMatchObject({
    texts: expect.stringContaining('Missing lines: at least 20 (w1: 20).'),
  })
})
