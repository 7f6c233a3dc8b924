import { expect, test } from 'vitest'
import { capacityText } from '../../../../src/main/cli/output/search-text.ts'
import { searchMarkdown } from '../../../../src/main/report/capacity-markdown.ts'
import { answer } from '../../../../src/shared/capacity/answer.ts'
import { parseSearch } from '../../../../src/shared/capacity/search-file.ts'
import { capacityCurve } from '../../../../src/shared/charts/capacity-curve.ts'
import { searchText } from '../../../../src/shared/locales/capacity.ts'
import { wordsIn } from '../../../../src/shared/locales/words.ts'
import { figureTable, tradeOffs } from '../../../../src/shared/results/views/level-figures.ts'
import { searchViews, sweepOfModel } from '../../../renderer/capacity-scenes.ts'

const words = wordsIn('en', searchText)

test('a sweep of a language model has its tokens, goodput and thresholds for each load', () => {
  const { heads, rows } = figureTable(parseSearch(JSON.stringify(sweepOfModel()), ''), 'en')!
  expect([heads, ...rows.map((cells) => cells.map(({ text, mark }) => `${mark?.sign ?? ''}${text}`))]).toEqual(
    expect.arrayContaining([
      ['Load', '1 user', '4 users', '8 users'],
      ['Throughput', '1 req/s', '3 req/s', '3 req/s'],
      ['Goodput', '0.5 req/s', '1.5 req/s', '1.5 req/s'],
      ['Tokens/s of the server', '20', '60', '60'],
      ['Time to first token (TTFT) p95', '200 ms', '400 ms', '2.90 s'],
      ['Time between tokens (ITL) p50', '40.0 ms', '50.0 ms', '50.0 ms'],
      ['Tokens of a prompt, mean', '100', '100', '100'],
      ['stream.firstText.p95<1s', '✓200 ms', '✓400 ms', '✕2.90 s'],
    ]),
  )
})

test('its charts show the first token and the speed of an answer against the tokens of the server', () => {
  const charts = tradeOffs(sweepOfModel(), words)
  expect(charts.map(({ y, points }) => [y.limit, points.map((one) => `${one.x} ${one.y}`)])).toEqual([
    [1000, ['20 200', '60 400', '60 2900']],
    [undefined, ['20 25', '60 20', '60 20']],
  ])
  expect(capacityCurve(sweepOfModel(), words).map(({ name }) => name)).toEqual(charts.map(({ name }) => name))
  for (const text of [capacityText(sweepOfModel(), 'en', false), searchMarkdown(sweepOfModel(), 'en', 'UTC')])
    expect(text).toMatch(/2\.9 s │ +✕ 8\n[^]* 1 s │┄+\n[^]*✕ 4, 8\n/)
})

test('it says how many users get their first token in time', () => {
  expect(answer(sweepOfModel(), '').text).toBe(
    'The target bears 4 users (1.5 requests per second) with a first token within 1 s (p95). At 8 users, stream.firstText.p95 < 1s is missed (2.90 s).',
  )
})

test('a search has these figures only for a language model', () => {
  const { levels: _, ...search } = sweepOfModel()
  expect(capacityCurve(search, words)).toHaveLength(4)
  expect(figureTable(search, 'en')?.heads).toHaveLength(4)
  expect(figureTable(searchViews(0)[0], 'en')).toBeNull()
})
