import { expect, test } from 'vitest'
import { openGaps, skippedIn, withoutGaps } from '../../../src/shared/imports/marks.ts'
import { enabledSpec } from '../../../src/shared/task/scenarios/enabled-spec.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const load = { users: 1, iterations: 1 }
const step = (name: string, more = {}) => ({ name, request: { url: 'http://127.0.0.1/' }, ...more })
const mark = (what: string, more = {}) => ({ what, why: 'check', ...more })

test('a gap is open unless all of its steps or its scenario stay idle', () => {
  const task = requireTaskSpec({
    scenarios: {
      shop: {
        load,
        steps: [step('on'), step('off', { disabled: true }), step('twin', { disabled: true }), step('twin 2')],
      },
      admin: { load, steps: [step('report')] },
      old: { load, steps: [step('legacy')], disabled: true },
    },
    imported: {
      from: 'jmeter',
      leftOut: [
        mark('anywhere'),
        mark('disabled step', { steps: ['off'] }),
        mark('partly disabled', { steps: ['off', 'on'] }),
        mark('renamed step', { steps: ['gone'] }),
        mark('twins', { steps: ['twin'] }),
        mark('disabled scenario', { scenario: 'old' }),
        mark('other scenario', { scenario: 'admin' }),
        mark('other step', { steps: ['report'] }),
      ],
    },
  })
  const open = (chosen?: string) => openGaps(task, enabledSpec(task), chosen).map(({ what }) => what)
  expect(open('shop')).toEqual(['anywhere', 'partly disabled', 'renamed step', 'twins'])
  expect(open()).toEqual([...open('shop'), 'other scenario', 'other step'])
})

test('dropping a name removes its gap, but not a warning of that name', () => {
  const leftOut = [mark('a'), mark('a', { why: 'unsupported' }), mark('b')]
  expect(withoutGaps({ imported: { from: 'jmeter', leftOut } }, ['a']).imported.leftOut).toEqual(leftOut.slice(1))
})

test('a mark whose reason no release writes any more still has a text', () => {
  expect(skippedIn({ leftOut: [mark('a', { why: 'long-gone' })] })[0]?.sentence.key).toBe('imports.skipped.outdated')
})
