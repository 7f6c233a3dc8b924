import { expect, test } from 'vitest'
import { createPlayer } from '../../../../src/main/record/traffic/player.ts'
import { startSite } from '../../../support/site.ts'

test('keeps cookies that come after a long header', async () => {
  const headers = { 'content-security-policy': 'x'.repeat(6000), 'set-cookie': 'session=7; Path=/' }
  const site = await startSite(({ cookies }) => ({ headers, html: cookies['session'] ?? 'none' }))
  const play = createPlayer()
  const request = { method: 'GET', url: `${site}/`, headers: {} }
  expect((await play(request))?.body).toBe('none')
  expect((await play(request))?.body).toBe('7')
})
