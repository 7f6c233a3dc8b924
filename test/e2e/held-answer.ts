import type { Page } from 'playwright-core'

export interface HeldAnswer {
  /** Resolves when the console has executed the command. */
  executed: Promise<void>
  /** Resolves when the page has the answer. */
  release: () => Promise<void>
}

/** Keeps the next answer to a command from the page, as a slow connection does. */
export async function holdAnswer(page: Page, command: string): Promise<HeldAnswer> {
  const [executed, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  let isNext = true
  await page.route(`**/api/${command}`, async (route) => {
    if (!isNext) return route.fallback()
    isNext = false
    const response = await route.fetch()
    executed.resolve()
    await released.promise
    await route.fulfill({ response })
  })
  return {
    executed: executed.promise,
    async release() {
      const response = page.waitForResponse(`**/api/${command}`)
      released.resolve()
      await (await response).finished()
    },
  }
}
