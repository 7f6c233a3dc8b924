import { describe, expect, test } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { importFlow, importScript } from './scripts.ts'

const get = (url, more = {}) => ({ get: { url, ...more } })
const CALLS = [{ function: 'choose' }, get('/a')]
const reasons = ({ skipped }) => skipped.map(({ what, sentence }) => [what, sentence.key.replace(/.*\./, '')])
const withProcessor = (text, flow = CALLS, config = {}, others = {}) =>
  importFlow(flow, { processor: './p.js', ...config }, { 'p.js': text, ...others })

test('puts the processor into the task without executing it, and calls it in one line per hook', async () => {
  const processor = 'throw new Error("executed"); module.exports = { choose, stamp, keep, isBusy } // shelf'
  const imported = await withProcessor(processor, [
    { function: 'choose' },
    { post: { url: '/a/{{ shelf }}', json: { n: '{{ shelf.n }}' }, beforeRequest: 'stamp', afterResponse: 'keep' } },
    { whileTrue: 'isBusy', loop: [get('/job', { capture: { json: '$.busy', as: 'busy' } })] },
  ])
  const { code, steps, flow } = imported.spec
  expect(reasons(imported)).toEqual([])
  expect(code).toEqual({
    shared: "const artillery = require('stampede/artillery').use({ processor: './p.js', target: 'http://shop.test' })",
    modules: { 'p.js': processor },
  })
  expect(steps.map(({ name, before, after }) => [name, before, after])).toEqual([
    ['choose', "artillery.call('choose')", undefined],
    ['POST /a/{shelf}', "artillery.beforeRequest(['stamp'], { json: true })", "artillery.afterResponse(['keep'])"],
    ['isBusy', "artillery.loop('loop_1', { whileTrue: 'isBusy' })", undefined],
    ['GET /job', 'artillery.beforeRequest()', "artillery.afterResponse([], { capture: ['busy'] })"],
  ])
  expect(steps[1].request).toMatchObject({ url: 'http://shop.test/a/{{pm shelf}}', body: '{"n":"{{pm shelf.n}}"}' })
  expect(flow.at(-1)).toEqual({ while: 'step.loop_1 == true', limit: 10_000, do: ['GET /job', 'isBusy'] })
})

test('leaves the steps plain if no scenario calls the processor', async () => {
  const flow = [get('/a', { capture: { json: '$.ok', as: 'ok' } }), get('/b', { ifTrue: 'ok' })]
  const scenarios = [{ flow }, { weight: 0, flow: CALLS }]
  const plain = await importScript({ scenarios })
  expect(await importScript({ config: { processor: './p.js' }, scenarios }, {}, { 'p.js': 'not read' })).toEqual(plain)
  expect(plain.spec.code).toBeUndefined()
})

describe('a processor that cannot be executed is named, and its functions are left out', () => {
  test.each([
    ["\nconst { faker } = require('@faker-js/faker')", 'p.js:2: @faker-js/faker', 'processor-package'],
    ["import fs from 'node:fs'", 'p.js:1: node:fs', 'processor-built-in'],
    ["require('./missing')", 'p.js:1: ./missing', 'processor-unreadable'],
    ["import './missing'", 'p.js:1', 'processor-unreadable'],
    ["require('./broken')", 'broken.js', 'processor-unreadable'],
    ['\n\nexports.choose = (', 'p.js:3', 'processor-unreadable'],
    ['export const a = await 1', 'p.js', 'processor-syntax'],
  ])('%j', async (text, what, reason) => {
    const imported = await withProcessor(text, CALLS, {}, { 'broken.js': '(' })
    expect(reasons(imported)).toEqual([
      [what, reason],
      ['scenario 1: choose', 'script'],
    ])
    expect(imported.spec.code).toBeUndefined()
  })

  test('where files cannot be read', async () => {
    const text = JSON.stringify({
      config: { target: 'http://shop.test', processor: 'p.js' },
      scenarios: [{ flow: CALLS }],
    })
    expect(reasons(await importText({ format: 'auto', text }))[0]).toEqual(['p.js', 'processor-elsewhere'])
  })
})

test('executes a bundle, and names what only some of its functions need', async () => {
  const bundle = `var load = () => require('fs'); try { require('supports-color') } catch {}
    exports.choose = () => [require('uuid'), require('node:crypto')]`
  const imported = await withProcessor(bundle)
  expect(reasons(imported)).toEqual([['p.js:1: fs', 'processor-built-in']])
  expect(imported.spec.code.modules).toEqual({ 'p.js': bundle })
})

test('names metrics, hooks, functions and values that have no effect', async () => {
  const flow = [...CALLS, { function: 'chose' }, get('/{{ nobody }}/{{ a + b }}', { ifTrue: 'a === 1' })]
  const imported = await importScript(
    { config: { processor: 'p' }, scenarios: [{ onError: 'report', flow }] },
    {},
    { 'p.js': "exports.choose = (c, events) => events.emit('counter', process.env.SHELF, 1)" },
  )
  expect(reasons(imported).map(([, reason]) => reason)).toEqual([
    'processor-metric',
    'processor-function',
    'code',
    'processor-unknown',
    'dynamic',
    'condition',
    'processor-variable',
  ])
})

test('gives the processor only the environment variables that the script or the user names', async () => {
  const values = [
    { key: 'KEY', value: 'k1' },
    { key: 'OTHER', value: 'o' },
  ]
  const { spec } = await importScript(
    { config: { processor: 'p.js' }, scenarios: [{ flow: [...CALLS, get('/{{ $env.SHELF }}')] }] },
    { environments: [JSON.stringify({ values })] },
    { 'p.js': 'const { KEY, HOME } = process.env' },
  )
  expect(spec.env).toEqual({ SHELF: '', KEY: 'k1' })
})

test('repeats a counted loop without code unless somebody reads its variables', async () => {
  const flow = [...CALLS, { count: 3, loop: [get('/b')] }]
  expect((await withProcessor('choose', flow)).spec.flow.at(-1)).toEqual({ repeat: 3, do: ['GET /b'] })
  expect((await withProcessor('choose.$loopCount', flow)).spec.flow.at(-1)).toHaveProperty('while')
})
