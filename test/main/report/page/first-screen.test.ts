import { expect, test } from 'vitest'
import { packReport } from '../../../../src/main/report/page/data.ts'
import { head } from '../../../../src/main/report/page/first-screen.ts'
import { viewReport } from '../../../../src/main/report/page/view.ts'
import { reportInput, syntheticSummary } from '../report-run.ts'

test('the heading of a report shows the first three tags of the run', () => {
  const tags = { release: '1.4.2', git: '8f21c', team: 'shop', region: 'eu' }
  const { text } = head(viewReport(packReport(reportInput(syntheticSummary(10), { tags })), 'en'))
  expect(text.match(/(?<=<span>)\w+=[^<]*/g)).toEqual(['release=1.4.2', 'git=8f21c', 'team=shop'])
})
