import { expect, test } from 'vitest'
import { applyProposal, proposalsFor } from '../../../src/renderer/src/editor/hourly-goal.ts'
import { pauseFactor, scalePauses } from '../../../src/renderer/src/editor/steps/pauses.ts'
import { editedTree, load, step } from './tree/edited-tree.ts'

const login = { method: 'POST', url: 'http://localhost/in', form: { p: '{{vars.password}}', t: '{{step.token}}' } }
const recorded = {
  load: { rate: 1, duration: '30s' },
  vars: { password: 'x' },
  thresholds: ['Log in: p95 < 1s', 'Buy: p95 < 1s'],
  steps: [
    step('news'),
    step('form', { extract: { token: '$.t' } }),
    step('post', { request: login }),
    step('home'),
    step('buy', { thinkTime: '10s' }),
  ],
  flow: [
    'news',
    { transaction: 'Open', do: ['form'] },
    { transaction: 'Log in', do: ['post', 'home'] },
    { transaction: 'Buy', do: ['buy'] },
  ],
}

test('transactions can be dropped and pasted into the steps that run once per user', () => {
  const { at, row, outline, saved } = editedTree({ ...recorded, load })
  at('news').oncePerUser()!()
  at('transaction').drop(row('user'), 'inside')!()
  at('transaction').cut()!()
  at('user').paste()!()
  expect(outline()).toBe('user(news form post home) iterations(transaction(buy))')
  expect(saved().thresholds).toHaveLength(1)
})

const shop = {
  load: { rate: 1, duration: '1h' },
  steps: [
    step('fill', { once: 'setup', thinkTime: '4s' }),
    step('look', { thinkTime: '10s-20s' }),
    step('buy', { thinkTime: '30s' }),
  ],
  flow: [
    {
      choose: [
        { weight: 70, do: ['look'] },
        { weight: 30, do: [{ transaction: 'Order', do: ['buy'] }] },
      ],
    },
  ],
}

test.each(['50%', '9.75 s'])('the pauses of a visit are scaled together to %s', (typed) => {
  const { form, saved } = editedTree(shop)
  scalePauses(form, pauseFactor(typed, 19_500)!)
  expect(saved().steps!.map(({ thinkTime }) => thinkTime)).toEqual(['4s', '5s-10s', '15s'])
})

test('proposes users and pacing for 600 orders per hour, if 30 % of the visits order', () => {
  const { form, opened, saved } = editedTree(shop)
  const proposed = (users: number | null) => proposalsFor(opened, { perSecond: 1 / 6, counted: 'Order', users })
  const fewest = { users: 17, pacingMs: 30_600, pauseFactor: 1 }
  expect(proposed(null)).toEqual([fewest])
  expect(proposed(10)).toEqual([{ users: 10, pacingMs: 18_000, pauseFactor: 0.58 }, fewest])
  applyProposal(form, proposed(20)[0]!)
  expect(saved()).toMatchObject({
    load: { connections: 20, duration: '1h', ramp: '36s', excludeRamp: true },
    pacing: '36s',
  })
})
