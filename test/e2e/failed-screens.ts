// Prints what the screens show when a test fails, because a rare failure often cannot be repeated.
import { afterEach } from 'vitest'
import { openedPages } from './opened-pages.ts'

const MAX_LENGTH = 3000

afterEach(async ({ task }) => {
  if (task.result?.state !== 'fail') return
  for (const page of openedPages) {
    const text = await page.innerText('body', { timeout: 5000 }).catch(() => 'The page does not answer.')
    const line = text.replaceAll(/\s*\n\s*/g, ' | ').slice(0, MAX_LENGTH)
    console.error(`The screen ${page.url().split('#')[1] ?? ''} after "${task.name}":\n${line}`)
  }
})
