import { describe, expect, it } from 'vitest'
import { parseRate } from '../../../../../src/shared/task/schema/parts/load-schema.ts'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

function loadOf(load: unknown): unknown {
  const parsed = parseTaskSpec({ load, request: { url: 'https://a.example' } })
  return parsed.ok
    ? parsed.value.load
    : Object.fromEntries(parsed.problems.map(({ path, message, hint }) => [path, `${message} ${hint}`]))
}

describe('parseRate', () => {
  it.each([
    [500, 500],
    ['500', 500],
    ['500/s', 500],
    ['500 / s', 500],
    ['500 req/s', 500],
    ['500rps', 500],
    ['30000/m', 500],
    ['30,000/min', 500],
    ['3600/h', 1],
    ['12k', 12_000],
    ['1.5k/s', 1500],
    ['2M', 2_000_000],
    ['1,200', 1200],
    [0.1, 0.1],
    [10_000_000, 10_000_000],
  ])('accepts %j as %d per second', (written, rate) => {
    expect(parseRate(written)).toEqual({ ok: true, rate })
  })

  it.each([
    [0, 'at least 1/h'],
    [-5, 'at least 1/h'],
    ['-5', 'at least 1/h'],
    ['0.5/h', 'at least 1/h'],
    [-Infinity, 'at least 1/h'],
    [NaN, 'is not a valid rate'],
    [Infinity, 'at most 10,000,000 req/s'],
    [10_000_001, 'at most 10,000,000 req/s'],
    [2 ** 53, 'at most 10,000,000 req/s'],
    ['', 'is not a valid rate'],
    ['5m', 'is not a valid rate'],
    ['1,20', 'is not a valid rate'],
    ['1e3', 'is not a valid rate'],
    ['500/d', 'is not a valid rate'],
    ['0x10', 'is not a valid rate'],
    [null, 'is not a valid rate'],
    [{}, 'is not a valid rate'],
    [[5], 'is not a valid rate'],
    [true, 'is not a valid rate'],
  ])('refuses %j', (written, words) => {
    const parsed = parseRate(written)
    expect(parsed).toMatchObject({
      ok: false,
      problem: { message: expect.stringContaining(words), hint: expect.stringMatching(/./) },
    })
  })
})

