import { expect, onTestFinished, test } from 'vitest'
import { ACTION_SCRIPT, BINDING } from '../../src/main/record/browser/page-scripts.ts'
import { browser } from './host.ts'

test('a button without words is named after the text of its tooltip, but never after its id', async () => {
  const page = await (await browser()).newPage()
  onTestFinished(() => page.close())
  const tooltips = ['Save', 'Save as PDF', 'OK', '保存', 'V0uAtEPyai2jJ2Dwb9CL0', 'tooltip-12']
  await page.setContent(
    tooltips.map((one) => `<button data-tooltip="${one}"><i data-icon="check"></i></button>`).join(''),
  )
  await page.evaluate(`labels = []; ${BINDING} = (sent) => labels.push(JSON.parse(sent).label); ${ACTION_SCRIPT}`)
  for (const button of await page.getByRole('button').all()) await button.click()
  expect(await page.evaluate('labels')).toEqual(['Save', 'Save as PDF', 'OK', '保存', 'Check', 'Check'])
})
