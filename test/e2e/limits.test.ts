import { expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startNginx } from '../support/nginx.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

test('the error limit in the settings stops a failing run, which shows the reason', async () => {
  const [folder, nginx] = [temporaryFolder(), await startNginx()]
  const input = JSON.stringify({
    name: 'broken',
    request: { url: `${nginx.url}busy` },
    load: { rate: 50, duration: '5m' },
  })
  await runCli(['task', 'create', '-'], { dataDir: folder.path, input })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const limit = page.getByTestId('limit-errors')
  try {
    await page.keyboard.press('ControlOrMeta+,')
    await limit.fill('150%')
    await limit.press('Enter')
    await expect
      .poll(() => page.getByRole('alert').innerText(), TIMEOUT)
      .toBe('Enter a percentage from 0% to 100%, e.g. 50%.')
    await limit.fill('50')
    await limit.press('Enter')
    await expect.poll(() => limit.inputValue(), TIMEOUT).toBe('50%')

    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^Tasks/ })
      .click()
    await page.getByTestId('task-row').getByRole('button', { name: 'Run' }).click()
    // Requests without a response yet count as not failed, so it is less than 100% on a busy machine.
    await expect
      .poll(() => page.getByTestId('verdict').innerText(), TIMEOUT)
      .toMatch(/(100|[5-9]\d)% of the requests in the last five seconds failed, more than the limit of 50%\./)
    await expect
      .poll(() => page.getByTestId('event-text').allInnerTexts())
      .toEqual(expect.arrayContaining([expect.stringMatching(/stopped: (100|[5-9]\d)% failed, the limit is 50%/)]))
  } finally {
    await host.close()
    await nginx.stop()
    folder.remove()
  }
})