describe('load settings', () => {
  it.each([
    [
      { rate: '12k', duration: 90 },
      { rate: 12_000, duration: '1m30s' },
    ],
    [
      { rate: 5, requests: '1,000' },
      { rate: 5, requests: 1000 },
    ],
    [
      { stages: ['30s:500', { duration: 0, target: '1k' }] },
      {
        stages: [
          { duration: '30s', target: 500 },
          { duration: '0s', target: 1000 },
        ],
      },
    ],
    [
      { stages: ['1m:50users', { duration: '5m', users: '1k' }, '30s: 0 Users', '10s:1user'], warmup: '5s' },
      {
        stages: [
          { duration: '1m', users: 50 },
          { duration: '5m', users: 1000 },
          { duration: '30s', users: 0 },
          { duration: '10s', users: 1 },
        ],
        warmup: '5s',
      },
    ],
    [
      { connections: 50, duration: '30s', ramp: '10s' },
      { connections: 50, duration: '30s', ramp: '10s' },
    ],
    [
      { connections: 50, requests: 100, ramp: '10s' },
      { connections: 50, requests: 100, ramp: '10s' },
    ],
    [
      { connections: 50, duration: '30s', requests: 10 },
      { connections: 50, duration: '30s', requests: 10 },
    ],
    [
      { rate: 5, duration: '30s', connections: 5, ramp: '30s', warmup: 5, arrivals: 'poisson', maxInFlight: 7 },
      { rate: 5, duration: '30s', connections: 5, ramp: '30s', warmup: '5s', arrivals: 'poisson', maxInFlight: 7 },
    ],
  ])('accept %j', (written, canonical) => {
    expect(loadOf(written)).toEqual(canonical)
  })

  it.each([
    [{}, 'load', 'no rate, stages or users'],
    [{ duration: '5s' }, 'load', 'no rate, stages or users'],
    [{ rate: 5 }, 'load.duration', 'has no end'],
    [{ connections: 5 }, 'load.duration', 'has no end'],
    [{ rate: 5, duration: 0 }, 'load.duration', 'at least 1ms'],
    [{ rate: 5, duration: '5min' }, 'load.duration', 'Write 5m, 300s or 1h30m.'],
    [{ rate: 5, duration: -1 }, 'load.duration', 'not a valid duration'],
    [{ rate: 5, duration: '400h' }, 'load.duration', 'at most 168h'],
    [{ rate: 5, duration: '5s', requests: 5 }, 'load.requests', 'already determine the number'],
    [{ rate: 5, stages: ['5s:5'] }, 'load.rate', 'cannot be used together'],
    [{ stages: [] }, 'load.stages', 'empty'],
    [{ stages: ['5s'] }, 'load.stages[0]', 'an object'],
    [{ stages: ['5s:-1'] }, 'load.stages[0].target', 'at least 0'],
    [{ stages: ['5s:0'] }, 'load.stages', 'too small for a single iteration'],
    [{ stages: ['0s:500'] }, 'load.stages', 'too small for a single iteration'],
    [{ stages: ['5s:5'], duration: '5s', ramp: 1 }, 'load.ramp', 'already a ramp'],
    [{ stages: ['5s:5', '5s:5users'] }, 'load.stages', 'others have virtual users'],
    [{ stages: [{ duration: '5s' }] }, 'load.stages[0]', 'either a target rate or a number'],
    [{ stages: [{ duration: '5s', target: 5, users: 5 }] }, 'load.stages[0]', 'either a target rate or a number'],
    [{ stages: ['5s:xusers'] }, 'load.stages[0].users', 'not a valid number'],
    [{ stages: ['5s:-1users'] }, 'load.stages[0].users', 'at least 0'],
    [{ stages: ['5s:0users', '0s:5users'] }, 'load.stages', 'No stage runs any virtual users'],
    [{ stages: ['5s:5users'], connections: 5 }, 'load.connections', 'determine the number of virtual users'],
    [{ stages: ['5s:5users'], maxInFlight: 5 }, 'load.maxInFlight', 'needs a rate'],
    [{ connections: 5, duration: '5s', ramp: '6s' }, 'load.ramp', 'longer than the run'],
    [{ rate: 0.1, duration: '1s' }, 'load.duration', 'an iteration starts every 10s'],
    [{ rate: 5, duration: '5s', ramp: '6s' }, 'load.ramp', 'longer than the run'],
    [{ rate: 5, requests: 5, ramp: '6s' }, 'load.ramp', 'needs a duration'],
    [{ connections: 5, duration: '5s', arrivals: 'poisson' }, 'load.arrivals', 'needs a rate'],
    [{ connections: 2.5, duration: '5s' }, 'load.connections', 'Did you mean 3?'],
    [{ connections: 0, duration: '5s' }, 'load.connections', 'at least 1'],
    [{ connections: 1e9, duration: '5s' }, 'load.connections', 'at most 1,000,000'],
    [{ rate: 5, requests: NaN }, 'load.requests', 'not a valid number'],
    [{ rate: 5, duration: 5, rats: 5 }, 'load.rats', 'Did you mean "rate"?'],
    [{ rate: 5, duration: 5, arrivals: 'poison' }, 'load.arrivals', 'Did you mean "poisson"?'],
    [[], 'load', 'rate: 500/s'],
  ])('refuse %j', (written, path, words) => {
    expect(loadOf(written)).toHaveProperty([path], expect.stringContaining(words))
  })
})

it('says that a stage lacks its duration', () => {
  expect(parseTaskSpec({ load: { stages: [{ target: 5 }] }, request: { url: 'http://h/' } })).toMatchObject({
    problems: [{ message: 'load.stages[0].duration is missing.' }],
  })
})
